/** Random histories of one device with two metrics. Times are even seconds, so that the timers' second of grace never decides. */
import * as fc from 'fast-check';

type Input = number | undefined;

function either(first: boolean | undefined, second: boolean | undefined, decisive: boolean): number | undefined {
  if (first === decisive || second === decisive) return Number(decisive);
  return first === undefined || second === undefined ? undefined : Number(!decisive);
}

const above = (input: Input, limit: number) => (input === undefined ? undefined : input > limit);

/** Formulas over the fridge `a` and the freezer `b`, with their results. Undefined stands for unknown. */
export const FORMULAS = {
  'a - b + 4': (a: Input, b: Input) => (a === undefined || b === undefined ? undefined : a - b + 4),
  '48 / abs(a - b)': (a: Input, b: Input) =>
    a === undefined || b === undefined || a === b ? undefined : 48 / Math.abs(a - b),
  'a > 6 && b > 6': (a: Input, b: Input) => either(above(a, 6), above(b, 6), false),
  'a > 8 || b > 8': (a: Input, b: Input) => either(above(a, 8), above(b, 8), true),
};

export interface Limits {
  /** Makes the rule a formula over both metrics. */
  readonly formula?: keyof typeof FORMULAS;
  /** Of the formula's input `b`. */
  readonly maxAgeS?: number | undefined;
  readonly metric: string;
  readonly when: 'above' | 'below' | 'range';
  readonly limit: number;
  readonly clearLimit: number;
  readonly durationS: number;
  readonly clearAfterS: number;
  /** The rule applies only to devices with the tag `cold`. */
  readonly needsTag: boolean;
  /** Makes the rule a limit for all devices, for the device, or for the site of this name. */
  readonly target?: Target;
  readonly isExempt?: boolean;
}

export type Site = 'north' | 'south';
export type Target = 'all' | 'device' | Site;

export interface Sample {
  readonly metric: string;
  readonly timeS: number;
  readonly raw: number;
}

export interface RuleVersion extends Limits {
  readonly version: number;
  readonly enabled: boolean;
  readonly mutedUntilS?: number | undefined;
}

/** The whole registry at one time. */
export interface Registry {
  readonly rules: Readonly<Record<string, RuleVersion>>;
  readonly hasTag: boolean;
  readonly site?: Site | undefined;
  readonly calibrations: readonly { readonly metric: string; readonly fromS: number; readonly offset: number }[];
  readonly replacedS?: number | undefined;
  readonly enrolledS?: number | undefined;
  readonly maintenance?: { readonly fromS: number; readonly untilS: number } | undefined;
}

type Happening =
  | { readonly kind: 'messages'; readonly messages: readonly (readonly Sample[])[] }
  /** With `isKilled`, the worker dies before it has saved what the change did. */
  | { readonly kind: 'change'; readonly registry: Registry; readonly isKilled: boolean }
  | { readonly kind: 'ingest down' | 'ingest up' | 'checkpoint' | 'kill' | 'start' | 'wait' };

export type HistoryEvent = Happening & { readonly atS: number };

/** The lower end of every range. */
export const LOWER_LIMIT = 1;
const RULE_IDS = ['a', 'b', 'c'];
const LOW = -3;
/** Within every range, also when calibrated. */
const NORMAL = 3;
const OUTAGE_NOTICED_S = 6;
export const LATE_S = 60;
/** Whether late readings yield a live or a past alert is not the oracle's concern, so it waits until that is settled. */
const AFTER_LATE_UPLOAD_S = 76;
const SETTLE_S = 400;

const metric = fc.constantFrom('fridge', 'fridge', 'fridge', 'freezer');
const ruleId = fc.constantFrom(...RULE_IDS);

const limits = fc
  .record({
    metric,
    when: fc.constantFrom('above', 'above', 'range', 'range', 'below'),
    limit: fc.constantFrom(6, 8, 11),
    band: fc.constantFrom(0, 1),
    durationS: fc.constantFrom(0, 4, 20, 120),
    clearAfterS: fc.constantFrom(0, 0, 10),
    needsTag: fc.constantFrom(false, false, true),
  })
  .map(({ band, ...rule }): Limits => {
    if (rule.when === 'below') return { ...rule, limit: rule.limit - 5, clearLimit: rule.limit - 5 + band };
    return { ...rule, clearLimit: rule.limit - band, clearAfterS: rule.when === 'range' ? 0 : rule.clearAfterS };
  });

const formulaLimits = fc
  .tuple(
    limits,
    fc.constantFrom(...(Object.keys(FORMULAS) as (keyof typeof FORMULAS)[])),
    fc.constantFrom(undefined, 10, 120),
  )
  .map(([rule, formula, maxAgeS]): Limits => {
    const when = rule.when === 'range' ? 'above' : rule.when;
    return { ...rule, when, formula, maxAgeS, ...(formula.includes('>') && { limit: 0.5, clearLimit: 0.5 }) };
  });

