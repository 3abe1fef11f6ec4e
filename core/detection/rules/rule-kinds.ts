/**
 * The rule kinds, and what code that treats several of them alike needs to know. Use a trait instead of a list of
 * kinds. Where each kind needs its own code, use a `Record<RuleKind, …>` or a `switch`, which the compiler checks.
 */
import type { ConsumptionRule, Rule } from './rule.ts';

export type RuleKind = Rule['kind'];

interface RuleKindTraits {
  /** It compares a number with `limit` and `clear_limit`, and has `levels` with limits of their own. */
  readonly hasLimit: boolean;
  /** It may have `or_below`. */
  readonly hasRange: boolean;
  /** The number that it compares is computed from readings, and is the `measure` of its evidence. */
  readonly computesMeasure: boolean;
  /** Its last measure holds until the next reading, so timers can raise and clear its alert. */
  readonly holdsMeasure: boolean;
  /** It can alert on what a device reports, not only on its silence. */
  readonly readsValues: boolean;
  /** Its alerts depend on when readings arrive, not only on their times. */
  readonly dependsOnArrival: boolean;
  /** Its alerts have the registered position of their device. */
  readonly isLocatedAtDevice: boolean;
}

const TRAITS = {
  threshold: {
    hasLimit: true,
    hasRange: true,
    computesMeasure: false,
    holdsMeasure: true,
    readsValues: true,
    dependsOnArrival: false,
    isLocatedAtDevice: true,
  },
  rate: {
    hasLimit: true,
    hasRange: false,
    computesMeasure: true,
    holdsMeasure: false,
    readsValues: true,
    dependsOnArrival: false,
    isLocatedAtDevice: true,
  },
  deviation: {
    hasLimit: true,
    hasRange: false,
    computesMeasure: true,
    holdsMeasure: false,
    readsValues: true,
    dependsOnArrival: false,
    isLocatedAtDevice: true,
  },
  absence: {
    hasLimit: false,
    hasRange: false,
    computesMeasure: false,
    holdsMeasure: false,
    readsValues: false,
    dependsOnArrival: true,
    isLocatedAtDevice: true,
  },
  geofence: {
    hasLimit: false,
    hasRange: false,
    computesMeasure: false,
    holdsMeasure: true,
    readsValues: true,
    dependsOnArrival: false,
    isLocatedAtDevice: false,
  },
  formula: {
    hasLimit: true,
    hasRange: true,
    computesMeasure: true,
    holdsMeasure: true,
    readsValues: true,
    dependsOnArrival: false,
    isLocatedAtDevice: true,
  },
  quorum: {
    hasLimit: false,
    hasRange: false,
    computesMeasure: false,
    holdsMeasure: false,
    readsValues: true,
    dependsOnArrival: true,
    isLocatedAtDevice: false,
  },
} as const satisfies Record<RuleKind, RuleKindTraits>;

type Trait = keyof RuleKindTraits;

export type KindWith<Name extends Trait> = {
  [Kind in RuleKind]: (typeof TRAITS)[Kind][Name] extends true ? Kind : never;
}[RuleKind];

export type RuleWith<Name extends Trait> = Extract<Rule, { readonly kind: KindWith<Name> }>;

/** False for the kinds of later releases, which stored rules and alerts may have. */
export const isRuleKind = (kind: string): kind is RuleKind => Object.hasOwn(TRAITS, kind);

export const RULE_KINDS: readonly RuleKind[] = Object.keys(TRAITS).filter(isRuleKind);

/** False for an unknown kind. */
export function kindHas<Name extends Trait>(kind: string, trait: Name): kind is KindWith<Name> {
  return isRuleKind(kind) && TRAITS[kind][trait];
}

/** Tests a rule, or a rule's state. */
export function hasTrait<Subject extends { readonly kind: RuleKind }, Name extends Trait>(
  subject: Subject,
  trait: Name,
): subject is Extract<Subject, { readonly kind: KindWith<Name> }> {
  return TRAITS[subject.kind][trait];
}

/** Like `hasTrait`, which is too slow to call several times for each reading. */
export const holdsMeasure = (rule: Rule): rule is RuleWith<'holdsMeasure'> => TRAITS[rule.kind].holdsMeasure;

export const isConsumptionRule = <R extends Rule>(rule: R): rule is R & ConsumptionRule =>
  rule.kind === 'rate' && rule.per !== undefined;

type HeldValueKind = Exclude<KindWith<'holdsMeasure'>, KindWith<'computesMeasure'>>;

/** Whether each measure of a rule, or of its state, belongs to one held value, so that another rule can continue it. */
export function comparesHeldValues<Subject extends { readonly kind: RuleKind }>(
  subject: Subject | undefined,
): subject is Extract<Subject, { readonly kind: HeldValueKind }> {
  return subject !== undefined && TRAITS[subject.kind].holdsMeasure && !TRAITS[subject.kind].computesMeasure;
}
