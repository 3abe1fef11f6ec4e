/** The rules of "Time" in docs/rules.md, written without the engine's code. Workers do not appear in them. */
import { LOWER_LIMIT, type HistoryEvent, type Registry, type RuleVersion, type Sample } from './histories.ts';

const BACKLOG_WAIT_S = 75;
export const DAY_S = 86_400;
/** A reading that arrives within this time shows that its device has no backlog. */
const PROMPT_S = 2;

type Side = 'high' | 'low';

interface Watch {
  readonly id: string;
  rule: RuleVersion;
  /** When the held value was compared: at its own time, or after a later change. */
  fromS: number;
  runS?: number | undefined;
  calmS?: number | undefined;
  /** Set while the alert is active. */
  beganS?: number | undefined;
}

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
  held?: Held | undefined;
  handedOver: { readonly side: Side; readonly runS: number; readonly limit: number }[];
  readonly watches: Map<string, Watch>;
}

function sideOf({ when }: RuleVersion, value: number): Side {
  return when === 'below' || (when === 'range' && value < LOWER_LIMIT) ? 'low' : 'high';
}

function limitOf(rule: RuleVersion, side: Side): number {
  return rule.when === 'range' && side === 'low' ? LOWER_LIMIT : rule.limit;
}

const exceeds = (side: Side, limit: number, value: number): boolean =>
  side === 'high' ? value > limit : value < limit;

export function isBeyond(rule: RuleVersion, value: number): boolean {
  const side = sideOf(rule, value);
  return exceeds(side, limitOf(rule, side), value);
}

export const isCalm = (rule: RuleVersion, value: number): boolean =>
  !isBeyond(rule, value) && !exceeds(rule.when === 'below' ? 'low' : 'high', rule.clearLimit, value);

/** Rule 2. */
export function knownUntilS(outages: readonly Outage[], held: Held | undefined, nowS: number): number {
  const promptS = held !== undefined && held.arrivedS - held.timeS <= PROMPT_S ? held.arrivedS : -Infinity;
  const outage = outages.find(({ toS }) => nowS - 1 < toS + BACKLOG_WAIT_S && promptS < toS);
  return outage === undefined ? nowS - 1 : Math.max(outage.fromS - 1, held?.timeS ?? -Infinity);
}

export function calibrated({ calibrations }: Registry, { metric, timeS, raw }: Sample): number {
  return raw + (calibrations.findLast((each) => each.metric === metric && each.fromS <= timeS)?.offset ?? 0);
}

/** Covers the threshold rules of a history. */
export class Oracle {
  /** Every transition so far, as `<rule> <kind>@<second>`. */
  readonly told: string[] = [];
  readonly #series = new Map<string, Series>();
  readonly #outages: Outage[] = [];
  #registry: Registry = { rules: {}, hasTag: true, calibrations: [] };

  /** Lets time pass up to, but not including, this second. */
  advanceTo(nowS: number): void {
    for (const series of this.#series.values()) this.#decide(series, knownUntilS(this.#outages, series.held, nowS));
  }

  apply(event: HistoryEvent): void {
    const { atS } = event;
    if (event.kind === 'messages') for (const sample of event.messages.flat()) this.#measure(sample, atS);
    if (event.kind === 'change') this.#change(event.registry, atS);
    if (event.kind === 'ingest down') this.#outages.push({ fromS: atS, toS: Infinity });
    if (event.kind === 'ingest up') this.#outages.at(-1)!.toS = atS;
  }

  #seriesOf(metric: string): Series {
    const series = this.#series.get(metric) ?? { handedOver: [], watches: new Map() };
    this.#series.set(metric, series);
    return series;
  }