const targetedLimits = fc
  .tuple(limits, fc.constantFrom<Target>('all', 'north', 'south', 'device', 'device'), fc.nat(4))
  .map(([rule, target, die]): Limits => ({
    ...rule,
    needsTag: false,
    target,
    isExempt: die === 4 && target !== 'all',
  }));

/** How often each command is drawn. */
const WEIGHTS = {
  measure: 10,
  'save rule': 4,
  'toggle rule': 2,
  'replace rules': 2,
  'toggle tag': 1,
  calibrate: 1,
  mute: 1,
  maintain: 1,
  'replace hardware': 1,
  'toggle ingest': 2,
  'lose worker': 3,
  checkpoint: 1,
  'measure both': 0,
  'save formula': 0,
  'set limit': 0,
  'toggle limit': 0,
  move: 0,
};
type CommandKind = keyof typeof WEIGHTS;
type Weights = Readonly<Record<CommandKind, number>>;

export const WITH_FORMULAS: Weights = {
  ...WEIGHTS,
  'save rule': 1,
  'replace rules': 0,
  'measure both': 8,
  'save formula': 3,
};
export const WITH_LIMITS: Weights = {
  ...WEIGHTS,
  'save rule': 1,
  'toggle rule': 0,
  'replace rules': 0,
  'toggle tag': 0,
  measure: 14,
  'set limit': 7,
  'toggle limit': 5,
  move: 5,
};
/** A backtest has one version of each rule, and does not know about outages. */
export const WITH_FIXED_FORMULA: Weights = {
  ...WITH_FORMULAS,
  'save rule': 0,
  'save formula': 0,
  'toggle rule': 0,
  'toggle tag': 0,
  'replace hardware': 0,
  mute: 0,
  maintain: 0,
  'toggle ingest': 0,
};

const isKilled = fc.constantFrom(false, false, true);
const forS = fc.constantFrom(10, 40, 300);
const rawValue = fc.constantFrom(NORMAL, 7, 8, 9, 14, LOW);
const ARGUMENTS: Record<CommandKind, fc.Arbitrary<Partial<Command>>> = {
  // More than one reading makes a steady sensor.
  measure: fc.record({ metric, raw: rawValue, count: fc.constantFrom(1, 1, 1, 4) }),
  'save rule': fc.record({ ruleId, limits, isKilled }),
  'toggle rule': fc.record({ ruleId, isKilled }),
  'replace rules': fc.record({ ruleId, limits, isKilled }),
  'toggle tag': fc.record({ isKilled }),
  calibrate: fc.record({ metric, offset: fc.constantFrom(-2, 2), isKilled }),
  mute: fc.record({ ruleId, forS, isKilled }),
  maintain: fc.record({ forS }),
  'replace hardware': fc.record({ isKilled }),
  'toggle ingest': fc.record({ retryS: fc.constantFrom(2, 20, 60), isBatched: fc.boolean() }),
  'lose worker': fc.record({ isGraceful: fc.boolean(), isReplaced: fc.boolean() }),
  checkpoint: fc.constant({}),
  'measure both': fc.record({
    raw: rawValue,
    otherRaw: rawValue,
    count: fc.constantFrom(1, 1, 4),
    arrival: fc.constantFrom('together', 'fridge first', 'freezer first'),
  }),
  'save formula': fc.record({ ruleId, limits: formulaLimits, isKilled }),
  'set limit': fc.record({ limits: targetedLimits, isKilled }),
  'toggle limit': fc.record({ count: fc.constantFrom(0, 0, 1, 2, 3), isKilled }),
  move: fc.record({ site: fc.constantFrom<Site | undefined>('north', 'south', undefined), isKilled }),
};

/** A command has only the fields that its kind uses. */
interface Command {
  readonly kind: CommandKind;
  readonly metric: string;
  readonly raw: number;
  readonly otherRaw: number;
  readonly arrival: 'together' | 'fridge first' | 'freezer first';
  readonly count: number;
  readonly ruleId: string;
  readonly site: Site | undefined;
  readonly limits: Limits;
  readonly isKilled: boolean;
  readonly offset: number;
  readonly retryS: number;
  readonly forS: number;
  readonly isBatched: boolean;
  readonly isGraceful: boolean;
  readonly isReplaced: boolean;
}

const commandOf = (kind: CommandKind) => ARGUMENTS[kind].map((fields) => ({ kind, ...fields }) as Command);

function commandsBy(weights: Weights): fc.Arbitrary<Command> {
  const kinds = (Object.keys(weights) as CommandKind[]).filter((kind) => weights[kind] > 0);
  return fc.oneof(...kinds.map((kind) => ({ weight: weights[kind], arbitrary: commandOf(kind) })));
}

