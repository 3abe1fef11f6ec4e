import type { z } from 'zod';
import { closestWord } from '../../text/closest-word.ts';
import { deviceRuleSchema, quorumRuleSchema } from './rule.ts';
import { suggestNumberForString } from './suggest-number.ts';

/** Top-level field names, by rule kind. */
const FIELDS_BY_KIND: ReadonlyMap<string, readonly string[]> = new Map(
  [...deviceRuleSchema.options, quorumRuleSchema].map(({ shape }) => [shape.kind.value, Object.keys(shape)]),
);
/** Names of the fields of nested objects. */
const NESTED_FIELDS = (
  'metrics devices zones tags time_zone windows days from to until severity limit clear_limit peak raises within_s triggers ' +
  'intensity fast_m_s slow_m_s depths_m category event response_type description instruction expires_after_s radius_m'
).split(' ');
const INPUT_FIELDS = ['metric', 'unit', 'max_age_s'];
/** Field names used by other monitoring systems, mapped to ours. */
const FIELD_ALIASES: ReadonlyMap<string, string> = new Map([
  ['for', 'duration_s'],
  ['duration', 'duration_s'],
  ['threshold', 'limit'],
  ['name', 'headline'],
  ['title', 'headline'],
  ['message', 'headline'],
  ['metric', 'scope.metrics'],
  ['device', 'scope.devices'],
  ['zone', 'scope.zones'],
  ['tag', 'scope.tags'],
  ['units', 'unit'],
]);
/** Examples for fields whose shape is easily guessed wrong. */
const EXAMPLES: ReadonlyMap<string, string> = new Map([
  ['strong_motion', 'write {} or {"intensity": 4} to enable it; omit it to disable it'],
  ['intensity_levels', 'write a list such as [{"severity": "Severe", "intensity": 6}]'],
]);
const INPUTS_EXAMPLE = 'name each metric in inputs, as in "inputs": {"t": {"metric": "temperature"}}';
const LIMITS_EXAMPLE = 'for a condition, write "when": "above", "limit": 0.5, "clear_limit": 0.5';
/** What to do about a field that a formula rule lacks, must have, or restricts. */
const FORMULA_ADVICE: ReadonlyMap<string, string> = new Map([
  ['when', `write above, below or beyond; ${LIMITS_EXAMPLE}`],
  ['limit', `write the number that the result is compared with; ${LIMITS_EXAMPLE}`],
  ['clear_limit', `write the number at which the alert clears; ${LIMITS_EXAMPLE}`],
  ['formula', 'write a text that reads the inputs, such as "a - b"'],
  ['inputs', INPUTS_EXAMPLE],
  ['lateness_s', 'a formula does not reorder readings; remove this field'],
  ['emits', 'a formula cannot vote in a quorum; remove this field'],
]);
const ROMAN_NUMERALS = ['I', 'II', 'III', 'IV', 'V', 'VI', 'VII', 'VIII', 'IX', 'X'];
const MAX_SHOWN_LENGTH = 60;

/**
 * Turns a schema issue into a message with the field, its value and a suggested fix.
 * @param rule the input that was parsed
 */
export function explainRuleIssue(issue: z.core.$ZodIssue, rule: unknown): string {
  const location = issue.path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
  const field = location.replace(/^\./, '');
  const value = valueAt(rule, issue.path);
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => explainUnknownField(key, field, rule)).join('; ');
  if (issue.code === 'invalid_union' && issue.path.at(-1) === 'kind') {
    return explainChoice(field, value, [...FIELDS_BY_KIND.keys()]);
  }
  const advice = valueAt(rule, ['kind']) === 'formula' ? explainFormulaIssue(issue, field, value) : undefined;
  if (advice !== undefined) return advice;
  if (value === undefined) return `${field} is missing${issue.code === 'custom' ? `: ${issue.message}` : ''}`;
  return issue.code === 'invalid_value'
    ? explainChoice(field, value, issue.values.map(String))
    : `${field} is ${show(value)}: ${adviceOn(issue, value)}`;
}

/** Undefined if the general explanation will do. */
function explainFormulaIssue(issue: z.core.$ZodIssue, field: string, value: unknown): string | undefined {
  const position = Number(/^at character (\d+)/.exec(issue.message)?.[1]);
  if (typeof value === 'string' && position > MAX_SHOWN_LENGTH / 2 && value.length > MAX_SHOWN_LENGTH)
    return `${field} is ${show(`…${value.slice(position - MAX_SHOWN_LENGTH / 2)}`)}: ${issue.message}`;
  if (
    issue.code === 'invalid_type' &&
    issue.expected === 'object' &&
    issue.path[0] === 'inputs' &&
    typeof value === 'string'
  )
    return `${field} is ${show(value)}: write {"metric": ${show(value)}}`;
  const advice = issue.code === 'custom' ? undefined : FORMULA_ADVICE.get(field);
  // A limit that is written wrongly gets the advice on numbers.
  if (advice === undefined || (value !== undefined && field.endsWith('limit'))) return undefined;
  return `${field} is ${value === undefined ? 'missing' : show(value)}: ${advice}`;
}

