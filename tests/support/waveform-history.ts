/**
 * Random rules and messages of one accelerometer, with everything that can go wrong with them: spikes, bursts, gaps,
 * repeated and overlapping messages, backlogs, clock steps, skewed or missing axes, and other readings in between.
 */
import type { AdmittedPack } from '../../contracts/redis/admitted-pack.ts';
import { RULE_TEMPLATES } from '../../core/detection/rules/rule-templates.ts';
import { parseMetricName } from '../../core/telemetry/reading.ts';
import { uniformAt } from '../../firmware-sim/random.ts';

export interface WaveformStep {
  /** Id of the log entry. */
  readonly id: string;
  /** Has rows only. */
  readonly pack: AdmittedPack;
  /** When the entry is evaluated. */
  readonly nowUs: number;
  /** Unparsed rules that apply from this step on. */
  readonly rules?: readonly object[] | undefined;
}

const START_US = 1_790_000_000e6;
const AXES = ['acc_x', 'acc_y', 'acc_z'];
const METRICS = [...AXES, 'temperature', 'note', 'lat', 'lon'].flatMap((name) => parseMetricName(name) ?? []);
const MESSAGES = 50;

class Random {
  readonly #seed: number;
  #draws = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  next(): number {
    return uniformAt(this.#seed, (this.#draws += 1));
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(first: T, ...others: T[]): T {
    return [first, ...others][Math.floor(this.next() * (others.length + 1))] ?? first;
  }
}

function rulesOf(random: Random): readonly object[] {
  const isoAt = (second: number): string => new Date(START_US / 1000 + second * 1000).toISOString();
  const sometimes = (fields: object): object => (random.chance(0.25) ? fields : {});
  const common = (id: string, limit: number) => ({
    id,
    version: 1,
    headline: id,
    severity: 'Minor',
    limit,
    clear_limit: limit / 3,
    scope: { metrics: random.pick(AXES, AXES, ['acc_x'], ['acc_y', 'acc_x'], ['acc_x', 'temperature']) },
    emits: random.pick('alert', 'trigger'),
    duration_s: random.pick(0, 0, 0.1),
    clear_after_s: random.pick(0, 1),
    ...sometimes({ repeat_every_s: 1 }),
    ...sometimes({ flapping: { raises: 2, within_s: 4 } }),
    ...sometimes({ levels: [{ severity: 'Severe', limit: 2 * limit, clear_limit: limit }] }),
    ...sometimes({ mutes: [{ from: isoAt(10), until: isoAt(random.pick(15.5, 30)) }] }),
    ...sometimes({ unit: random.pick('m/s2', 'km/h') }),
    ...(random.chance(0.1) && { lateness_s: random.pick(1, 600) }),
  });
  const baseline = { kind: 'deviation', long_s: 3, noise_floor: 0.002, ...sometimes({ highpass_hz: 0.5 }) };
  const shipped = RULE_TEMPLATES.find(({ id }) => id === 'earthquake')?.rules ?? [];
  const absence = { kind: 'absence', id: 'absent', version: 1, headline: 'absent', severity: 'Minor', absent_s: 3 };
  return [
    ...shipped.map((rule) => ({ version: 1, ...rule, ...(rule['kind'] === 'deviation' && { long_s: 4 }) })),
    { ...baseline, ...common('ratio', 6), measure: 'sta_lta', short_s: 0.3, spike_s: random.pick(0, 0.1) },
    { ...baseline, ...common('score', 5), measure: 'z_score', when: 'beyond' },
    { ...common('limit', 0.3), kind: 'threshold', when: random.pick('above', 'beyond') },
    { ...common('rate', 1), kind: 'rate', when: 'beyond', over_s: 0.2, scope: { metrics: ['acc_z'] } },
    { ...absence, scope: { metrics: AXES } },
  ];
}

export function waveformHistory(seed: number): readonly WaveformStep[] {
  const random = new Random(seed);
  const rateHz = random.pick(20, 31.25, 50);
  const skewUs = random.pick(0, 0, 0, 1000);
  const jitterUs = random.pick(0, 0, 700);
  const sendsAxesApart = random.chance(0.15);
  const unit = random.pick('m/s2', 'm/s2', 'm/s');
  const units = [unit, unit, unit, 'Cel', null, 'lat', 'lon'];
  const steps: WaveformStep[] = [];
  let [serverUs, clockOffsetUs, amplitude] = [START_US, 0, 0];
  for (let message = 0; message < MESSAGES; message += 1) {
    serverUs += random.chance(0.04) ? random.pick(5e6, 100e6) : 1e6;
    if (random.chance(0.01)) clockOffsetUs -= 20e6;
    const createdUs = serverUs + clockOffsetUs;
    // Overlapping, repeated, partly or completely late, or dated in the future.
    const shiftUs = random.chance(0.12) ? random.pick(-0.1e6, -1e6, -59.5e6, -90e6, 1.5e6) : 0;
    const rows: [metric: number, timeUs: number, value: number | string][] = [];
    for (let sample = 0; sample < Math.floor(rateHz); sample += 1) {
      if (random.chance(amplitude > 0 ? 0.02 : 0.004)) amplitude = random.pick(0, 0, 0.05, 0.5, 3);
      const timeUs = createdUs - 1e6 + shiftUs + Math.round((sample * 1e6) / rateHz + jitterUs * random.next());
      for (const axis of AXES.keys()) {
        const value = (random.chance(0.002) ? 5 : 0.004 + amplitude) * (2 * random.next() - 1);
        rows.push([axis, timeUs + axis * skewUs, Math.round(value * 1e5) / 1e5]);
      }
    }
    if (random.chance(0.2)) rows.unshift([3, createdUs - 1e6, random.pick(0, 20)], [4, createdUs, 'ok']);
    if (random.chance(0.1)) rows.push([5, createdUs - 5e5, 47.5], [6, createdUs - 5e5, 19]);
    const lostAxis = random.chance(0.03) ? 1 : -1;
    const parts = sendsAxesApart ? [0, 1, 2].map((axis) => rows.filter(([metric]) => metric % 3 === axis)) : [rows];
    for (const part of parts.map((all) => all.filter(([metric]) => metric !== lostAxis))) {
      const pack = {
        device: 'dev-1',
        key: 'key',
        nonce: steps.length,
        created_us: createdUs,
        received_us: serverUs,
        metrics: METRICS,
        units,
        metric: part.map(([metric]) => metric),
        time_us: part.map(([, timeUs]) => timeUs),
        value: part.map(([, , value]) => value),
      };
      const nowUs = serverUs + (random.chance(0.02) ? random.pick(59.5e6, 120e6) : 0);
      const rules = steps.length === 0 || random.chance(0.02) ? rulesOf(random) : undefined;
      steps.push({ id: `${serverUs / 1000}-${steps.length}`, pack, nowUs, rules });
    }
  }
  return steps;
}
