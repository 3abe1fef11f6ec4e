import type { z } from 'zod';

const TYPES: Readonly<Record<string, string>> = {
  int: 'an integer',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};
const FORMATS: Readonly<Record<string, string>> = {
  datetime: 'a time such as 2026-11-22T10:00:00Z',
  date: 'a date such as 2026-11-22',
  email: 'an email address',
  url: 'a URL',
  uuid: 'a UUID',
};
const SIZE_UNITS: Readonly<Record<string, string>> = { string: 'character', array: 'item' };

function explainBound(comparison: string, bound: number | bigint, origin: string): string {
  const unit = SIZE_UNITS[origin];
  if (unit === undefined) return `must be ${comparison} ${bound}`;
  return `must have ${comparison} ${bound} ${unit}${bound === 1 ? '' : 's'}`;
}

/** Replaces zod's default messages with predicates that follow the field name: "limit must be at least 1". */
export const inputErrorMap: z.core.$ZodErrorMap = (issue) => {
  if (issue.input === undefined && issue.code !== 'custom') return 'is missing';
  switch (issue.code) {
    case 'invalid_type':
      return `must be ${TYPES[issue.expected] ?? `a ${issue.expected}`}`;
    case 'too_small':
      return explainBound(issue.inclusive === false ? 'more than' : 'at least', issue.minimum, issue.origin);
    case 'too_big':
      return explainBound(issue.inclusive === false ? 'less than' : 'at most', issue.maximum, issue.origin);
    case 'invalid_value':
      return `must be ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.map(String).join(', ')}`;
    case 'invalid_format': {
      const format = FORMATS[issue.format];
      return format === undefined ? `must match ${issue.pattern ?? issue.format}` : `must be ${format}`;
    }
    case 'unrecognized_keys':
      return `has ${issue.keys.length === 1 ? 'an unknown field' : 'unknown fields'}: ${issue.keys.map((key) => JSON.stringify(key)).join(', ')}`;
    case 'invalid_union': {
      if ('options' in issue && Array.isArray(issue.options)) return `must be one of ${issue.options.join(', ')}`;
      // Prefer the alternative whose type matched.
      const issues = issue.errors.flat();
      const closest = issues.find(({ code, path }) => code !== 'invalid_type' || path.length > 0) ?? issues[0];
      return closest === undefined ? 'is not valid' : [...closest.path.map(String), closest.message].join(' ');
    }
    default:
      return 'is not valid';
  }
};