function explainUnknownField(name: string, location: string, rule: unknown): string {
  const kind = String(valueAt(rule, ['kind']));
  if (name === 'formula' && location === '') return `"formula": not a field of ${kind} rules; write "kind": "formula"`;
  const isInInput = location.startsWith('inputs.');
  if (kind === 'formula' && !isInInput && /^metrics?$/.test(name))
    return `${JSON.stringify(name)}: not a field of a formula rule or its scope; remove it, and ${INPUTS_EXAMPLE}`;
  if (isInInput) {
    const suggestion = closestWord(name, INPUT_FIELDS);
    const fix = suggestion === undefined ? `an input has ${INPUT_FIELDS.join(', ')}` : `write ${suggestion}`;
    return `${JSON.stringify(name.slice(0, MAX_SHOWN_LENGTH))}: unknown field in ${location}; ${fix}`;
  }
  if (/^(strong_motion|intensity_levels)/.test(location) && NESTED_FIELDS.includes(name)) {
    return `${JSON.stringify(name)}: unknown field in ${location}; it takes an intensity (MMI)`;
  }
  const fields = location === '' ? (FIELDS_BY_KIND.get(kind) ?? []) : NESTED_FIELDS;
  const where = location === '' ? '' : ` in ${location}`;
  const suggestion = (location === '' ? FIELD_ALIASES.get(name) : undefined) ?? closestWord(name, fields);
  const belongsToOtherKind = location === '' && [...FIELDS_BY_KIND.values()].some((others) => others.includes(name));
  const advice = belongsToOtherKind ? `not a field of ${kind} rules` : `unknown field${where}`;
  return `${JSON.stringify(name.slice(0, MAX_SHOWN_LENGTH))}: ${advice}${suggestion === undefined || belongsToOtherKind ? '' : `; write ${suggestion}`}`;
}

function explainChoice(field: string, value: unknown, choices: readonly string[]): string {
  const suggestion = typeof value === 'string' ? closestWord(value, choices) : undefined;
  const advice = suggestion === undefined ? `one of ${choices.join(', ')}` : `write ${suggestion}`;
  return value === undefined ? `${field} is missing: ${advice}` : `${field} is ${show(value)}: ${advice}`;
}

const TYPES: Readonly<Record<string, string>> = {
  number: 'it must be a number',
  int: 'it must be an integer',
  string: 'it must be a string, in double quotes',
  boolean: 'it must be true or false, without quotes',
  array: 'it must be a list, in square brackets',
  object: 'it must be an object, in curly brackets',
};

function adviceOn(issue: z.core.$ZodIssue, value: unknown): string {
  switch (issue.code) {
    case 'invalid_type':
      return adviceOnType(issue.expected, value, String(issue.path.findLast((part) => typeof part === 'string')));
    case 'too_small':
      return issue.origin === 'number' || issue.origin === 'int'
        ? `it must be ${issue.inclusive === false ? 'more than' : 'at least'} ${issue.minimum}`
        : 'it must not be empty';
    case 'too_big':
      return issue.origin === 'number' || issue.origin === 'int'
        ? `it must be ${issue.inclusive === false ? 'less than' : 'at most'} ${issue.maximum}`
        : `at most ${issue.maximum} ${issue.origin === 'string' ? 'characters' : 'items'}`;
    case 'invalid_format':
      return issue.format === 'datetime' ? 'write a time with its offset, such as 2026-11-22T10:00:00Z' : issue.message;
    default:
      return issue.message;
  }
}

function adviceOnType(expected: string, value: unknown, field: string): string {
  const example = EXAMPLES.get(field);
  if (example !== undefined) return example;
  const intensity = typeof value === 'string' ? ROMAN_NUMERALS.indexOf(value.trim().toUpperCase()) + 1 : 0;
  if (field === 'intensity' && intensity > 0) return `write ${intensity}, a number without quotes`;
  const number = typeof value === 'string' ? suggestNumberForString(value, field) : undefined;
  if (expected === 'number' && number !== undefined) return number;
  if (expected === 'array' && typeof value === 'string') return `write [${JSON.stringify(value)}]`;
  return TYPES[expected] ?? `it must be of the type ${expected}`;
}

function valueAt(input: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((value, part) => {
    if (typeof value !== 'object' || value === null) return undefined;
    const inner: unknown = Object.getOwnPropertyDescriptor(value, part)?.value;
    return inner;
  }, input);
}

function show(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length > MAX_SHOWN_LENGTH ? `${text.slice(0, MAX_SHOWN_LENGTH)}…` : text;
}
