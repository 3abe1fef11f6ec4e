import type { Actor } from '../../control/actor.ts';
import { deleteRule } from '../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../control/alerting/rules/list-rules.ts';
import type { Stores } from '../../control/stores.ts';

/** The demo rule of format version 1, which raises one alert per device. */
const LEGACY_RULE = { rule: 'strong-motion', headline: 'Strong ground motion', status: 'Exercise' } as const;

/** Deletes the legacy demo rule unless it was edited, so that a simulated earthquake raises a single alert. */
export async function removeLegacyDemoRule(stores: Stores, actor: Actor): Promise<void> {
  const isUnedited = (await listRules(stores, actor)).some(
    ({ rule, definition }) =>
      rule === LEGACY_RULE.rule &&
      definition['headline'] === LEGACY_RULE.headline &&
      definition['status'] === LEGACY_RULE.status &&
      definition['limit'] === 0.3,
  );
  if (isUnedited) await deleteRule(stores, actor, LEGACY_RULE.rule);
}
