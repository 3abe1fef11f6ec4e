import { countActiveAlertsOfRule, deleteRule as remove } from '../../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../../control/alerting/rules/list-rules.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirm } from '../../options/confirm.ts';
import { countWithVerb } from '../../output/counted.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { waitForProjection, withConfiguredStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface DeleteOptions extends OutputOptions {
  readonly yes: boolean;
}

export async function deleteRule(id: string, options: DeleteOptions): Promise<void> {
  const actor = localOperator();
  await withConfiguredStores(async ({ database, redis }, redisUrl) => {
    if (!(await listRules({ database }, actor)).some(({ rule }) => rule === id)) {
      throw new CommandFailure(`there is no rule ${id}: see "telltale rules list"`, { code: 'not-found' });
    }
    if (redis === undefined)
      throw new CommandFailure('this command needs Redis: set REDIS_URL as well as DATABASE_URL');
    const raised = await countActiveAlertsOfRule(redis, id);
    if (!options.yes) {
      const alerts = raised === 0 ? '' : ` (${countWithVerb(raised, 'alert')} active and will be cancelled)`;
      await confirm(`delete the rule ${id}${alerts}?`, `${id} was not deleted`);
    }
    const { result, registryVersion } = unwrapOutcome(await remove({ database, redis }, actor, id));
    await waitForProjection(redisUrl, registryVersion);
    const { cancelled } = result;
    printConfirmation(
      options,
      { rule: id, deleted: true, cancelled },
      `${id} is deleted, and ${countWithVerb(cancelled, 'alert')} cancelled`,
    );
  });
}
