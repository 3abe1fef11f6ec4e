const NUMBER = /^([-−]?\d+(?:[.,]\d+)?)\s*([a-z%°]*)$/iu;

interface Quantity {
  readonly name: string;
  /** Conversion factors by lower-case unit suffix. */
  readonly factors: ReadonlyMap<string, number>;
}

const SECONDS: Quantity = {
  name: 'seconds',
  factors: factorsOf({
    0.001: 'ms',
    1: 's sec second seconds',
    60: 'm min minute minutes',
    3600: 'h hour hours',
    86_400: 'd day days',
  }),
};
const METRES: Quantity = { name: 'metres', factors: factorsOf({ 1: 'm', 1000: 'km' }) };

/**
 * Suggests the number to use in place of a string, such as `3600` for "1h" in `lateness_s`.
 * @param field the field's name, whose suffix gives the unit
 */
export function suggestNumberForString(text: string, field: string): string | undefined {
  const quantity = /_m_s$/.test(field)
    ? undefined
    : field.endsWith('_s')
      ? SECONDS
      : field.endsWith('_m')
        ? METRES
        : undefined;
  const [, digits, unit = ''] = NUMBER.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  const factor = unit === '' || quantity === undefined ? 1 : quantity.factors.get(unit.toLowerCase());
  if (factor === undefined) return `it must be a number of ${quantity?.name ?? ''}`;
  const plain = digits.replace('−', '-').replace(',', '.');
  return `write ${factor === 1 ? plain : Number((Number(plain) * factor).toPrecision(12))}, a number without quotes`;
}

function factorsOf(names: Readonly<Record<number, string>>): ReadonlyMap<string, number> {
  return new Map(
    Object.entries(names).flatMap(([factor, units]) => units.split(' ').map((unit) => [unit, Number(factor)] as const)),
  );
}
