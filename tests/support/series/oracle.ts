/** The rules of docs/timing.md, written without the engine's code. Workers do not appear in them. */
import { LATE_S, type HistoryEvent, type Registry, type RuleVersion, type Sample } from './histories.ts';
import {
  exceeds,
  isBeyond,
  isCalm,
  join,
  limitOf,
  sideOf,
  Watch,
  type Peak,
  type Run,
  type Side,
  type World,
} from './watch.ts';

const BACKLOG_WAIT_S = 75;
export const DAY_S = 86_400;
/** A reading that arrives within this time shows that its device has no backlog. */
const PROMPT_S = 2;

export interface Held {
  readonly timeS: number;
  readonly arrivedS: number;
  readonly value: number;
}

export interface Outage {
  readonly fromS: number;
  toS: number;
}

interface Series {
  readonly metric: string;
  held?: Held | undefined;
  handedOver: { readonly side: Side; readonly run: Run; readonly limit: number }[];
  readonly watches: Map<string, Watch>;
}

/** Rule 2. */
export function knownUntilS(outages: readonly Outage[], held: Held | undefined, nowS: number): number {
  const promptS = held !== undefined && held.arrivedS - held.timeS <= PROMPT_S ? held.arrivedS : -Infinity;
  const outage = outages.find(({ toS }) => nowS - 1 < toS + BACKLOG_WAIT_S && promptS < toS);
  return outage === undefined ? nowS - 1 : Math.max(outage.fromS - 1, held?.timeS ?? -Infinity);
}

export const offsetAt = ({ calibrations }: Registry, metric: string, timeS: number): number =>
  calibrations.findLast((each) => each.metric === metric && each.fromS <= timeS)?.offset ?? 0;

export const newWorld = (): World => ({
  registry: { rules: {}, hasTag: true, calibrations: [] },
  told: [],
  isUploading: false,
});

/** The ordinary rules that select the device, and its nearest limit unless that exempts it. */
function rulesWatching({ rules, hasTag, site }: Registry, metric: string): [string, RuleVersion][] {
  const enabled = Object.entries(rules).filter(([, rule]) => rule.enabled && !rule.formula && rule.metric === metric);
  const limitFor = (target: string | undefined) => enabled.find(([, rule]) => target && rule.target === target);
  const nearest = limitFor('device') ?? limitFor(site) ?? limitFor('all');
  return enabled.filter(([id, rule]) =>
    rule.target ? id === nearest?.[0] && !rule.isExempt : hasTag || !rule.needsTag,
  );
}

/** Covers the threshold rules of a history. */
export class Oracle {
  readonly world = newWorld();
  readonly #series = new Map<string, Series>();
  readonly #outages: Outage[] = [];

  /** Lets time pass up to, but not including, this second. */
  advanceTo(nowS: number): void {
    for (const series of this.#series.values()) this.#decide(series, knownUntilS(this.#outages, series.held, nowS));
  }

  apply(event: HistoryEvent): void {
    const { atS } = event;
    const samples = event.kind === 'messages' ? event.messages.flat() : [];
    this.world.isUploading = samples.some(({ timeS }) => atS - timeS > LATE_S);
    for (const sample of samples) this.#measure(sample, atS);
    this.world.isUploading = false;
    if (event.kind === 'change') this.#change(event.registry, atS, event.isKilled);
    if (event.kind === 'ingest down') this.#outages.push({ fromS: atS, toS: Infinity });
    if (event.kind === 'ingest up') this.#outages.at(-1)!.toS = atS;
  }

  #seriesOf(metric: string): Series {
    const series = this.#series.get(metric) ?? { metric, handedOver: [], watches: new Map() };
    this.#series.set(metric, series);
    return series;
  }

