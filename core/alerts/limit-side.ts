/** The sides of a limit: which one a value is on, whether it is past the limit, and which of two values is worse. */

export type Side = 'above' | 'below';

/** `beyond` compares a value's size, so it has a limit on each side of zero. */
export type Condition = Side | 'beyond';

export interface SidedLimits {
  readonly when: Condition;
  readonly limit: number;
  /** The lower end of a range. */
  readonly or_below?: { readonly limit: number; readonly clear_limit: number } | undefined;
}

/** Grows as a value gets worse. */
export function excess(condition: Condition, value: number): number {
  if (condition === 'beyond') return Math.abs(value);
  return condition === 'below' ? -value : value;
}

/** A value at the limit is not beyond it, and neither is NaN. */
export function isBeyond(condition: Condition, value: number, limit: number): boolean {
  return excess(condition, value) > (condition === 'below' ? -limit : limit);
}

/** The side that a value, in the unit of the limits, is beyond or nearest to, and the limit on that side. */
export function sideOf({ when, limit, or_below: lower }: SidedLimits, value: number): { side: Side; limit: number } {
  if (when === 'below') return { side: 'below', limit };
  if (when === 'beyond' && value < 0) return { side: 'below', limit: -limit };
  const isLower = when === 'above' && lower !== undefined && value < lower.clear_limit;
  return isLower ? { side: 'below', limit: lower.limit } : { side: 'above', limit };
}
