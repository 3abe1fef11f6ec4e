import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { parseDetectionCheckpoint } from '../../contracts/redis/detect-checkpoint.ts';
import { parseDeviceRecord, type DeviceRecord } from '../../contracts/redis/registry.ts';
import { decideTransition, type AlertState } from '../../core/alerts/alert-state.ts';
import { RuleIndex } from '../../core/detection/engine/rule-index.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../core/geo/zone-area.ts';
import { isEnabledDevice, ShardDetector, type DetectionOutput } from '../../services/worker/detect/shard-detector.ts';
import { numberReading } from '../../testbed/readings/packs.ts';
import { packOf, positionReadings } from './admitted-packs.ts';

/** What comes from a device at a time, all in seconds. Nothing: time passes, and it is known that nothing has come. */
export interface HistoryStep {
  readonly at: number;
  readonly device?: string;
  readonly readings?: readonly (readonly [metric: string, timeS: number, value: number])[];
  /** When it was signed, by the device's clock; when it came, unless told. */
  readonly created?: number;
  readonly position?: readonly [timeS: number, lat: number, lon: number];
  /** The rules are other ones from here on. */
  readonly rules?: readonly Rule[];
  /** Devices that are others from here on, with what is not as usual. */
  readonly devices?: readonly Readonly<Record<string, unknown>>[];
}

export interface HistoryManner {
  /** Each entry is in the log twice. */
  readonly twice?: boolean;
  /** After each step another worker goes on, from what the one before it had kept so many steps ago. */
  readonly keptBehind?: number;
  /** Time is looked at this often, in seconds; else only with the steps. Infinity: when all is over, by a worker that is behind. */
  readonly lookEvery?: number;
}

/** An evening of 2023: far from zero, as times are. */
export const HISTORY_START_S = 1_700_000_000;
const START_MS = HISTORY_START_S * 1000;

interface Entry {
  readonly id: string;
  readonly step: HistoryStep;
}

export interface HistoryWorld {
  readonly devices?: readonly Readonly<Record<string, unknown>>[];
  readonly areas?: ReadonlyMap<string, ZoneArea>;
}

/** What a step has, as the log has it. */
export function packOfStep({ at, created = at, device = 'dev-1', readings = [], position }: HistoryStep): AdmittedPack {
  const us = (timeS: number): number => Math.round((HISTORY_START_S + timeS) * 1e6);
  return packOf({
    device,
    receivedUs: us(at),
    createdUs: us(created),
    readings: [
      ...readings.map(([metric, timeS, value]) => numberReading(metric, us(timeS), value)),
      ...(position === undefined ? [] : positionReadings(us(position[0]), position[1], position[2])),
    ],
  });
}

function deviceOf(changes: Readonly<Record<string, unknown>>): DeviceRecord {
  return parseDeviceRecord(
    JSON.stringify({
      id: 'dev-1',
      class: 'fixed',
      disabled: false,
      site: null,
      owner: null,
      position: { lat: 47.5, lon: 19, alt_m: null },
      zones: ['budapest'],
      keys: {},
      metrics: {},
      ...changes,
    }),
  );
}

