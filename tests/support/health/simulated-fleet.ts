/** Runs an installation's devices through the real key check and detector, in virtual time. */
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { FleetPresence } from '../../../control/fleet/devices/presence.ts';
import { toDeviceStates } from '../../../control/system/health/read-device-states.ts';
import {
  DetectionReplay,
  type ReplayPack,
  type ReplayTransition,
} from '../../../core/detection/engine/detection-replay.ts';
import { POSITION_METRIC, type NumericReading } from '../../../core/detection/state/reading-evaluation.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import type { FleetDevice } from '../../../core/health/finding.ts';
import { updateLastSeen, type LastSeen } from '../../../core/telemetry/last-seen.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { checkKeyAndFreshness } from '../../../services/ingest/identify/check-claim.ts';
import {
  AXES,
  GAUGES,
  NOW_MS,
  ZONES,
  zonesAt,
  type Gauge,
  type Installation,
  type Quantity,
  type SimulatedDevice,
} from './installation.ts';

const NOW_US = NOW_MS * 1000;
const SAMPLE_US = 50_000;
const QUAKE = { lat: 0.02, lon: 0.03, depthKm: 10, magnitude: 7, originMs: NOW_MS, seed: 7 };
/** Seconds before and after the start of the events: enough to learn baselines and, with two more reports, for any rule to fire. */
const SPAN_S = { seismic: [22, 8], other: [70, 40] } as const;
/** A device with an on/off metric is known to be regular only after six reports, and `LEARNING_S`. It is offline after missing three. */
const REPORTS = { toLearn: 6, toMiss: 4 };
const LEARNING_S = 120;

const isGauge = (quantity: Quantity): quantity is Gauge => quantity in GAUGES;
const unitOf = ({ habit }: SimulatedDevice, gauge: Gauge): string => (habit === 'volts' ? 'V' : GAUGES[gauge].stored);

export function toFleetDevice(device: SimulatedDevice): FleetDevice {
  const metrics = device.quantities.flatMap((quantity): [string, string | null][] => {
    if (isGauge(quantity)) return [[quantity, unitOf(device, quantity)]];
    if (quantity === 'acceleration') return AXES.map((axis) => [axis, 'm/s2']);
    return quantity === 'door'
      ? [['door', null]]
      : [
          ['lat', 'lat'],
          ['lon', 'lon'],
        ];
  });
  const gauges = device.habit === 'volts' ? [] : device.quantities.filter(isGauge);
  const stated = gauges.flatMap((name) => (GAUGES[name].scale === 1 ? [] : [[name, GAUGES[name].sent] as const]));
  return { ...device, zones: zonesAt(device.position), metrics: new Map(metrics), stated_units: new Map(stated) };
}

export class SimulatedFleet {
  readonly #installation: Installation;
  readonly #replay: DetectionReplay;
  readonly #contacts = new Map<string, LastSeen>();
  readonly #transitions: ReplayTransition[] = [];
  readonly #span;

  /** Runs the devices up to `NOW_MS`. */
  constructor(installation: Installation) {
    const { rules, devices } = installation;
    const targets = devices.map((each) => ({
      ...each,
      device: each.id,
      zones: zonesAt(each.position),
      position: each.position ?? undefined,
    }));
    this.#installation = installation;
    this.#replay = new DetectionReplay(rules, targets, ZONES);
    this.#span = devices.some(({ quantities }) => quantities.includes('acceleration')) ? SPAN_S.seismic : SPAN_S.other;
    this.#run(-this.#span[0], 0);
  }

