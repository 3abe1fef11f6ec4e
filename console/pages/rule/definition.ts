/** A rule definition as documented in docs/rules.md. This module must not use the DOM. */
export type RuleDraft = Readonly<Record<string, unknown>>;

/** A slash-separated path into a rule definition, such as `levels/0/limit`. */
export type FieldPath = string;

export function getAtPath(definition: unknown, path: FieldPath): unknown {
  return path.split('/').reduce<unknown>((value, name) => {
    return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
  }, definition);
}

/**
 * Returns a copy of the definition with one field set.
 * @param value undefined removes the field
 */
export function withValueAtPath(definition: RuleDraft, path: FieldPath, value: unknown): RuleDraft {
  const [name = '', ...rest] = path.split('/');
  const inner = definition[name];
  const next = rest.length === 0 ? value : withValueAtPath(isRecord(inner) ? inner : {}, rest.join('/'), value);
  const { [name]: _before, ...others } = definition;
  // Preserve the key order, so that the JSON editor's text does not jump.
  if (next !== undefined && name in definition) return { ...definition, [name]: next };
  return next === undefined ? others : { ...definition, [name]: next };
}

export interface FieldDifference {
  readonly path: FieldPath;
  readonly before: unknown;
  readonly after: unknown;
}

/** The fields that differ between two definitions; arrays are compared as a whole. */
export function diffFields(before: RuleDraft, after: RuleDraft, prefix = ''): readonly FieldDifference[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  return names.flatMap((name) => {
    const [was, is] = [before[name], after[name]];
    if (isJsonEqual(was, is)) return [];
    const path = `${prefix}${name}`;
    return isRecord(was) && isRecord(is) ? diffFields(was, is, `${path}/`) : [{ path, before: was, after: is }];
  });
}

/** Three-way merge: applies the user's edits on top of a version that another user has saved. */
export function mergeRuleDrafts(base: RuleDraft, mine: RuleDraft, theirs: RuleDraft): RuleDraft {
  return diffFields(base, mine).reduce((merged, { path, after }) => withValueAtPath(merged, path, after), theirs);
}

export const isJsonEqual = (a: unknown, b: unknown): boolean => JSON.stringify(sorted(a)) === JSON.stringify(sorted(b));

export function isRecord(value: unknown): value is RuleDraft {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Sorts keys recursively, so that key order does not affect comparison. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((name) => [name, sorted(value[name])]),
  );
}
