/**
 * What a rule says that no device, zone or clock can fulfil. A rule that is stored goes on as it is; a new one is refused for it.
 */
import { parseDeviceId } from '../../identity/ids.ts';
import { earthquakeFieldMistakes } from './earthquake-fields.ts';
import type { Rule } from './rule.ts';
import { TAG, ZONE_ID } from './rule-parts.ts';
import { explainTimeZone } from './time-zone-name.ts';

export interface RuleMistake {
  /** Member of the rule, such as `scope.devices`. */
  readonly member: string;
  readonly detail: string;
}

interface Kind {
  readonly what: string;
  readonly isPossible: (name: string) => boolean;
  readonly form: string;
}

const DEVICE: Kind = {
  what: 'device id',
  isPossible: (name) => parseDeviceId(name) !== undefined,
  form: 'letters, digits and : . _ -',
};
const ZONE: Kind = {
  what: 'zone id',
  isPossible: (name) => ZONE_ID.test(name),
  form: 'lower case letters, digits and hyphens',
};
const TAG_NAME: Kind = { what: 'tag', isPossible: (name) => TAG.test(name), form: 'letters, digits and _ . -' };

export function mistakesOf(rule: Rule): readonly RuleMistake[] {
  const { devices, zones, tags } = 'scope' in rule ? rule.scope : {};
  const zoneMistake = rule.schedule && explainTimeZone(rule.schedule.time_zone);
  return [
    ...namesIn('scope.devices', devices, DEVICE),
    ...namesIn('scope.zones', zones, ZONE),
    ...namesIn('scope.tags', tags, TAG_NAME),
    ...rule.mutes.flatMap(({ devices: muted }, index) => namesIn(`mutes[${index}].devices`, muted, DEVICE)),
    ...(rule.kind === 'quorum' ? earthquakeFieldMistakes(rule) : []),
    ...(zoneMistake === undefined
      ? []
      : [{ member: 'schedule.time_zone', detail: `${JSON.stringify(rule.schedule?.time_zone)}: ${zoneMistake}` }]),
  ];
}

export const explainDeviceName = (name: string): string | undefined => explainName(name, DEVICE);
export const explainZoneName = (name: string): string | undefined => explainName(name, ZONE);
export const explainTagName = (name: string): string | undefined => explainName(name, TAG_NAME);

function namesIn(member: string, names: readonly string[] | undefined, kind: Kind): readonly RuleMistake[] {
  if (names?.length === 0)
    return [{ member, detail: `it is empty, so that the rule is for nothing: leave it out, or name one` }];
  return (names ?? []).flatMap((name) => {
    const detail = explainName(name, kind);
    return detail === undefined ? [] : [{ member, detail }];
  });
}

/** Undefined for a name that such a thing can have. */
function explainName(name: string, { what, isPossible, form }: Kind): string | undefined {
  if (isPossible(name)) return undefined;
  const parts = name.split(/[,;]/u).map((part) => part.trim());
  const meant =
    parts.length > 1 && parts.every(isPossible) ? parts : [name.trim(), idOf(name)].filter(isPossible).slice(0, 1);
  const advice =
    meant.length === 0 ? `it has ${form}` : `write ${meant.map((each) => JSON.stringify(each)).join(', ')}`;
  return `${JSON.stringify(name)} is no ${what}: ${advice}`;
}

const idOf = (name: string): string =>
  name
    .trim()
    .toLowerCase()
    .replace(/[\s_]+/gu, '-');
