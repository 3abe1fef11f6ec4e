import { setMaxListeners } from 'node:events';
import { APPLIANCE_PERIOD_S, type Appliances } from './appliances/appliances.ts';
import type { AttackCounters } from './attack/attack-tally.ts';
import { AttackCampaign } from './attack/campaign.ts';
import type { PlannedAttacker } from './attack/plan-attackers.ts';
import { DeviceClock } from './device/device-clock.ts';
import type { FirmwareOptions } from './device/device-firmware.ts';
import { ManagedTransport } from './device/managed-transport.ts';
import { Outbox } from './device/outbox.ts';
import { SimulatedDevice } from './device/simulated-device.ts';
import { createSigner } from './envelope/create-signer.ts';
import type { EnvelopeEncoding } from './envelope/encoding.ts';
import type { PackSigner } from './envelope/envelope.ts';
import type { FleetStore } from './fleet/fleet.ts';
import type { FleetDevice } from './fleet/fleet-device.ts';
import type { NonceCounter } from './fleet/nonce-counter.ts';
import { createNonceCounters } from './fleet/reserve-nonces.ts';
import type { SampleSource } from './pack-source.ts';
import { abortableSleep } from './pause.ts';
import { showProgress } from './report/progress.ts';
import { summariseRun, type RunSummary } from './report/summary.ts';
import type { DeliveryCounters } from './report/tally.ts';
import { createTransportFactory, type TransportFactory, type TransportOptions } from './transport/open-transports.ts';
import type { Transport } from './transport/transport.ts';

export interface FleetRunOptions {
  readonly fleet: FleetStore;
  readonly devices: readonly FleetDevice[];
  readonly attackers: readonly PlannedAttacker[];
  /** The device of each attacker, in the same order. */
  readonly reserved: readonly FleetDevice[];
  readonly source: SampleSource;
  /** Their devices are the last of `devices`. */
  readonly appliances?: Appliances | undefined;
  /** Maximum readings per pack; unlimited if undefined. */
  readonly packReadings?: number | undefined;
  readonly tally: DeliveryCounters;
  readonly attackTally: AttackCounters;
  readonly route: TransportOptions;
  readonly encoding: EnvelopeEncoding;
  readonly compact?: boolean | undefined;
  /** Makes the devices take configuration and firmware from the platform. */
  readonly managed?: FirmwareOptions | undefined;
  readonly drainS: number;
  readonly output: NodeJS.WriteStream;
  /** Stops generating new packs. */
  readonly stop: AbortSignal;
  /** Stops all sending. The run aborts this itself when the drain timeout expires. */
  readonly abandon: AbortController;
}

/** Runs the devices and attackers concurrently until the source ends or is stopped, then drains the outboxes. */
export async function runFleet(run: FleetRunOptions): Promise<RunSummary> {
  const { source, tally, attackTally, abandon } = run;
  const startedMs = performance.now();
  const openTransport = await createTransportFactory(run.route);
  const counters = createNonceCounters(run.fleet, [...run.devices, ...run.reserved], Math.floor(Date.now() / 1000));
  const transports = run.devices.map((device, index) => {
    const nonces = counters[index];
    if (run.managed === undefined || nonces === undefined) return openTransport(device, index, 'device');
    return new ManagedTransport(device, nonces, { ...run.managed, url: run.route.url });
  });
  const devices = createDevices(run, counters, transports);
  using campaign = createCampaign(run, counters.slice(run.devices.length), openTransport);
  const allDevices = [...devices, ...campaign.victims];
  const waiting = () => allDevices.reduce((sum, device) => sum + device.unacknowledgedReadings, 0);
  let packs = 0;
  const progress = showProgress({
    name: source.name,
    expectedPacks: source.expectedPacks,
    output: run.output,
    tally,
    waiting,
    packs: () => packs,
  });
  const ended = new AbortController();
  // Every attacker and managed device adds an abort listener.
  setMaxListeners(0, ended.signal, abandon.signal);
  const measuring = setInterval(() => {
    for (const pack of run.appliances?.measure(Date.now()) ?? [])
      devices[run.devices.findLastIndex(({ id }) => id === pack.deviceId)]?.post(pack);
  }, APPLIANCE_PERIOD_S * 1000);
  ended.signal.addEventListener('abort', () => clearInterval(measuring));
  try {
    const attacking = campaign.run(ended.signal, abandon.signal);
    for (const each of transports) if (each instanceof ManagedTransport) void each.manage(abandon.signal);
    await source.run((index, samples) => {
      packs += 1;
      const transport = transports[index];
      const due = transport instanceof ManagedTransport ? transport.measure(samples) : [samples];
      for (const each of due) devices[index]?.report(each);
    }, run.stop);
    ended.abort();
    await Promise.all([drain(allDevices, run.drainS, abandon), attacking]);
    return summariseRun({
      source,
      tally,
      attackTally,
      devices: devices.length,
      unacknowledged: waiting(),
      nowMs: Date.now(),
      durationS: (performance.now() - startedMs) / 1000,
    });
  } finally {
    progress[Symbol.dispose]();
    ended.abort();
    abandon.abort();
    for (const transport of transports) transport[Symbol.dispose]();
  }
}

function createDevices(
  run: FleetRunOptions,
  counters: readonly NonceCounter[],
  transports: readonly Transport[],
): readonly SimulatedDevice[] {
  return run.devices.flatMap((device, index) => {
    const [transport, nonces] = [transports[index], counters[index]];
    return transport === undefined || nonces === undefined ? [] : [createSimulated(run, device, nonces, transport)];
  });
}

function createSimulated(run: FleetRunOptions, device: FleetDevice, nonces: NonceCounter, transport: Transport) {
  const clock = new DeviceClock();
  const plain = createSigner(run.encoding, device);
  const signer: Pick<PackSigner, 'sign'> =
    run.compact === true ? { sign: (pack, ...rest) => plain.sign({ ...pack, isCompact: true }, ...rest) } : plain;
  const parts = { signer, nonces, clock, transport, observer: run.tally, random: Math.random };
  return new SimulatedDevice(device.id, clock, new Outbox(parts, run.abandon.signal), run.packReadings);
}

function createCampaign(
  run: FleetRunOptions,
  counters: readonly NonceCounter[],
  openTransport: TransportFactory,
): AttackCampaign {
  return new AttackCampaign({
    attackers: run.attackers,
    reserved: run.reserved.flatMap((device, index) => {
      const nonces = counters[index];
      return nonces === undefined ? [] : [{ device, nonces }];
    }),
    encoding: run.encoding,
    url: run.route.url,
    tally: run.attackTally,
    openVictimTransport: (device, index) => openTransport(device, index, 'victim'),
    createVictim: (device, nonces, line) => createSimulated(run, device, nonces, line),
  });
}

async function drain(devices: readonly SimulatedDevice[], drainS: number, abandon: AbortController): Promise<void> {
  const drained = new AbortController();
  void abortableSleep(drainS * 1000, drained.signal).then(() => {
    if (!drained.signal.aborted) abandon.abort();
  });
  await Promise.all(devices.map((device) => device.idle()));
  drained.abort();
}
