/** The rules of "formula" in docs/formulas.md, written without the engine's code. Workers do not appear in them. */
import { FORMULAS, LATE_S, type HistoryEvent, type Registry, type RuleVersion, type Sample } from './histories.ts';
import { DAY_S, knownUntilS, newWorld, offsetAt, type Held, type Outage } from './oracle.ts';
import { Watch } from './watch.ts';

export class FormulaOracle {
  readonly world = newWorld();
  readonly #watches = new Map<string, Watch>();
  readonly #held = new Map<string, Held>();
  /** Each watch's last known result, with which a delayed alert is sent. */
  readonly #lastKnown = new Map<Watch, { result: number; timeS: number; held: Map<string, Held> }>();
  readonly #outages: Outage[] = [];

  /** Lets time pass up to, but not including, this second. */
  advanceTo(nowS: number): void {
    this.#decide(knownUntilS(this.#outages, this.#newest(), nowS));
  }

  apply(event: HistoryEvent): void {
    const { atS } = event;
    if (event.kind === 'messages') this.#measure(event.messages.flat(), atS);
    if (event.kind === 'change') this.#change(event.registry, atS);
    if (event.kind === 'ingest down') this.#outages.push({ fromS: atS, toS: Infinity });
    if (event.kind === 'ingest up') this.#outages.at(-1)!.toS = atS;
  }

  #newest(): Held | undefined {
    return [...this.#held.values()].sort((a, b) => b.timeS - a.timeS)[0];
  }

  #resultAt({ formula, maxAgeS = Infinity }: RuleVersion, atS: number, held = this.#held): number | undefined {
    const freezer = held.get('freezer');
    const hasExpired = freezer !== undefined && atS - freezer.timeS > maxAgeS;
    return FORMULAS[formula!](held.get('fridge')?.value, hasExpired ? undefined : freezer?.value);
  }

  #decide(untilS: number): void {
    for (const watch of this.#watches.values())
      watch.decide(untilS, (atS) => this.#resultAt(watch.rule, atS) !== undefined);
  }

  #compare(watch: Watch, atS: number, isEdit: boolean): void {
    const result = this.#resultAt(watch.rule, atS);
    const last = this.#lastKnown.get(watch);
    // An edit can make the last known result untrue.
    if (result === undefined && last && this.#resultAt(watch.rule, last.timeS, last.held) !== last.result)
      watch.forgetValue();
    watch.compare(result, atS, isEdit);
    if (result !== undefined)
      this.#lastKnown.set(watch, { result, timeS: this.#newest()!.timeS, held: new Map(this.#held) });
  }

  /** The readings of one time count together, however and whenever they arrive. */
  #measure(samples: readonly Sample[], arrivedS: number): void {
    this.world.isUploading = samples.some(({ timeS }) => arrivedS - timeS > LATE_S);
    for (const timeS of new Set(samples.map((sample) => sample.timeS))) {
      this.#decide(timeS - 1);
      for (const watch of this.#watches.values()) if (this.#resultAt(watch.rule, timeS) === undefined) watch.endRuns();
      for (const { metric, raw } of samples.filter((sample) => sample.timeS === timeS))
        this.#held.set(metric, { timeS, arrivedS, value: raw + offsetAt(this.world.registry, metric, timeS) });
      for (const watch of this.#watches.values()) this.#compare(watch, timeS, false);
      this.#decide(timeS);
    }
    this.world.isUploading = false;
  }

  #change(registry: Registry, atS: number): void {
    if (registry.replacedS !== this.world.registry.replacedS) {
      this.#held.clear();
      for (const watch of this.#watches.values()) watch.forgetValue();
    }
    const isMaintained = registry.maintenance !== this.world.registry.maintenance;
    this.world.registry = registry;
    for (const [id, rule] of Object.entries(registry.rules)) {
      const watch = this.#watches.get(id) ?? new Watch(id, rule, this.world);
      if (rule.formula === undefined || !rule.enabled || (rule.needsTag && !registry.hasTag)) {
        watch.cancel(atS, 'unwatched');
        this.#watches.delete(id);
        continue;
      }
      if (isMaintained) watch.pause(atS);
      const { isIdle, rule: before } = watch;
      if (before.version === rule.version && !isIdle) continue;
      watch.rule = rule;
      this.#watches.set(id, watch);
      if (!isIdle || atS - (this.#newest()?.timeS ?? atS) <= DAY_S) this.#compare(watch, atS, true);
    }
  }
}
