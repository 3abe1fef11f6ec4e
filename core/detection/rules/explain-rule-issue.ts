import type { z } from 'zod';
import { closestWord } from '../../text/closest-word.ts';
import { deviceRuleSchema, quorumRuleSchema } from './rule.ts';
import { explainWrittenNumber } from './written-number.ts';

/** Members by kind. */
const KINDS: ReadonlyMap<string, readonly string[]> = new Map(
  [...deviceRuleSchema.options, quorumRuleSchema].map(({ shape }) => [shape.kind.value, Object.keys(shape)]),
);
/** Of what is inside a rule. */
const INNER = (
  'metrics devices zones tags time_zone windows days from to until severity limit clear_limit peak raises within_s triggers ' +
  'intensity fast_m_s slow_m_s depths_m category event response_type description instruction expires_after_s radius_m'
).split(' ');
/** What people write who know other platforms. */
const MEANT: ReadonlyMap<string, string> = new Map([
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
  ['strong_motion', 'write {} to switch it on, or {"intensity": 4}; leave it out to switch it off'],
  ['intensity_levels', 'write a list such as [{"severity": "Severe", "intensity": 6}]'],
]);
const ROMAN_NUMERALS = ['I', 'II', 'III', 'IV', 'V', 'VI', 'VII', 'VIII', 'IX', 'X'];
const LONGEST_SHOWN = 60;

/** What is wrong with a rule, with the member, its value and what to write. @param rule that was parsed */
export function explainRuleIssue(issue: z.core.$ZodIssue, rule: unknown): string {
  const place = issue.path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
  const member = place.replace(/^\./, '');
  const value = valueAt(rule, issue.path);
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => explainMember(key, member, rule)).join('; ');
  if (issue.code === 'invalid_union' && issue.path.at(-1) === 'kind') {
    return explainChoice(member, value, [...KINDS.keys()]);
  }
  if (value === undefined) return `${member} is missing${issue.code === 'custom' ? `: ${issue.message}` : ''}`;
  return issue.code === 'invalid_value'
    ? explainChoice(member, value, issue.values.map(String))
    : `${member} is ${show(value)}: ${adviceOn(issue, value)}`;
}

function explainMember(name: string, place: string, rule: unknown): string {
  const kind = String(valueAt(rule, ['kind']));
  if (/^(strong_motion|intensity_levels)/.test(place) && INNER.includes(name)) {
    return `${JSON.stringify(name)}: there is no such member of ${place}; it takes an intensity (MMI)`;
  }
  const members = place === '' ? (KINDS.get(kind) ?? []) : INNER;
  const where = place === '' ? '' : ` of ${place}`;
  const meant = (place === '' ? MEANT.get(name) : undefined) ?? closestWord(name, members);
  const isOfOthers = place === '' && [...KINDS.values()].some((others) => others.includes(name));
  const advice = isOfOthers ? `a ${kind} rule has none` : `there is no such member${where}`;
  return `${JSON.stringify(name.slice(0, LONGEST_SHOWN))}: ${advice}${meant === undefined || isOfOthers ? '' : `; write ${meant}`}`;
}

function explainChoice(member: string, value: unknown, choices: readonly string[]): string {
  const meant = typeof value === 'string' ? closestWord(value, choices) : undefined;
  const advice = meant === undefined ? `one of ${choices.join(', ')}` : `write ${meant}`;
  return value === undefined ? `${member} is missing: ${advice}` : `${member} is ${show(value)}: ${advice}`;
}

const TYPES: Readonly<Record<string, string>> = {
  number: 'it must be a number',
  int: 'it must be a whole number',
  string: 'it must be a text, in double quotes',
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
        : `at most ${issue.maximum} ${issue.origin === 'string' ? 'characters' : 'of them'}`;
    case 'invalid_format':
      return issue.format === 'datetime' ? 'write a time with its offset, such as 2026-11-22T10:00:00Z' : issue.message;
    default:
      return issue.message;
  }
}

function adviceOnType(expected: string, value: unknown, member: string): string {
  const example = EXAMPLES.get(member);
  if (example !== undefined) return example;
  const intensity = typeof value === 'string' ? ROMAN_NUMERALS.indexOf(value.trim().toUpperCase()) + 1 : 0;
  if (member === 'intensity' && intensity > 0) return `write ${intensity}, a number without quotes`;
  const number = typeof value === 'string' ? explainWrittenNumber(value, member) : undefined;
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
  return text.length > LONGEST_SHOWN ? `${text.slice(0, LONGEST_SHOWN)}…` : text;
}
