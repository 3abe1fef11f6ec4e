import type { Actor } from '../../control/actor.ts';
import { deleteRule } from '../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../control/alerting/rules/list-rules.ts';
import type { Stores } from '../../control/stores.ts';

/** The demo rule of format version 1, which raises one alert per device. */
const EARLIER = { rule: 'strong-motion', headline: 'Strong ground motion', status: 'Exercise' } as const;

/** Deletes that rule unless it was edited, so that a simulated earthquake raises a single alert. */
export async function endEarlierDemo(stores: Stores, actor: Actor): Promise<void> {
  const isEarlier = (await listRules(stores, actor)).some(
    ({ rule, definition }) =>
      rule === EARLIER.rule &&
      definition['headline'] === EARLIER.headline &&
      definition['status'] === EARLIER.status &&
      definition['limit'] === 0.3,
  );
  if (isEarlier) await deleteRule(stores, actor, EARLIER.rule);
}
