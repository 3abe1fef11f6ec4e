/**
 * Finds values that no device, zone or time zone can match. New rules with such errors are rejected; stored rules keep
 * running.
 */
import { parseDeviceId } from '../../identity/ids.ts';
import { earthquakeFieldErrors } from './earthquake-fields.ts';
import { hasTrait, type RuleWith } from './rule-kinds.ts';
import type { Rule } from './rule.ts';
import { TAG_PATTERN, ZONE_ID_PATTERN } from './rule-parts.ts';
import { explainAmbiguousTimeZone } from './time-zone-name.ts';

export interface RuleValidationError {
  /** Path of the field, such as `scope.devices`. */
  readonly member: string;
  readonly detail: string;
}

interface NameFormat {
  readonly label: string;
  readonly isValid: (name: string) => boolean;
  readonly form: string;
}

const DEVICE: NameFormat = {
  label: 'device id',
  isValid: (name) => parseDeviceId(name) !== undefined,
  form: 'letters, digits and : . _ -',
};
const ZONE: NameFormat = {
  label: 'zone id',
  isValid: (name) => ZONE_ID_PATTERN.test(name),
  form: 'lower case letters, digits and hyphens',
};
const TAG_NAME: NameFormat = {
  label: 'tag',
  isValid: (name) => TAG_PATTERN.test(name),
  form: 'letters, digits and _ . -',
};

export function ruleValidationErrors(rule: Rule): readonly RuleValidationError[] {
  const { devices, zones, tags } = 'scope' in rule ? rule.scope : {};
  const timeZoneError = rule.schedule && explainAmbiguousTimeZone(rule.schedule.time_zone);
  return [
    ...nameErrors('scope.devices', devices, DEVICE),
    ...nameErrors('scope.zones', zones, ZONE),
    ...nameErrors('scope.tags', tags, TAG_NAME),
    ...rule.mutes.flatMap(({ devices: muted }, index) => nameErrors(`mutes[${index}].devices`, muted, DEVICE)),
    ...(rule.kind === 'quorum' ? earthquakeFieldErrors(rule) : []),
    ...(hasTrait(rule, 'hasRange') ? rangeErrors(rule) : []),
    ...(timeZoneError === undefined
      ? []
      : [{ member: 'schedule.time_zone', detail: `${JSON.stringify(rule.schedule?.time_zone)}: ${timeZoneError}` }]),
  ];
}

function rangeErrors({
  when,
  limit,
  clear_limit: clearLimit,
  or_below: lower,
}: RuleWith<'hasRange'>): readonly RuleValidationError[] {
  if (lower === undefined) return [];
  if (when !== 'above')
    return [{ member: 'or_below', detail: 'a range needs "when": "above", with its upper end as "limit"' }];
  if (lower.limit >= limit)
    return [{ member: 'or_below.limit', detail: `the lower limit must be below the upper limit, ${limit}` }];
  if (lower.clear_limit >= lower.limit && lower.clear_limit < clearLimit) return [];
  const detail = `the lower recovery threshold must be at least ${lower.limit}, and below the upper one, ${clearLimit}`;
  return [{ member: 'or_below.clear_limit', detail }];
}

export const explainInvalidDeviceName = (name: string): string | undefined => explainName(name, DEVICE);
export const explainInvalidZoneName = (name: string): string | undefined => explainName(name, ZONE);
export const explainInvalidTagName = (name: string): string | undefined => explainName(name, TAG_NAME);

function nameErrors(
  member: string,
  names: readonly string[] | undefined,
  kind: NameFormat,
): readonly RuleValidationError[] {
  if (names?.length === 0) return [{ member, detail: `it is empty, so it matches nothing: omit it, or add an entry` }];
  return (names ?? []).flatMap((name) => {
    const detail = explainName(name, kind);
    return detail === undefined ? [] : [{ member, detail }];
  });
}

/** Undefined if the name is valid. */
function explainName(name: string, { label, isValid, form }: NameFormat): string | undefined {
  if (isValid(name)) return undefined;
  const parts = name.split(/[,;]/u).map((part) => part.trim());
  const suggestions =
    parts.length > 1 && parts.every(isValid) ? parts : [name.trim(), idOf(name)].filter(isValid).slice(0, 1);
  const advice =
    suggestions.length === 0 ? `use ${form}` : `write ${suggestions.map((each) => JSON.stringify(each)).join(', ')}`;
  return `${JSON.stringify(name)} is not a valid ${label}: ${advice}`;
}

const idOf = (name: string): string =>
  name
    .trim()
    .toLowerCase()
    .replace(/[\s_]+/gu, '-');
