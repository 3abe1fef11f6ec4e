import type { z } from 'zod';

const EXPECTED = new Map([
  ['class', 'is "fixed" or "mobile"'],
  ['status', 'is "Actual", "Exercise" or "Test"'],
  ['tags', 'is a list of names, such as ["roof"], of letters, digits and _ . -'],
  ['lat', 'is a number of degrees from -90 to 90'],
  ['lon', 'is a number of degrees from -180 to 180'],
  ['keys', 'is a list of at least one key, {"id": "1", "public_key": "..."}'],
]);
const SHOWN = new Set(EXPECTED.keys());

/** Formats one line per validation error, with the device, field, value and expected form. Keys are never printed. */
export function formatManifestErrors(issues: readonly z.core.$ZodIssue[], input: unknown): readonly string[] {
  return issues.map((issue) => {
    const [list, index, field] = issue.path;
    if (list !== 'devices' || typeof index !== 'number') {
      return '  it should look like {"devices": [{"id": "dev-1", "lat": 19.43, "lon": -99.13, "api_key": "tt_...", "keys": [...]}]}';
    }
    const device = valueAt(input, [list, index]);
    const id = valueAt(device, ['id']);
    return `  device ${index + 1}${typeof id === 'string' ? ` (${JSON.stringify(id)})` : ''}: ${describe(issue, field, device)}`;
  });
}

function describe(issue: z.core.$ZodIssue, field: PropertyKey | undefined, device: unknown): string {
  if (issue.code === 'unrecognized_keys') {
    const names = issue.keys.map((key) => JSON.stringify(key)).join(', ');
    return field === undefined
      ? `${names} is not a device field: the fields are id, class, name, site, owner, status, tags, lat, lon, api_key and keys`
      : `${names} is not a key field: the fields are id and public_key`;
  }
  if (field === undefined) return 'it is not an object';
  const name = String(field);
  const value = valueAt(device, [name]);
  const expected = EXPECTED.get(name) ?? 'is a string';
  if (value === undefined) return `"${name}" is missing: it ${expected}`;
  return `"${name}" ${expected}${SHOWN.has(name) && name !== 'keys' ? `, and not ${JSON.stringify(value)}` : ''}`;
}

function valueAt(input: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (value, name) => (typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined),
    input,
  );
}