/** What people are told of a history of one shard, as `kind@second`, through the detector of the worker and the life of alerts. */
export async function tellHistory(
  rules: readonly Rule[],
  steps: readonly HistoryStep[],
  { twice = false, keptBehind, lookEvery }: HistoryManner = {},
  { devices = [{}], areas }: HistoryWorld = {},
): Promise<readonly string[]> {
  const registry = new Map(devices.map((changes) => [deviceOf(changes).id, deviceOf(changes)]));
  const alerts = new Map<string, AlertState>();
  const told: string[] = [];
  const hash: Record<string, string> = {};
  const kept: Record<string, string>[] = [{}];
  const log: Entry[] = [];
  let index = new RuleIndex(rules, areas);

  const tell = ({ transitions }: DetectionOutput): void => {
    for (const { cause, transition } of transitions) {
      const key = `${transition.rule}|${transition.subject}`;
      const next = decideTransition(transition, alerts.get(key), transition.kind, cause);
      if (next === undefined) continue;
      alerts.set(key, next.state);
      const who = transition.subject === 'dev-1' ? '' : ` ${transition.subject}`;
      const status = transition.status === 'Actual' ? '' : ` ${transition.status}`;
      const severity = transition.severity === 'Minor' ? '' : ` ${transition.severity}`;
      const wider = transition.evidence.allowed_by === undefined ? '' : ` for ${transition.evidence.allowed_by}`;
      told.push(`${transition.kind}@${(transition.at_us - START_MS * 1000) / 1e6}${severity}${who}${status}${wider}`);
    }
  };
  /** A replay finds them again, and their log drops those by id. */
  const tellPast = ({ states }: ShardDetector): void => {
    for (const { raised, cleared } of states.takePastAlerts()) {
      const past = `past@${raised.atUs / 1e6 - HISTORY_START_S}-${cleared.atUs / 1e6 - HISTORY_START_S}`;
      if (keptBehind === undefined || !told.includes(past)) told.push(past);
    }
  };
  const detectorOf = (fields: Readonly<Record<string, string>>): ShardDetector =>
    new ShardDetector(parseDetectionCheckpoint(fields), {
      active: new Set([...alerts].filter(([, { active }]) => active).map(([key]) => key)),
      cancelled: new Set([...alerts].filter(([, { cancelled }]) => cancelled).map(([key]) => key)),
      emitsTriggers: (id) => index.emitsTriggers(id),
      presence: new Map(),
    });
  const advance = async (detector: ShardDetector, atS: number): Promise<void> => {
    tell(await detector.advanceTime((HISTORY_START_S + atS) * 1e6, index, (id) => registry.get(id)));
    tellPast(detector);
  };
  /** Nothing is in the log that has not been evaluated. */
  const readToEnd = async (detector: ShardDetector, atS: number): Promise<void> => {
    await advance(detector, atS);
    detector.catchUp(index);
    const all = [...registry].map(([id, record]) => ({ id, record }));
    tell(detector.reconcile(all, index, (HISTORY_START_S + atS) * 1e6));
  };
  const take = async (detector: ShardDetector, { id, step }: Entry): Promise<void> => {
    const pack = packOfStep(step);
    const device = registry.get(pack.device);
    if (device === undefined) throw new Error(`${pack.device} is no device`);
    await advance(detector, step.at);
    if (isEnabledDevice(device)) tell(detector.evaluate(id, pack, device, index));
    tellPast(detector);
    detector.advance(id);
  };

  let detector = detectorOf({});
  let lookedAt = steps[0]?.at ?? 0;
  for (const [number, step] of steps.entries()) {
    while (lookEvery !== undefined && lookedAt + lookEvery < step.at)
      await readToEnd(detector, (lookedAt += lookEvery));
    for (const changes of step.devices ?? []) registry.set(deviceOf(changes).id, deviceOf(changes));
    if (step.rules !== undefined) index = new RuleIndex(step.rules, areas);
    if (step.readings !== undefined || step.position !== undefined) {
      for (let copy = 0; copy < (twice ? 2 : 1); copy += 1) {
        const entry = { id: `${START_MS + Math.round(step.at * 1000)}-${number * 2 + copy}`, step };
        log.push(entry);
        await take(detector, entry);
      }
    }
    // The log has been read to its end a while later.
    else if (lookEvery !== Infinity || number === steps.length - 1) await readToEnd(detector, step.at);
    if (keptBehind === undefined) continue;
    Object.assign(hash, detector.takeCheckpoint());
    kept.push({ ...hash });
    const found = kept[Math.max(0, kept.length - 1 - keptBehind)] ?? {};
    detector = detectorOf(found);
    const position = log.findIndex(({ id }) => id === found.position);
    for (const entry of log.slice(position + 1)) await take(detector, entry);
    await readToEnd(detector, step.at);
    // What it changed meanwhile is with the others.
    for (const field of Object.keys(hash)) if (!(field in found)) Reflect.deleteProperty(hash, field);
    Object.assign(hash, found, detector.takeCheckpoint());
    kept[kept.length - 1] = { ...hash };
  }
  return told;
}
