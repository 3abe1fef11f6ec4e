import { REHEARSAL_RULES } from '../../../core/residents/audience.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';

type Definition = Readonly<Record<string, unknown>>;

/** With a zone and a number, an id stays within 64 characters. */
const MAX_TITLE_LENGTH = 34;
const MAX_ZONE_LENGTH = 24;

/** Rule ids are global, and those of other zones are hidden from an account that has only some. */
export const withZoneSuffix = (id: string, zone: string | undefined): string =>
  zone === undefined ? id : `${id}-${zone.slice(0, MAX_ZONE_LENGTH)}`;

export const ruleIdOfTitle = (title: string, zone: string | undefined): string =>
  withZoneSuffix(slugifyName(slugifyName(title).slice(0, MAX_TITLE_LENGTH)), zone);

/** Gives new rules unused ids (`shaking-2` if `shaking` exists) and updates their references to each other. */
export function withUniqueRuleIds(
  rules: readonly Definition[],
  taken: ReadonlySet<string>,
  preferredIdOf = (rule: Definition): string => String(rule['id']),
): readonly Definition[] {
  const used = new Set([...taken, ...REHEARSAL_RULES]);
  const ids = new Map<string, string>();
  for (const rule of rules) {
    const id = uniqueId(preferredIdOf(rule), used);
    used.add(id);
    ids.set(String(rule['id']), id);
  }
  return rules.map((rule) => ({
    ...rule,
    id: ids.get(String(rule['id'])),
    ...(Array.isArray(rule['triggers']) && {
      triggers: rule['triggers'].map((trigger) => ids.get(String(trigger)) ?? String(trigger)),
    }),
  }));
}

function uniqueId(id: string, taken: ReadonlySet<string>): string {
  for (let number = 2; ; number += 1) {
    const candidate = number === 2 && !taken.has(id) ? id : `${id}-${number}`;
    if (!taken.has(candidate)) return candidate;
  }
}
