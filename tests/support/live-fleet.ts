import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import type { AcknowledgementKind } from '../../firmware-sim/device/outbox-observer.ts';
import { DeviceClock } from '../../firmware-sim/device/device-clock.ts';
import { Outbox } from '../../firmware-sim/device/outbox.ts';
import { SimulatedDevice } from '../../firmware-sim/device/simulated-device.ts';
import { createSigner } from '../../firmware-sim/envelope/create-signer.ts';
import { prepareScenarioFleet, type PreparedFleet } from '../../firmware-sim/prepare-fleet.ts';
import type { NonceCounter } from '../../firmware-sim/fleet/nonce-counter.ts';
import { createNonceCounters } from '../../firmware-sim/fleet/reserve-nonces.ts';
import type { Pack } from '../../firmware-sim/pack.ts';
import { DeliveryCounters } from '../../firmware-sim/report/tally.ts';
import { createCalmScenario } from '../../firmware-sim/scenarios/calm.ts';
import { createQuakeScenario } from '../../firmware-sim/scenarios/quake.ts';
import { ScenarioSource } from '../../firmware-sim/scenarios/scenario-source.ts';
import { createTransportFactory } from '../../firmware-sim/transport/open-transports.ts';
import type { Transport } from '../../firmware-sim/transport/transport.ts';
import type { AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { ReadingLedger } from '../../testbed/load/ledger.ts';
import { toRegistrations } from '../../testbed/load/register-fleet.ts';
import { sum } from '../../testbed/report/statistics.ts';
import { eventually } from './eventually.ts';
import type { TestPlatform } from './platform.ts';
import { seededRandom } from './seeded.ts';
import { openExpected, type ExpectedReadings } from './stored-as-expected.ts';

const SEED = 1;
/** Packs a second of each device. */
const RATE = 3;
const SAMPLES = 3;
const PERIOD_US = Math.round(1e6 / RATE);
const DRAINED_WITHIN_MS = 40_000;
/** A machine that is slow is not an ingest that forgets to answer. */
const REPLY_TIMEOUT_MS = 60_000;

/** What became of the packs of one stretch, and what has to be stored of them. */
class Account extends DeliveryCounters {
  readonly ledger = new ReadingLedger();

  constructor() {
    super(undefined);
  }

  override acknowledged(pack: Pack, nonce: number, as: AcknowledgementKind, latencyMs: number): void {
    super.acknowledged(pack, nonce, as, latencyMs);
    this.ledger.add(pack);
  }
}

type FleetPlatform = Pick<TestPlatform, 'folder' | 'ingestUrl' | 'register'> & {
  readonly stores: { readonly databaseUrl: string };
};

interface Stretch {
  readonly account: Account;
  readonly devices: readonly SimulatedDevice[];
  readonly stop: AbortController;
  readonly measured: Promise<void>;
}

/**
 * Devices that sign and send as those of `npm run sim` do, in the process of the test: they rest while it looks at what is
 * stored, and go on where they were.
 */
export class LiveFleet implements AsyncDisposable {
  readonly #enlisted: PreparedFleet<undefined>;
  readonly #nonces: readonly NonceCounter[];
  readonly #transports: readonly Transport[];
  readonly #databaseUrl: string;
  readonly #abandon = new AbortController();
  #stretch: Stretch | undefined;
  /** Opened when it is needed, because a database that is restored has none. */
  #expected: ExpectedReadings | undefined;
  #notAudited: Account[] = [];

  private constructor(enlisted: PreparedFleet<undefined>, transports: readonly Transport[], databaseUrl: string) {
    this.#enlisted = enlisted;
    this.#nonces = createNonceCounters(enlisted.fleet, enlisted.devices, Math.floor(Date.now() / 1000));
    this.#transports = transports;
    this.#databaseUrl = databaseUrl;
    // Each device listens to it.
    setMaxListeners(0, this.#abandon.signal);
  }

  /** Registered when it returns. */
  static async open(platform: FleetPlatform, deviceCount = 20): Promise<LiveFleet> {
    const options = { folder: join(platform.folder, 'live'), deviceCount, seed: SEED, scenario: 'calm' };
    const enlisted = prepareScenarioFleet({ ...options, attack: 'none' });
    await platform.register((registry) => registry.registerDevices(toRegistrations(enlisted.devices)));
    const url = new URL(platform.ingestUrl);
    const open = await createTransportFactory({
      transport: 'http',
      url,
      mqttUrl: url,
      replyTimeoutMs: REPLY_TIMEOUT_MS,
    });
    const transports = enlisted.devices.map((device, index) => open(device, index, 'device'));
    return new LiveFleet(enlisted, transports, platform.stores.databaseUrl);
  }

  get size(): number {
    return this.#enlisted.devices.length;
  }

  /**
   * Its devices begin to measure, in the calm or in a quake that has just begun.
   *
   * @param aheadMs by which their clocks are ahead when they sign
   */
  measure(what: 'calm' | 'quake' = 'calm', aheadMs = 0): void {
    if (this.#stretch !== undefined) {
      // Of a test that has failed; what it was acknowledged is stored too.
      this.#stretch.stop.abort();
      this.#notAudited.push(this.#stretch.account);
    }
    const { devices: enlisted } = this.#enlisted;
    const sites = enlisted.map(({ lat, lon }, index) => ({ index, position: { lat, lon } }));
    // A pack covers the period before it is sent: none that was measured before.
    const startUs = Date.now() * 1000 + PERIOD_US;
    const scenario =
      what === 'calm'
        ? createCalmScenario(SEED)
        : createQuakeScenario({ seed: SEED, sites: enlisted, firstMs: Math.round(startUs / 1000), everyMs: 0 });
    const source = new ScenarioSource({
      scenario,
      sites,
      startUs,
      rate: RATE,
      samplesPerPack: SAMPLES,
      durationS: 0,
    });
    const account = new Account();
    const devices = enlisted.map((device, index) => {
      const [nonces, transport] = [this.#nonces[index], this.#transports[index]];
      assert.ok(nonces !== undefined && transport !== undefined);
      const clock = new DeviceClock(() => Date.now() + aheadMs);
      const signer = createSigner('http-signature', device);
      const parts = { signer, nonces, clock, transport, observer: account, random: seededRandom };
      return new SimulatedDevice(device.id, clock, new Outbox(parts, this.#abandon.signal));
    });
    const stop = new AbortController();
    const measured = source.run((index, samples) => devices[index]?.report(samples), stop.signal);
    this.#stretch = { account, devices, stop, measured };
  }

  /** Resolves when so many packs more than now are acknowledged. */
  async accepts(packs: number): Promise<void> {
    const { account } = this.#current();
    const count = () => account.packsAccepted + account.packsAlreadyDelivered;
    const enough = count() + packs;
    await eventually(() => assert.ok(count() >= enough, `${packs} packs more are not accepted`));
  }

  /** Resolves when every device has emptied its outbox, and so no longer waits out an earlier refusal. */
  async catchesUp(): Promise<void> {
    let behind = this.#current().devices;
    await eventually(() => {
      behind = behind.filter((device) => device.unacknowledgedReadings > 0);
      assert.equal(behind.length, 0, 'devices are behind');
    }, DRAINED_WITHIN_MS);
  }

  /** The devices measure nothing new. Answers when every reading has its outcome, and none was refused. */
  async rest(): Promise<DeliveryCounters> {
    const { account, devices, stop, measured } = this.#current();
    stop.abort();
    await measured;
    await eventually(() => {
      const waiting = sum(devices.map((device) => device.unacknowledgedReadings));
      assert.equal(waiting, 0, `${waiting} readings have no outcome`);
    }, DRAINED_WITHIN_MS);
    this.#stretch = undefined;
    assert.deepEqual([account.rejectedByCode, account.overflowedReadings], [new Map(), 0]);
    assert.ok(account.acceptedReadings > 0);
    this.#notAudited.push(account);
    return account;
  }

  /**
   * Of a fleet that rests: all that was acknowledged since it was opened is stored, once and with the value that was sent;
   * nothing else is, and the rollups say the same.
   *
   * @param others what other senders have had acknowledged since the last call
   */
  async assertStoredOnce(others: readonly AcknowledgedReading[] = []): Promise<void> {
    this.#expected ??= await openExpected(this.#databaseUrl);
    const accounts = this.#notAudited.splice(0);
    for (const { ledger } of accounts) await this.#expected.add(ledger.readings);
    await this.#expected.add(others);
    await this.#expected.assertStored(others.length + sum(accounts.map(({ acceptedReadings }) => acceptedReadings)));
  }

  #current(): Stretch {
    if (this.#stretch === undefined) throw new Error('the fleet rests');
    return this.#stretch;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stretch?.stop.abort();
    this.#abandon.abort();
    for (const transport of this.#transports) transport[Symbol.dispose]();
    this.#enlisted.fleet[Symbol.dispose]();
    await this.#expected?.[Symbol.asyncDispose]();
  }
}
