import type { BacktestSkip, UntestedFormula } from '../../../contracts/api/jobs.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { withExceptions, type Resolved } from '../../../core/detection/rules/exceptions.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import type { SkippedReadingRecorder } from '../../../core/sensor-health/skipped-readings.ts';
import { clipToPeriod } from './clip-to-period.ts';
import type { BacktestTransition } from './describe-transition.ts';
import { RuleDryRunner, type RuleDryRunInput } from './dry-run-rules.ts';
import type { StoredPack } from './history-packs.ts';
import type { ReplayPeriod } from './period-history.ts';

export interface PeriodDryRunResult {
  /** Readings that were measured or arrived in the period. */
  readonly readings: number;
  readonly transitions: readonly BacktestTransition[];
  readonly skipped: readonly BacktestSkip[];
  readonly untested?: UntestedFormula[];
}

/** Long enough for the verdict on an upload: see core/detection/late. */
const SETTLE_US = 300e6;

/** Runs rules over the stored packs of a period, which include earlier and later ones, and reports on the period. */
export class PeriodDryRunner {
  readonly #rules: readonly Resolved[];
  readonly #devices: ReadonlyMap<string, ReplayDevice>;
  readonly #period: ReplayPeriod;
  readonly #run: RuleDryRunner;
  readonly #skipped = new Map<string, BacktestSkip>();
  readonly #skips: SkippedReadingRecorder = {
    skip: (rule, reason, _metric, count) => this.#count(rule, reason, count),
  };
  #readings = 0;
  #lastUs: number | undefined;

  constructor(input: Pick<RuleDryRunInput, 'rules' | 'devices' | 'areas'>, period: ReplayPeriod) {
    this.#rules = withExceptions(input.rules);
    this.#devices = new Map(input.devices.map((device) => [device.device, device]));
    this.#period = period;
    this.#run = new RuleDryRunner(input);
  }

  receive(pack: StoredPack): void {
    const { device, arrivedUs, readings, nonNumeric = [] } = pack;
    const hasArrivedInPeriod = this.#isInPeriod(arrivedUs);
    const own = hasArrivedInPeriod ? readings : readings.filter(({ timeUs }) => this.#isInPeriod(timeUs));
    const isCounted = hasArrivedInPeriod || own.length > 0;
    this.#readings += own.length;
    for (const metric of isCounted ? nonNumeric : []) this.skip(device, metric, 'not_a_number');
    this.#approach(arrivedUs);
    this.#run.receive(isCounted ? { ...pack, skips: this.#skips } : pack);
    this.#lastUs = arrivedUs;
  }

  /** Counts a reading that is not replayed, for each rule that would have read it. */
  skip(device: string, metric: string, reason: BacktestSkip['reason']): void {
    const target = this.#devices.get(device);
    for (const rule of this.#rules) {
      if (rule.kind === 'quorum' || target === undefined || !isDeviceInRuleScope(rule, target)) continue;
      const metrics = rule.kind === 'geofence' ? ['lat', 'lon'] : inputMetricsOf(rule);
      if (metrics.includes(metric)) this.#count(rule.id, reason);
    }
  }

  finish(): PeriodDryRunResult {
    const endUs = this.#settledUs();
    this.#approach(endUs);
    this.#run.endAt(endUs);
    const transitions = clipToPeriod(this.#run.transitions, this.#period);
    return {
      readings: this.#readings,
      transitions,
      skipped: [...this.#skipped.values()],
      ...this.#run.untested.toResult(),
    };
  }

  /** Outside the period, packs may be months apart, which is too far to go second by second. */
  #approach(nowUs: number): void {
    const { fromUs, toUs } = this.#period;
    if (this.#lastUs === undefined) return;
    if (this.#lastUs < fromUs) this.#run.skipTo(Math.min(nowUs, fromUs - 1));
    if (this.#lastUs < toUs && nowUs > toUs) this.#run.endAt(toUs);
    if (nowUs <= this.#settledUs()) return;
    this.#run.endAt(this.#settledUs());
    this.#run.skipTo(nowUs);
  }

  #settledUs(): number {
    return Math.max(this.#period.toUs, this.#lastUs ?? -Infinity) + SETTLE_US;
  }

  #isInPeriod(timeUs: number): boolean {
    return timeUs >= this.#period.fromUs && timeUs < this.#period.toUs;
  }

  #count(rule: string, reason: BacktestSkip['reason'], count = 1): void {
    const key = `${rule}|${reason}`;
    this.#skipped.set(key, { rule, reason, count: count + (this.#skipped.get(key)?.count ?? 0) });
  }
}