  /** Rules 4 and 5. */
  #decide({ watches }: Series, untilS: number): void {
    for (const watch of watches.values()) {
      const { rule, runS = Infinity, calmS = Infinity, beganS, fromS } = watch;
      const atS = Math.max(fromS, beganS === undefined ? runS + rule.durationS : calmS + rule.clearAfterS);
      if (atS > untilS) continue;
      if (beganS === undefined) this.#raise(watch, atS);
      else this.#end(watch, 'cleared', Math.max(beganS, atS));
    }
  }

  #raise(watch: Watch, atS: number): void {
    watch.beganS = atS;
    this.told.push(`${watch.id} raised@${atS}`);
  }

  #end(watch: Watch, kind: string, atS: number): void {
    watch.beganS = undefined;
    this.told.push(`${watch.id} ${kind}@${atS}`);
  }

  /** Rule 3. */
  #compare(watch: Watch, value: number, atS: number): void {
    watch.runS = isBeyond(watch.rule, value) ? Math.min(watch.runS ?? atS, atS) : undefined;
    watch.calmS = isCalm(watch.rule, value) ? Math.min(watch.calmS ?? atS, atS) : undefined;
  }

  /** Rule 1. */
  #measure(sample: Sample, arrivedS: number): void {
    const { metric, timeS } = sample;
    const series = this.#seriesOf(metric);
    const value = calibrated(this.#registry, sample);
    this.#decide(series, timeS - 1);
    series.held = { timeS, arrivedS, value };
    series.handedOver = series.handedOver.filter(({ side, limit }) => exceeds(side, limit, value));
    for (const watch of series.watches.values()) {
      watch.fromS = timeS;
      this.#compare(watch, value, timeS);
    }
    this.#decide(series, timeS);
  }

  #change(registry: Registry, atS: number): void {
    const isReplaced = registry.replacedS !== this.#registry.replacedS;
    this.#registry = registry;
    for (const { metric } of Object.values(registry.rules)) this.#seriesOf(metric);
    for (const [metric, series] of this.#series) {
      if (isReplaced) this.#forget(series);
      const watching = Object.entries(registry.rules).filter(
        ([, rule]) => rule.enabled && !rule.formula && rule.metric === metric && (registry.hasTag || !rule.needsTag),
      );
      const ended = [...series.watches.values()].filter(({ id }) => !watching.some(([other]) => other === id));
      for (const watch of ended) this.#handOver(series, watch);
      const started = watching.flatMap(([id, rule]) => this.#watch(series, id, rule, atS));
      for (const watch of ended) if (watch.beganS !== undefined) this.#cancel(series, watch, started, atS);
    }
  }

  #forget(series: Series): void {
    series.held = undefined;
    series.handedOver = [];
    for (const watch of series.watches.values()) Object.assign(watch, { runS: undefined, calmS: undefined });
  }

  /** Rule 7. */
  #handOver(series: Series, { id, rule, runS }: Watch): void {
    series.watches.delete(id);
    if (runS === undefined || series.held === undefined) return;
    const side = sideOf(rule, series.held.value);
    if (series.handedOver.some((run) => run.side === side && run.runS <= runS)) return;
    const others = series.handedOver.filter((run) => run.side !== side);
    series.handedOver = [...others, { side, runS, limit: limitOf(rule, side) }];
  }

  /** Rule 6. Returns the watch if the change has started its run. */
  #watch({ watches, held, handedOver }: Series, id: string, rule: RuleVersion, atS: number): Watch[] {
    const known = watches.get(id);
    const isIdle = known?.runS === undefined && known?.beganS === undefined;
    if (known?.rule.version === rule.version && !isIdle) return [];
    const watch = Object.assign(known ?? { id }, { rule, fromS: atS }) as Watch;
    watches.set(id, watch);
    if (held === undefined) return [];
    const inherited = handedOver.find(({ side }) => side === sideOf(rule, held.value));
    if (isIdle && inherited === undefined && atS - held.timeS > DAY_S) return [];
    if (isIdle) watch.runS = inherited?.runS;
    this.#compare(watch, held.value, atS);
    return isIdle && watch.runS !== undefined ? [watch] : [];
  }

  /** Rule 8: the alert of a watch that takes over begins before the old one ends, whatever its duration. */
  #cancel({ held }: Series, ended: Watch, started: readonly Watch[], atS: number): void {
    const [next] = started
      .filter(({ rule }) => held !== undefined && sideOf(rule, held.value) === sideOf(ended.rule, held.value))
      .sort((a, b) => a.rule.durationS - b.rule.durationS || a.id.localeCompare(b.id));
    if (next !== undefined && next.beganS === undefined) this.#raise(next, atS);
    this.#end(ended, next === undefined ? 'cancelled' : `replaced by ${next.id}`, atS);
  }
}
