/** The rules of "formula" in docs/formulas.md, written without the engine's code. Workers do not appear in them. */
import { FORMULAS, LATE_S, type HistoryEvent, type Registry, type RuleVersion, type Sample } from './histories.ts';
import { calibrated, DAY_S, isBeyond, isCalm, knownUntilS, type Held, type Outage } from './oracle.ts';

interface Watch {
  rule: RuleVersion;
  /** When the result was last compared. */
  fromS: number;
  runS?: number | undefined;
  calmS?: number | undefined;
  /** Set while the alert is active. */
  beganS?: number | undefined;
}

export class FormulaOracle {
  /** Every transition so far, as `<rule> <kind>@<second>`. */
  readonly told: string[] = [];
  readonly #watches = new Map<string, Watch>();
  readonly #held = new Map<string, Held>();
  readonly #outages: Outage[] = [];
  #registry: Registry = { rules: {}, hasTag: true, calibrations: [] };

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
    for (const [id, watch] of this.#watches) {
      const { rule, runS = Infinity, calmS = Infinity, beganS, fromS } = watch;
      const atS = Math.max(fromS, beganS === undefined ? runS + rule.durationS : calmS + rule.clearAfterS);
      if (atS > untilS || this.#resultAt(rule, atS) === undefined) continue;
      watch.beganS = beganS === undefined ? atS : undefined;
      this.told.push(beganS === undefined ? `${id} raised@${atS}` : `${id} cleared@${Math.max(beganS, atS)}`);
    }
  }

  #compare(watch: Watch, atS: number): void {
    const result = this.#resultAt(watch.rule, atS);
    watch.fromS = atS;
    watch.runS = result !== undefined && isBeyond(watch.rule, result) ? Math.min(watch.runS ?? atS, atS) : undefined;
    watch.calmS = result !== undefined && isCalm(watch.rule, result) ? Math.min(watch.calmS ?? atS, atS) : undefined;
  }

  /** The readings of one time count together, however they arrive. An upload is decided at its end. */
  #measure(samples: readonly Sample[], arrivedS: number): void {
    const times = [...new Set(samples.map(({ timeS }) => timeS))];
    let compared = new Map(this.#held);
    let isUpload = false;
    for (const timeS of times) {
      const row = samples.filter((sample) => sample.timeS === timeS);
      const isLate = arrivedS - timeS > LATE_S;
      isUpload ||= isLate;
      if (!isUpload) this.#decide(timeS - 1);
      for (const sample of row)
        this.#held.set(sample.metric, { timeS, arrivedS, value: calibrated(this.#registry, sample) });
      const isLast = timeS === times.at(-1);
      if (isUpload && row.length < 2 && !isLast) continue;
      for (const watch of this.#watches.values()) {
        if (this.#resultAt(watch.rule, timeS, compared) === undefined) endRuns(watch);
        this.#compare(watch, timeS);
      }
      compared = new Map(this.#held);
      if (isLate && !isLast) continue;
      isUpload = false;
      this.#decide(timeS);
    }
  }

  #change(registry: Registry, atS: number): void {
    if (registry.replacedS !== this.#registry.replacedS) {
      this.#held.clear();
      for (const watch of this.#watches.values()) endRuns(watch);
    }
    this.#registry = registry;
    for (const [id, rule] of Object.entries(registry.rules)) {
      const known = this.#watches.get(id);
      if (rule.formula === undefined || !rule.enabled || (rule.needsTag && !registry.hasTag)) {
        if (known?.beganS !== undefined) this.told.push(`${id} cancelled@${atS}`);
        this.#watches.delete(id);
        continue;
      }
      const isIdle = known?.runS === undefined && known?.beganS === undefined;
      if (known?.rule.version === rule.version && !isIdle) continue;
      const watch = { ...known, rule, fromS: atS };
      this.#watches.set(id, watch);
      if (!isIdle || atS - (this.#newest()?.timeS ?? atS) <= DAY_S) this.#compare(watch, atS);
    }
  }
}

function endRuns(watch: Watch): void {
  watch.runS = undefined;
  watch.calmS = undefined;
}
