import { readFileSync } from 'node:fs';
import { z } from 'zod';
import {
  ADMITTED_PACK_FIELD,
  serialiseAdmittedPack,
  parsePackLogEntry,
} from '../../../contracts/redis/admitted-pack.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { compressIntoChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import { gaussianAt } from '../../../firmware-sim/random.ts';
import { ShardDetector } from '../../../services/worker/detect/shard-detector.ts';
import { median } from '../../../testbed/report/statistics.ts';
import { EARTHQUAKE_RULES_PATH } from '../detection/replay-recording.ts';
import { readOwnCpuUs } from '../process-cost.ts';

const SENSORS = 50;
const RATE_HZ = 100;
const AXES = ['acc_x', 'acc_y', 'acc_z'].flatMap((name) => parseMetricName(name) ?? []);
const START_S = 1_790_000_000;
/** Seconds of each phase. The rule's baseline needs 20 s to settle, and adapts to shaking that lasts much longer. */
const PHASES = { settling: 22, quiet: 10, shaking: 10 };
const NOISE_M_S2 = 0.0007;
const ROUNDS = 24;
/** Not counted, because process CPU time includes the JIT compiler's threads. */
const WARM_UP_ROUNDS = 9;

export type RuleCpuCost = ReturnType<typeof measureRuleCost>;

interface Entry {
  readonly id: string;
  readonly fields: readonly string[];
  readonly device: DeviceRecord;
}

/**
 * Measures in this process what detection spends on one message of a three-axis 100 Hz sensor with the shipped
 * earthquake rules: parsing the log entry, the trigger rule, the ground-motion monitor and sensor health.
 */
export function measureRuleCost() {
  const given = z.array(z.looseObject({})).parse(JSON.parse(readFileSync(EARTHQUAKE_RULES_PATH, 'utf8')));
  const rules = new RuleIndex(given.map((rule) => ruleSchema.parse({ version: 1, ...rule })));
  const devices = Array.from({ length: SENSORS }, (_, index) => deviceOf(index));
  const entriesOf = (fromS: number, seconds: number): Entry[] =>
    Array.from({ length: seconds }, (_, second) => entriesAt(fromS + second, devices)).flat();
  const settling = entriesOf(0, PHASES.settling);
  const quiet = entriesOf(PHASES.settling, PHASES.quiet);
  const shaking = entriesOf(PHASES.settling + PHASES.quiet, PHASES.shaking);

  const rounds = Array.from({ length: ROUNDS }, () => {
    const detector = new ShardDetector(
      { position: '0', states: new Map() },
      { active: new Set(), cancelled: new Set(), emitsTriggers: () => true, presence: new Map() },
    );
    evaluateAll(detector, rules, settling);
    const [atRest, inMotion] = [evaluateAll(detector, rules, quiet), evaluateAll(detector, rules, shaking)];
    if (atRest.raised !== 0 || inMotion.raised !== SENSORS) {
      throw new Error(`of ${SENSORS} sensors, ${atRest.raised} triggered at rest and ${inMotion.raised} while shaking`);
    }
    return { quietUs: atRest.perMessageUs, shakingUs: inMotion.perMessageUs };
  }).slice(WARM_UP_ROUNDS);
  return {
    /** CPU microseconds per message of 300 samples. */
    quietUs: median(rounds.map(({ quietUs }) => quietUs)),
    shakingUs: median(rounds.map(({ shakingUs }) => shakingUs)),
    /** Shaking over quiet: the median of the rounds' own ratios. */
    ratio: median(rounds.map(({ quietUs, shakingUs }) => shakingUs / quietUs)),
  };
}

function evaluateAll(detector: ShardDetector, rules: RuleIndex, entries: readonly Entry[]) {
  let raised = 0;
  const before = readOwnCpuUs();
  for (const { id, fields, device } of entries) {
    const pack = parsePackLogEntry(fields);
    if (pack === undefined) throw new Error(`log entry ${id} cannot be parsed`);
    const { triggers } = detector.evaluate(id, pack, device, rules);
    for (const { logged } of triggers) if (logged.news.kind === 'raised') raised += 1;
  }
  return { raised, perMessageUs: (readOwnCpuUs() - before) / entries.length };
}

function deviceOf(index: number): DeviceRecord {
  return {
    id: `sensor-${index}`,
    class: 'fixed',
    disabled: false,
    site: null,
    owner: null,
    position: { lat: 19 + index / 100, lon: -99, alt_m: null },
    zones: [],
    tags: [],
    status: 'Actual',
    keys: new Map(),
    metrics: new Map(),
  };
}

/** One message of each device, with the samples of this second. */
function entriesAt(second: number, devices: readonly DeviceRecord[]): Entry[] {
  const createdUs = (START_S + second + 1) * 1e6;
  const samples = Array.from({ length: RATE_HZ }, (_, index) => second * RATE_HZ + index);
  const metric = samples.flatMap(() => AXES.map((_, axis) => axis));
  const timesUs = samples.flatMap((sample) => AXES.map(() => START_S * 1e6 + (sample * 1e6) / RATE_HZ));
  return devices.map((device, sensor) => {
    const pack = {
      device: device.id,
      key: 'k'.repeat(43),
      nonce: second,
      created_us: createdUs,
      received_us: createdUs + 2e4,
      metrics: AXES,
      units: AXES.map(() => 'm/s2'),
      metric,
      time_us: timesUs,
      value: samples.flatMap((sample) => AXES.map((_, axis) => accelerationAt(sensor, axis, sample))),
    };
    const fields = [ADMITTED_PACK_FIELD, serialiseAdmittedPack(compressIntoChunks(pack))];
    return { id: `${pack.received_us / 1000}-${sensor}`, fields, device };
  });
}

/** Noise and gravity. While shaking, a 2 Hz wave that grows by half each second from 0.02 m/s², so triggers are updated. */
function accelerationAt(sensor: number, axis: number, sample: number): number {
  const shakingS = sample / RATE_HZ - PHASES.settling - PHASES.quiet;
  const wave = shakingS < 0 ? 0 : 0.02 * 1.5 ** shakingS * Math.sin(4 * Math.PI * shakingS + sensor + 2 * axis);
  return Math.round(((axis === 2 ? 9.81 : 0) + wave + NOISE_M_S2 * gaussianAt(sensor, axis, sample)) * 1e5) / 1e5;
}