const gapS = fc.constantFrom(2, 2, 2, 4, 4, 10, 10, 10, 30, 30, 90, 90, 200, 90_000);

class HistoryBuilder {
  readonly events: HistoryEvent[] = [];
  #atS = 0;
  #registry: Registry = { rules: {}, site: 'north', hasTag: true, calibrations: [] };
  #isWorkerUp = true;
  #downSinceS: number | undefined;
  #upSinceS = -Infinity;
  #queue: Sample[] = [];
  readonly #isLow = new Map<string, boolean | 'unknown'>();

  run(waitS: number, next: Command): void {
    // An outage is shorter than a day.
    this.#atS += this.#downSinceS === undefined ? waitS : Math.min(waitS, 200);
    const { rules, hasTag, calibrations, maintenance } = this.#registry;
    const saved = (id: string, rule: Limits, enabled: boolean, mutedUntilS = rules[id]?.mutedUntilS) => ({
      [id]: { ...rule, enabled, mutedUntilS, version: (rules[id]?.version ?? 0) + 1 },
    });
    const known = rules[next.ruleId];
    switch (next.kind) {
      case 'measure':
        return this.#measure(next.metric, next.raw, next.count);
      case 'measure both':
        return this.#measureBoth(next);
      case 'save rule':
      case 'save formula':
        return this.#change({ rules: { ...rules, ...saved(next.ruleId, next.limits, true) } }, next.isKilled);
      case 'set limit': {
        const id = `${next.limits.target}-${next.limits.metric}`;
        return this.#change({ rules: { ...rules, ...saved(id, next.limits, true) } }, next.isKilled);
      }
      case 'toggle limit': {
        const all = Object.entries(rules).filter(([, { target }]) => target !== undefined);
        const [id, rule] = all.at(-1 - (next.count % all.length)) ?? [];
        if (id === undefined || rule === undefined) return undefined;
        return this.#change({ rules: { ...rules, ...saved(id, rule, !rule.enabled) } }, next.isKilled);
      }
      case 'move':
        return this.#change({ site: next.site }, next.isKilled);
      case 'toggle rule':
        if (known === undefined) return undefined;
        return this.#change({ rules: { ...rules, ...saved(next.ruleId, known, !known.enabled) } }, next.isKilled);
      case 'replace rules': {
        const disabled = Object.entries(rules).flatMap(([id, rule]) => Object.entries(saved(id, rule, false)));
        const replaced = { ...Object.fromEntries(disabled), ...saved(next.ruleId, next.limits, true) };
        return this.#change({ rules: replaced }, next.isKilled);
      }
      case 'mute': {
        if (known === undefined || this.#mayHaveBacklog()) return undefined;
        const untilS = Math.max(known.mutedUntilS ?? 0, this.#atS + next.forS);
        return this.#change(
          { rules: { ...rules, ...saved(next.ruleId, known, known.enabled, untilS) } },
          next.isKilled,
        );
      }
      case 'maintain':
        if (this.#atS <= (maintenance?.untilS ?? -Infinity) || this.#mayHaveBacklog()) return undefined;
        return this.#change({ maintenance: { fromS: this.#atS, untilS: this.#atS + next.forS } }, false);
      case 'toggle tag':
        return this.#change({ hasTag: !hasTag }, next.isKilled);
      case 'calibrate': {
        const added = { metric: next.metric, offset: next.offset, fromS: this.#atS };
        return this.#change({ calibrations: [...calibrations, added] }, next.isKilled);
      }
      case 'replace hardware':
        for (const lost of this.#queue.splice(0)) this.#isLow.set(lost.metric, 'unknown');
        return this.#change({ replacedS: this.#atS, enrolledS: undefined }, next.isKilled);
      case 'toggle ingest':
        return this.#toggleIngest(next.retryS, next.isBatched);
      case 'lose worker':
        if (next.isGraceful && this.#isWorkerUp) this.#add({ kind: 'checkpoint' });
        if (this.#isWorkerUp) this.#add({ kind: 'kill' });
        this.#isWorkerUp = false;
        return next.isReplaced ? this.#startWorker() : undefined;
      case 'checkpoint':
        return this.#isWorkerUp ? this.#add({ kind: 'checkpoint' }) : this.#startWorker();
    }
  }

  finish(): readonly HistoryEvent[] {
    this.#atS += 2;
    if (this.#downSinceS !== undefined) this.#toggleIngest(2, true);
    // A formula's result waits a second for further inputs.
    if (Object.values(this.#registry.rules).some(({ formula }) => formula)) this.#atS += 2;
    this.#startWorker();
    this.#atS += SETTLE_S;
    this.#add({ kind: 'wait' });
    return this.events;
  }

  /** A mute or maintenance that begins then also delays the alerts of earlier times, which the oracle leaves out. */
  #mayHaveBacklog(): boolean {
    return this.#downSinceS !== undefined || this.#atS <= this.#upSinceS + AFTER_LATE_UPLOAD_S;
  }

  #add(event: Happening): void {
    this.events.push({ atS: this.#atS, ...event });
  }

  #startWorker(): void {
    if (!this.#isWorkerUp) this.#add({ kind: 'start' });
    this.#isWorkerUp = true;
  }

  /** A change takes effect when a worker sees it, so one is running. */
  #change(changes: Partial<Registry>, killed: boolean): void {
    this.#startWorker();
    this.#registry = { ...this.#registry, ...changes };
    this.#add({ kind: 'change', registry: this.#registry, isKilled: killed });
  }

  #measure(name: string, raw: number, count: number): void {
    const values = [...(this.#isJump(name, raw) ? [NORMAL] : []), ...Array.from({ length: count }, () => raw)];
    for (const value of values) this.#sendOrQueue([[{ metric: name, timeS: this.#atS, raw: value }]], count);
  }

  #measureBoth({ raw, otherRaw, count, arrival }: Command): void {
    const jumps = [this.#isJump('fridge', raw), this.#isJump('freezer', otherRaw)];
    const rows = Array.from({ length: count }, () => [raw, otherRaw] as const);
    for (const [first, second] of jumps.includes(true) ? [[NORMAL, NORMAL] as const, ...rows] : rows) {
      const fridge = { metric: 'fridge', timeS: this.#atS, raw: first };
      const freezer = { metric: 'freezer', timeS: this.#atS, raw: second };
      const messages = {
        together: [[fridge, freezer]],
        'fridge first': [[fridge], [freezer]],
        'freezer first': [[freezer], [fridge]],
      };
      this.#sendOrQueue(messages[arrival], count);
    }
  }

  /** A value passes through a range on its way from one end to the other. */
  #isJump(name: string, raw: number): boolean {
    const wasLow = this.#isLow.get(name) ?? false;
    this.#isLow.set(name, raw === LOW);
    return (raw === LOW) !== wasLow;
  }

  #sendOrQueue(messages: readonly (readonly Sample[])[], count: number): void {
    if (this.#downSinceS === undefined) this.#send(messages);
    else this.#queue.push(...messages.flat());
    this.#atS += count === 1 ? 2 : 10;
  }

  #send(messages: readonly (readonly Sample[])[]): void {
    const { replacedS, enrolledS } = this.#registry;
    if (replacedS !== undefined && enrolledS === undefined) this.#change({ enrolledS: this.#atS }, false);
    this.#add({ kind: 'messages', messages });
  }

  #toggleIngest(retryS: number, isBatched: boolean): void {
    if (this.#downSinceS === undefined) {
      this.#downSinceS = this.#atS;
      this.#add({ kind: 'ingest down' });
      this.#atS += OUTAGE_NOTICED_S;
      return;
    }
    this.#downSinceS = undefined;
    this.#upSinceS = this.#atS;
    this.#add({ kind: 'ingest up' });
    if (this.#queue.length === 0) return;
    this.#atS += retryS;
    this.#send(isBatched ? [[...this.#queue]] : this.#queue.map((sample) => [sample]));
    const isLate = this.#queue.splice(0).some(({ timeS }) => this.#atS - timeS > LATE_S);
    if (isLate) this.#atS += AFTER_LATE_UPLOAD_S;
  }
}

const WARM_FRIDGE = { kind: 'measure', metric: 'fridge', raw: 14, count: 4 } as Command;

/** A history that measures both metrics starts with a formula, and one with sites with some limits and an alert. */
function openingOf(weights: Weights): fc.Arbitrary<readonly Command[]> {
  if (weights['measure both'] > 0) return fc.tuple(commandOf('save formula'));
  if (weights.move === 0) return fc.constant([]);
  const limitFor = (target: Target) =>
    commandOf('set limit').map((each) => ({ ...each, limits: { ...each.limits, target, isExempt: false } }));
  return fc
    .shuffledSubarray<Target>(['all', 'north', 'south', 'device'], { minLength: 1 })
    .chain((targets) => fc.tuple(...targets.map(limitFor), fc.constant(WARM_FRIDGE)));
}

export function histories(maxCommands: number, weights: Weights = WEIGHTS): fc.Arbitrary<readonly HistoryEvent[]> {
  const later = fc.array(fc.tuple(gapS, commandsBy(weights)), { minLength: 3, maxLength: maxCommands, size: 'max' });
  return fc.tuple(openingOf(weights), later).map(([opening, steps]) => {
    const builder = new HistoryBuilder();
    for (const first of opening) builder.run(2, first);
    for (const [waitS, next] of steps) builder.run(waitS, next);
    return builder.finish();
  });
}