  /** Rules 4 and 5. */
  #decide(series: Series, untilS: number): void {
    for (const watch of series.watches.values())
      watch.decide(
        untilS,
        () => true,
        (peak) => this.#isCalibrated(series, watch.rule, peak),
      );
  }

  /** Whether the value would still be in alert with the offset that the peak had. */
  #isCalibrated({ metric, held }: Series, rule: RuleVersion, peak: Peak): boolean {
    const { registry } = this.world;
    const value = held!.value - offsetAt(registry, metric, held!.timeS) + offsetAt(registry, metric, peak.atS);
    return !isCalm(rule, value) && sideOf(rule, value) === sideOf(rule, peak.value);
  }

  /** Rule 1. */
  #measure({ metric, timeS, raw }: Sample, arrivedS: number): void {
    const series = this.#seriesOf(metric);
    const value = raw + offsetAt(this.world.registry, metric, timeS);
    this.#decide(series, timeS - 1);
    series.held = { timeS, arrivedS, value };
    series.handedOver = series.handedOver
      .filter(({ side, limit }) => exceeds(side, limit, value))
      .map(({ side, limit, run }) => {
        const peak = exceeds(side, run.peak.value, value) ? { value, atS: timeS } : run.peak;
        return { side, limit, run: { ...run, peak } };
      });
    for (const watch of series.watches.values()) watch.compare(value, timeS);
    this.#decide(series, timeS);
  }

  #change(registry: Registry, atS: number, isKilled: boolean): void {
    const isReplaced = registry.replacedS !== this.world.registry.replacedS;
    const isMaintained = registry.maintenance !== this.world.registry.maintenance;
    this.world.registry = registry;
    for (const { metric } of Object.values(registry.rules)) this.#seriesOf(metric);
    for (const [metric, series] of this.#series) {
      if (isReplaced) this.#forget(series);
      const watching = rulesWatching(registry, metric);
      const ended = [...series.watches.values()].filter(({ id }) => !watching.some(([other]) => other === id));
      for (const watch of ended) this.#handOver(series, watch);
      const known = new Set(series.watches.keys());
      const started = watching.flatMap(([id, rule]) => this.#watch(series, id, rule, atS));
      for (const watch of ended) if (watch.beganS !== undefined) this.#cancel(series, watch, started, known, atS);
      for (const watch of started) watch.hasLostHistory ||= isKilled && watch.incident !== undefined;
      if (isMaintained) for (const watch of series.watches.values()) watch.pause(atS);
    }
  }

  #forget(series: Series): void {
    series.held = undefined;
    series.handedOver = [];
    for (const watch of series.watches.values()) watch.forgetValue();
  }

  /** Rule 7. */
  #handOver(series: Series, { id, rule, run }: Watch): void {
    series.watches.delete(id);
    if (run === undefined || series.held === undefined) return;
    const side = sideOf(rule, series.held.value);
    if (series.handedOver.some((each) => each.side === side && each.run.sinceS <= run.sinceS)) return;
    const others = series.handedOver.filter((each) => each.side !== side);
    series.handedOver = [...others, { side, run, limit: limitOf(rule, side) }];
  }

  /** Rule 6. Returns the watch if the change has started its run. */
  #watch({ watches, held, handedOver }: Series, id: string, rule: RuleVersion, atS: number): Watch[] {
    const watch = watches.get(id) ?? new Watch(id, rule, this.world);
    const { isIdle } = watch;
    if (watch.rule.version === rule.version && !isIdle) return [];
    watch.rule = rule;
    watches.set(id, watch);
    if (held === undefined) return [];
    const inherited = handedOver.find(({ side }) => side === sideOf(rule, held.value));
    if (isIdle && inherited === undefined && atS - held.timeS > DAY_S) return [];
    watch.compare(held.value, atS, true);
    if (!isIdle || watch.run === undefined) return [];
    watch.run = join(rule, inherited?.run, watch.run);
    return [watch];
  }

  /**
   * Rule 8: the alert of a watch that takes over begins before the old one ends, whatever its duration.
   *
   * @param known the rules that watched the series before the change
   */
  #cancel(series: Series, ended: Watch, started: readonly Watch[], known: ReadonlySet<string>, atS: number): void {
    const value = series.held?.value;
    if (value === undefined) return ended.cancel(atS, 'unwatched');
    const side = sideOf(ended.rule, value);
    const [next] = started
      .filter(({ rule }) => sideOf(rule, value) === side)
      .sort((a, b) => a.rule.durationS - b.rule.durationS || a.id.localeCompare(b.id));
    if (next !== undefined && next.incident === undefined) next.begin(atS, ended);
    if (next?.beganS !== undefined) return ended.cancel(atS, 'replaced', `replaced by ${next.id}`);
    // A single limit that applied before, such as one for fire, is not where the series has moved.
    const isWider = ({ id, rule }: Watch): boolean =>
      !isBeyond(rule, value) && (rule.when === 'range' || (!known.has(id) && rule.when === side));
    ended.cancel(
      atS,
      next === undefined && [...series.watches.values()].some(isWider) ? 'limits_changed' : 'unwatched',
    );
  }
}