  /** What health would read from Redis. */
  get states(): DeviceStates {
    const { devices } = this.#installation;
    const sensors = devices.map(({ id }) => [id, this.#replay.sensors.of(id).state] as const);
    const stored = {
      fleet: new FleetPresence(this.#contacts, NOW_MS),
      problems: new Map(sensors.map(([id, { problems }]) => [id, problems])),
      switches: new Map(sensors.flatMap(([id, { switches }]) => (switches ? [[id, switches]] : []))),
      storedOffsetsMs: new Map(devices.map(({ id }) => [id, 0])),
      quorums: new Map(),
      maintenance: new Map(),
    };
    return toDeviceStates(stored, NOW_MS);
  }

  /** Causes the event of every rule at every device, and returns all transitions so far. */
  causeEvents(): readonly ReplayTransition[] {
    const slowestS = Math.max(...this.#installation.devices.map(({ intervalS }) => intervalS));
    this.#run(0, this.#span[1] + 2 * slowestS);
    return this.#transitions;
  }

  #run(fromS: number, untilS: number): void {
    const packs = this.#installation.devices.flatMap((device, index) => {
      const { intervalS, habit } = device;
      const own: ReplayPack[] = [];
      const pause = habit === 'stopped' ? REPORTS.toMiss : 0;
      const toLearn = REPORTS.toLearn + (device.quantities.includes('door') ? Math.ceil(LEARNING_S / intervalS) : 0);
      const first = fromS < 0 ? -Math.max(toLearn, Math.ceil(-fromS / intervalS)) - pause : 0;
      // Devices are out of step with each other.
      const phase = (0.13 + 0.37 * index) % 1;
      for (let atS = (first + phase) * intervalS; atS < untilS && habit !== 'disabled'; atS += intervalS) {
        if (habit === 'stopped' && atS > -pause * intervalS) break;
        if (isAccepted(device, NOW_MS + atS * 1000)) own.push(this.#packOf(device, index, atS));
        if (habit === 'changes') break;
      }
      return own.filter(({ readings }) => readings.length > 0);
    });
    for (const pack of packs.sort((a, b) => a.arrivedUs - b.arrivedUs)) {
      const { device, arrivedUs: receivedUs, readings } = pack;
      this.#transitions.push(...this.#replay.receive(pack));
      const periodUs = this.#replay.sensors.of(device).intervalUs;
      const received = { receivedUs, newestUs: receivedUs, readings: readings.length, periodUs };
      this.#contacts.set(device, updateLastSeen(this.#contacts.get(device), received));
    }
    this.#transitions.push(...this.#replay.advanceTo(NOW_US + untilS * 1e6));
  }

  #packOf(device: SimulatedDevice, index: number, atS: number): ReplayPack {
    const { id, intervalS, batch, quantities } = device;
    const arrivedUs = NOW_US + Math.round((atS * 1e6) / SAMPLE_US) * SAMPLE_US;
    const timesUs = (count: number): number[] =>
      Array.from(
        { length: count },
        (_, sample) => arrivedUs - Math.round(((count - 1 - sample) * intervalS * 1e6) / count),
      );
    const readings = quantities.flatMap((quantity): NumericReading[] => {
      const reading = { device: id, metric: quantity, timeUs: arrivedUs, value: Number(atS >= 0) };
      if (quantity === 'door') return [reading];
      if (quantity === 'position')
        return [{ ...reading, metric: POSITION_METRIC, position: { lat: 0.5, lon: atS < 0 ? 59 : 60.5 } }];
      if (quantity === 'acceleration') return accelerationOf(device, index, timesUs((intervalS * 1e6) / SAMPLE_US));
      return timesUs(batch).flatMap((timeUs) => {
        const factor = this.#factorOf(quantity, (timeUs - NOW_US) / 1e6);
        const { normal, scale } = GAUGES[quantity];
        return factor === undefined
          ? []
          : { ...reading, timeUs, value: factor * normal * scale, unit: unitOf(device, quantity) };
      });
    });
    return { device: id, arrivedUs, readings, switches: quantities.includes('door') ? ['door'] : undefined };
  }

  /** A gauge's value as a multiple of its normal one; undefined if its event is that it stops. */
  #factorOf(gauge: Gauge, atS: number): number | undefined {
    const rule = this.#installation.rules.find(({ id }) => id === gauge);
    if (atS < 0) return 1;
    if (rule?.kind === 'absence') return undefined;
    if (rule?.kind === 'rate') return 1 + atS / 20;
    return rule?.kind === 'threshold' && rule.when === 'below' ? 1 / 4 : 4;
  }
}

const sites = new WeakMap<SimulatedDevice, Parameters<typeof groundAccelerationAt>[0]>();

function accelerationOf(device: SimulatedDevice, index: number, timesUs: readonly number[]): NumericReading[] {
  const site = sites.get(device) ?? { index, position: device.position ?? QUAKE, sampleUs: SAMPLE_US };
  sites.set(device, site);
  return timesUs.flatMap((timeUs) => {
    const noise = sensorNoiseAt(1, index, timeUs - NOW_US + 1e9, 0.0005);
    const motion = timeUs < NOW_US ? [] : groundAccelerationAt(site, QUAKE, timeUs);
    return AXES.map((metric, axis) => ({
      device: device.id,
      metric,
      timeUs,
      value: (noise[axis] ?? 0) + (motion[axis] ?? 0),
      unit: 'm/s2',
    }));
  });
}

const FRESHNESS = { lateMs: 0, earlyMs: 0, holdMs: 0 };

/** Whether ingest accepts one of the device's signing keys and one of its API keys, whose validity is of the same kind. */
function isAccepted({ id, keys, apiKeys }: SimulatedDevice, receivedMs: number): boolean {
  const claim = { keyName: { deviceId: id, keyId: '1' }, createdS: undefined } as Parameters<
    typeof checkKeyAndFreshness
  >[1];
  return [keys, apiKeys].every((candidates) =>
    candidates.some((key) => {
      const record = { id, keys: new Map([['1', key]]) } as DeviceRecord;
      return checkKeyAndFreshness(record, claim, { receivedMs, mayBeHeld: false }, FRESHNESS) === undefined;
    }),
  );
}
