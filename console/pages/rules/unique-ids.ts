type Definition = Readonly<Record<string, unknown>>;

/** Gives a template's rules unused ids (`shaking-2` if `shaking` exists) and updates their references to each other. */
export function withUniqueRuleIds(rules: readonly Definition[], taken: ReadonlySet<string>): readonly Definition[] {
  const ids = new Map(rules.map(({ id }) => [String(id), uniqueId(String(id), taken)]));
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
