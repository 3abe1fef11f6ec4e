/** In a recorded value, these stand for any value of their kind. */
const PLACEHOLDERS: Readonly<Record<string, (value: unknown) => boolean>> = {
  '<text>': (value) => typeof value === 'string' && value !== '',
  '<time>': (value) => typeof value === 'string' && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value),
  '<number>': (value) => typeof value === 'number',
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

/** What a new recording needs: the fields of `current` that no earlier one has, with placeholders for prose and times. */
export function unrecordedJson(earlier: readonly unknown[], current: unknown): unknown {
  const known = earlier.filter((each) => each !== undefined);
  if (!isContainer(current)) return known.length > 0 ? undefined : toPlaceholder(current);
  const fields = Object.entries(current).map(([name, value]) => {
    const before = known.map((each) => (isContainer(each) ? each[name] : undefined));
    return [name, unrecordedJson(before, value)] as const;
  });
  if (known.length > 0 && fields.every(([, value]) => value === undefined)) return undefined;
  return Array.isArray(current) ? current.map((item) => unrecordedJson([], item)) : Object.fromEntries(fields);
}

function toPlaceholder(value: unknown): unknown {
  if (PLACEHOLDERS['<time>']?.(value) === true) return '<time>';
  return typeof value === 'string' && /\s/.test(value) ? '<text>' : value;
}

function isContainer(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
