import type { Pool } from 'pg';
import type { LimitMisfits } from '../../../core/health/device-states.ts';
import { findMisfits, isNumericLimit, type Misfit, type NumericLimit } from '../../../core/health/limit-fit.ts';
import type { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { loadHistories } from '../../alerting/limits/fit-to-history.ts';

const PAGE_SIZE = 100;
const FIRST_PAGE_TIMEOUT_MS = 1000;
/** Each page is followed by a pause of this many times its duration, so that storing and alerts have priority. */
const PAUSE_RATIO = 4;
const MAX_AGE_MS = 3_600_000;
/** A shorter history still changes quickly. It is loaded again at doubling intervals, which start longer in a large fleet. */
const SETTLED_HOURS = 24;
const MIN_AGE_MS_PER_SERIES = 30;

interface CheckedSeries {
  readonly device: string;
  readonly rule: NumericLimit;
  /** Monotonic time, like `dueMs`. */
  readonly addedMs: number;
  dueMs: number;
  misfits?: readonly Misfit[];
}

/** Checks each limit against the histories of its devices. A read waits for one page, and the rest load in the background. */
export class LimitMisfitReader {
  #model: RuleCoverageAnalyser | undefined;
  /** By all that a result depends on, except the history. */
  #series = new Map<string, CheckedSeries>();
  #byRule = new Map<string, Map<string, CheckedSeries>>();
  #isLoading = false;

  /** Never rejects. While the database is down, the last results stay. */
  async read(database: Pool | undefined, model: RuleCoverageAnalyser): Promise<LimitMisfits> {
    if (model !== this.#model) this.#adopt(model);
    if (database !== undefined && !this.#isLoading) await awaitWithTimeout(FIRST_PAGE_TIMEOUT_MS, this.#load(database));
    return this.#byRule;
  }

  #adopt(model: RuleCoverageAnalyser): void {
    const known = this.#series;
    this.#model = model;
    this.#series = new Map();
    this.#byRule = new Map();
    for (const rule of model.alerting.filter(isNumericLimit)) {
      const [metric = ''] = rule.scope.metrics;
      const numbers = JSON.stringify([
        rule.id,
        metric,
        rule.unit,
        rule.when,
        rule.limit,
        rule.clear_limit,
        rule.or_below,
      ]);
      const ofRule = new Map<string, CheckedSeries>();
      for (const { id, stated_units: stated, display_units: shown } of model.eligibleDevicesOf(rule)) {
        const key = `${numbers} ${id} ${stated?.get(metric)} ${shown?.get(metric)}`;
        const series = known.get(key) ?? { device: id, rule, addedMs: performance.now(), dueMs: 0 };
        this.#series.set(key, series);
        ofRule.set(id, series);
      }
      this.#byRule.set(rule.id, ofRule);
    }
  }

  /** Loads the page that is due first, which has the new series, and schedules the next. */
  async #load(database: Pool): Promise<void> {
    const startMs = performance.now();
    const due = [...this.#series.values()].filter(({ dueMs }) => dueMs <= startMs).sort((a, b) => a.dueMs - b.dueMs);
    const page = due.slice(0, PAGE_SIZE);
    this.#isLoading = page.length > 0;
    const histories = page.length === 0 ? undefined : await loadHistories(database, page).catch(() => undefined);
    for (const [index, series] of page.entries()) {
      const history = histories?.[index];
      if (history === undefined) break;
      const ageMs = Math.max(startMs - series.addedMs, MIN_AGE_MS_PER_SERIES * this.#series.size);
      series.dueMs = startMs + Math.min(history.hours.length < SETTLED_HOURS ? ageMs : Infinity, MAX_AGE_MS);
      series.misfits = findMisfits(series.rule, history);
    }
    this.#isLoading = histories !== undefined && due.length > PAGE_SIZE;
    const pauseMs = PAUSE_RATIO * (performance.now() - startMs);
    if (this.#isLoading) setTimeout(() => void this.#load(database), pauseMs).unref();
  }
}
