/** The subset of Home Assistant's value templates that only selects a value. Templates are parsed, never executed. */
import { fieldAt, type FieldPath } from './json-fields.ts';
import { parseScalar } from './scalar.ts';
import type { TextMessage } from './source.ts';

/** A number is `round` with that many decimals. */
type Filter = 'float' | 'int' | number;

export interface ValueTemplate {
  /** Path below `value_json`; undefined selects the payload as text. */
  readonly path: FieldPath | undefined;
  readonly filters: readonly Filter[];
}

export const MAX_TEMPLATE_LENGTH = 256;
const EXPRESSION = /^\{\{-?\s*(value_json|value)\b(.*?)-?\}\}$/s;
const STEP = /^\s*(?:\.([A-Za-z_]\w*)|\.(\d+)|\[\s*(?:"([^"\\]*)"|'([^'\\]*)'|(-?\d+))\s*\])/;
const FILTER = /^\s*\|\s*(float|int|round|is_defined|default|d)\b(?:\s*\(((?:"[^"]*"|'[^']*'|[^()"'{}])*)\))?/;
/** At most a precision and a fallback; a rounding method or a base would change the value. */
const ROUND_ARGUMENTS = /^(?:(?:precision=)?(\d{1,2}))?(?:(?:^|,)default=[^,]*)?$/;

/** Returns undefined for a template outside the subset. */
export function parseValueTemplate(template: string | undefined): ValueTemplate | undefined {
  if (template === undefined) return { path: undefined, filters: [] };
  const expression = template.length > MAX_TEMPLATE_LENGTH ? null : EXPRESSION.exec(template.trim());
  if (expression === null) return undefined;
  let rest = expression[2] ?? '';
  const take = (pattern: RegExp): RegExpExecArray | null => {
    const match = pattern.exec(rest);
    rest = rest.slice(match?.[0].length ?? 0);
    return match;
  };
  const path: (string | number)[] | undefined = expression[1] === 'value_json' ? [] : undefined;
  if (path !== undefined) {
    for (let step = take(STEP); step !== null; step = take(STEP))
      path.push(step[1] ?? step[3] ?? step[4] ?? Number(step[2] ?? step[5]));
  }
  const filters: Filter[] = [];
  for (let filter = take(FILTER); filter !== null; filter = take(FILTER)) {
    const [name, args] = [filter[1], (filter[2] ?? '').replace(/\s/g, '')];
    if (name === 'float' || name === 'int') {
      if (/,|base=/.test(args)) return undefined;
      filters.push(name);
    } else if (name === 'round') {
      const precision = ROUND_ARGUMENTS.exec(args);
      if (precision === null) return undefined;
      filters.push(Math.min(20, Number(precision[1] ?? 0)));
    }
  }
  return rest.trim() === '' ? { path, filters } : undefined;
}

/** Returns undefined if the payload lacks the field. Fallback values are ignored: they are no measurements. */
export function selectValue({ path, filters }: ValueTemplate, message: TextMessage): unknown {
  const value = path === undefined ? message.text : fieldAt(message.json(), ...path);
  if (filters.length === 0) return value;
  const scalar = typeof value === 'boolean' ? Number(value) : parseScalar(value);
  return typeof scalar === 'number' ? filters.reduce(applyFilter, scalar) : value;
}

/** Whether a selected value, printed as Python prints it, equals an announced payload. */
export function matchesPayload({ filters }: ValueTemplate, value: unknown, payload: string): boolean {
  if (typeof value !== 'number' || !Number.isInteger(value)) return toPythonText(value)?.trim() === payload;
  const last = filters.at(-1);
  // Without a filter, JSON.parse has lost the difference between 1 and 1.0.
  const isInteger = last === 'int' || last === 0;
  return (payload === `${value}` && (isInteger || last === undefined)) || (payload === `${value}.0` && !isInteger);
}

export function toPythonText(value: unknown): string | undefined {
  if (typeof value === 'boolean') return value ? 'True' : 'False';
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

function applyFilter(value: number, filter: Filter): number {
  if (filter === 'float') return value;
  if (filter === 'int') return Math.trunc(value);
  // Python rounds an exact tie to the even digit, `toFixed` away from zero.
  const isTie = Math.abs(value * 2 ** (filter + 1)) % 2 === 1;
  return isTie ? (2 * Math.round((value * 10 ** filter) / 2)) / 10 ** filter : Number(value.toFixed(filter));
}
