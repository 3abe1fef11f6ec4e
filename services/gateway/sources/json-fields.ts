/** Reads untrusted JSON: own properties only, and to a bounded depth. */
import { UnreadValue } from './unread-value.ts';

export type JsonObject = Readonly<Record<string, unknown>>;
export type FieldPath = readonly (string | number)[];

const MAX_DEPTH = 6;
const MAX_LEAVES = 512;
const TOO_DEEP = new UnreadValue('limit', `Fields that are nested more than ${MAX_DEPTH} levels deep are not read.`);
/** Stands for all fields beyond the limit. */
const EXCESS_FIELD = '…';
/** Unix seconds stay below this until the year 5138, and milliseconds have been above it since 1973. */
const MAX_UNIX_S = 1e11;
/** A string, which is kept, or a non-finite number as C and Python print it. */
const STRING_OR_NON_FINITE = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?\b(?:nan|inf|infinity)\b/gis;
const ZONED_TIME =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?:(:\d\d)(?:[.,](\d{1,12}))?)? ?(?:Z|UTC|([+-]\d\d)(?::?(\d\d))?)$/i;

/** Returns undefined for invalid JSON. A bare `nan` or `inf` becomes null, so that it does not cost the other fields. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    try {
      return JSON.parse(text.replace(STRING_OR_NON_FINITE, (token) => (token.startsWith('"') ? token : 'null')));
    } catch {
      return undefined;
    }
  }
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** A negative index counts from the end of an array. */
export function fieldAt(root: unknown, ...path: FieldPath): unknown {
  let value = root;
  for (const step of path) {
    if (Array.isArray(value) && typeof step === 'number') value = value.at(step);
    else if (isObject(value) && typeof step === 'string' && Object.hasOwn(value, step)) value = value[step];
    else return undefined;
  }
  return value;
}

/** A non-blank string or a number, as text. */
export function textAt(root: unknown, ...path: FieldPath): string | undefined {
  const value = fieldAt(root, ...path);
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' && value.trim() !== '' ? value : undefined;
}

/** The scalar values below `root`, in document order. An `UnreadValue` stands for what is too deep, or too much. */
export function leavesOf(
  root: unknown,
  maxLeaves = MAX_LEAVES,
): readonly { readonly path: FieldPath; readonly value: unknown }[] {
  const leaves: { path: FieldPath; value: unknown }[] = [];
  let excess = 0;
  const count = (value: unknown, depth: number): void => {
    if (typeof value !== 'object' || value === null || depth === MAX_DEPTH) excess += 1;
    else for (const child of Object.values(value)) count(child, depth + 1);
  };
  const visit = (value: unknown, path: FieldPath): void => {
    if (typeof value !== 'object' || value === null) leaves.push({ path, value });
    else if (path.length === MAX_DEPTH) leaves.push({ path, value: TOO_DEEP });
    else {
      for (const [step, child] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
        if (leaves.length < maxLeaves) visit(child, [...path, step]);
        else count(child, path.length + 1);
      }
    }
  };
  visit(root, []);
  if (excess === 0) return leaves;
  const reason = `The message has ${maxLeaves + excess} fields. Only the first ${maxLeaves} are read.`;
  return [...leaves, { path: [EXCESS_FIELD], value: new UnreadValue('limit', reason) }];
}

/** The leaves of `root` under their names. */
export function namedLeavesOf(root: unknown): { readonly field: string; readonly value: unknown }[] {
  return leavesOf(root).map(({ path, value }) => ({ field: formatFieldPath(path), value }));
}

/** Formats a path as `a.b[0]`. */
export function formatFieldPath(path: FieldPath): string {
  const [first] = path;
  if (path.length === 1 && typeof first === 'string') return first;
  const steps = path.map((step, index) => {
    if (typeof step === 'number') return `[${step}]`;
    return index === 0 ? step : `.${step}`;
  });
  return steps.join('');
}

/** Looks up `a.b[0]`. A field whose own name is the whole text, such as `pm2.5`, takes precedence. */
export function fieldByName(root: unknown, name: string): unknown {
  if (isObject(root) && Object.hasOwn(root, name)) return root[name];
  const steps = [...name.matchAll(/\[(\d+)\]|[^.[\]]+/g)].map(([step, index]) =>
    index === undefined ? step : Number(index),
  );
  const value = fieldAt(root, ...steps);
  if (value !== undefined || steps.length < 3) return value;
  // A nested name may contain dots too.
  return leavesOf(root).find(({ path }) => formatFieldPath(path) === name)?.value;
}

/** Unix seconds from ISO 8601 with a zone, or from Unix time in s, ms, µs or ns. A local time gives undefined. */
export function parseTime(value: unknown): number | undefined {
  const number = typeof value === 'string' && /^\d{9,19}(\.\d+)?$/.test(value) ? Number(value) : value;
  if (typeof number === 'number') return Number.isFinite(number) ? toUnixSeconds(number) : undefined;
  const match = typeof value === 'string' ? ZONED_TIME.exec(value) : null;
  if (match === null) return undefined;
  const [, date, time, seconds = ':00', fraction = '0', zoneHours = '+00', zoneMinutes = '00'] = match;
  const wholeMs = Date.parse(`${date}T${time}${seconds}${zoneHours}:${zoneMinutes}`);
  return Number.isNaN(wholeMs) ? undefined : wholeMs / 1000 + Number(`0.${fraction}`);
}

function toUnixSeconds(time: number): number {
  const perSecond = [1, 1e3, 1e6].find((each) => time / each <= MAX_UNIX_S) ?? 1e9;
  return time / perSecond;
}
