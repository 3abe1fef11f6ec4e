import { DAY_MS } from '../../../core/time/units.ts';

/** In a recorded value, these stand for any value of their kind. */
const PLACEHOLDERS: Readonly<Record<string, (value: unknown) => boolean>> = {
  '<text>': (value) => typeof value === 'string' && value !== '',
  '<number>': (value) => typeof value === 'number',
  '<time>': (value) => typeof value === 'string' && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value),
};

/** Lists what `current` has lost or changed of a recorded JSON value. New fields are allowed. */
export function compareJson(recorded: unknown, current: unknown, path: string): string[] {
  if (current === undefined) return [`${path}: removed`];
  if (isContainer(recorded) && isContainer(current) && Array.isArray(recorded) === Array.isArray(current)) {
    if (Array.isArray(recorded) && recorded.length !== current['length']) return [`${path}: length changed`];
    return Object.entries(recorded).flatMap(([name, value]) => compareJson(value, current[name], `${path}.${name}`));
  }
  const matches = typeof recorded === 'string' ? PLACEHOLDERS[recorded] : undefined;
  if (matches?.(current) ?? recorded === current) return [];
  return [`${path}: ${JSON.stringify(recorded)} became ${JSON.stringify(current)}`];
}

/**
 * A value as it is recorded: with placeholders for the times of this run, and for prose, whose wording may change. An
 * alert's headline is the user's own text, and stays.
 */
export function withPlaceholders(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withPlaceholders);
  if (isContainer(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, field]) => [name, name === 'headline' ? field : withPlaceholders(field)]),
    );
  if (typeof value !== 'string') return value;
  if (PLACEHOLDERS['<time>']?.(value) === true && Math.abs(Date.parse(value) - Date.now()) < DAY_MS) return '<time>';
  return /\s/.test(value) ? '<text>' : value;
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
