/** Divides a series' rollups between a report's figures and its voids. Each keeps the time for which it counts. */
import type { ReportVoid } from '../../../contracts/api/records.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import type { MinuteRange } from '../../../core/records/held-readings.ts';
import { MINUTE_MS, MINUTE_US } from '../../../core/time/units.ts';
import { widenToRetained } from '../voids/check-void.ts';
import { boundsOfPeriod, periodOfVoid } from '../voids/list-voids.ts';
import type { ReportPeriod } from './report-period.ts';
import { SeriesTotals, type Probe, type WeightedRollups } from './series-totals.ts';

interface Tally {
  readonly listed: Omit<ReportVoid, 'readings' | 'min' | 'max' | 'out_of_range_s'>;
  readonly range: MinuteRange;
  totals?: SeriesTotals;
}

export class VoidFigures {
  /** The time for which the voided rollups would have counted, ascending. */
  readonly gaps: MinuteRange[] = [];
  readonly #tallies: Tally[];
  readonly #probe: Probe;
  readonly #period: ReportPeriod;

  constructor(probe: Probe, voids: readonly ReadingVoid[], period: ReportPeriod) {
    this.#probe = probe;
    this.#period = period;
    this.#tallies = voids.map(({ id, by, name, reason, recorded_at: at, ...bounds }): Tally => {
      const covered = widenToRetained(periodOfVoid(bounds), period.retention.minutes * 1000);
      return {
        listed: { id, ...boundsOfPeriod(covered), by, name, reason, recorded_at: at },
        range: [covered.fromUs / MINUTE_US, covered.toUs / MINUTE_US],
      };
    });
    // Where voids overlap, a reading counts for the one that was made first.
    this.#tallies.sort((a, b) => a.listed.id - b.listed.id);
  }

  /** Counts the voided rollups, and returns the others. Call it in time order. */
  takeFrom(rollups: WeightedRollups): WeightedRollups {
    const { starts, weights } = rollups;
    const voided = new Set<number>();
    for (const tally of this.#tallies) {
      const first = countBefore(starts, tally.range[0]);
      const covered = Array.from({ length: countBefore(starts, tally.range[1]) - first }, (_, at) => first + at);
      const own = covered.filter((at) => !voided.has(at));
      const counting = own.filter((at) => ((starts[at] ?? 0) + (weights[at] ?? 0)) * MINUTE_MS > this.#period.fromMs);
      for (const at of own) voided.add(at);
      if (counting.length === 0) continue;
      tally.totals ??= new SeriesTotals(this.#probe, this.#period.days, this.#period.toMs);
      tally.totals.add(selectRollups(rollups, counting));
    }
    if (voided.size === 0) return rollups;
    const kept: number[] = [];
    for (const [at, start] of starts.entries()) {
      if (voided.has(at)) this.gaps.push([start, start + (weights[at] ?? 0)]);
      else kept.push(at);
    }
    return selectRollups(rollups, kept);
  }

  /** The voids that overlap the period or hide a value that would have counted in it, oldest first. */
  list(): ReportVoid[] {
    const { fromMs, toMs } = this.#period;
    const oldestFirst = this.#tallies.toSorted((a, b) => a.range[0] - b.range[0] || 0);
    return oldestFirst.flatMap(({ listed, range: [from, to], totals }) => {
      if (totals === undefined && (to * MINUTE_MS <= fromMs || from * MINUTE_MS >= toMs)) return [];
      const { readings = 0, min = null, max = null, out_of_range_s: outsideS = null } = totals?.summarise('') ?? {};
      return { ...listed, readings, min, max, out_of_range_s: outsideS };
    });
  }
}

/** How many of the ascending values are less than `limit`. */
function countBefore(values: readonly number[], limit: number): number {
  let count = 0;
  for (let step = 2 ** 20; step >= 1; step /= 2) if ((values[count + step - 1] ?? Infinity) < limit) count += step;
  return count;
}

function selectRollups(rollups: WeightedRollups, indices: readonly number[]): WeightedRollups {
  const select = (column: readonly number[]): number[] => indices.map((at) => column[at] ?? NaN);
  return {
    minutes: rollups.minutes,
    starts: select(rollups.starts),
    counts: select(rollups.counts),
    lows: select(rollups.lows),
    highs: select(rollups.highs),
    weights: select(rollups.weights),
    means: indices.map((at) => rollups.means[at] ?? null),
  };
}
