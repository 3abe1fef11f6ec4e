import { countActiveAlertsOfRule, deleteRule as remove } from '../../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../../control/alerting/rules/list-rules.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirm } from '../../options/confirm.ts';
import { counted } from '../../output/counted.ts';
import { tellDone, type OutputOptions } from '../../output/tell.ts';
import { untilProjected, withKnownStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface DeleteOptions extends OutputOptions {
  readonly yes: boolean;
}

export async function deleteRule(id: string, options: DeleteOptions): Promise<void> {
  const actor = localOperator();
  await withKnownStores(async ({ database, redis }, redisUrl) => {
    if (!(await listRules({ database }, actor)).some(({ rule }) => rule === id)) {
      throw new CommandFailure(`there is no rule ${id}: "telltale rules list" has them`, { code: 'not-found' });
    }
    if (redis === undefined)
      throw new CommandFailure('this needs Redis, where alerts are: set REDIS_URL beside DATABASE_URL');
    const raised = await countActiveAlertsOfRule(redis, id);
    if (!options.yes) {
      const alerts = raised === 0 ? '' : ` (${counted(raised, 'alert')} active, and cancelled with it)`;
      await confirm(`delete the rule ${id}${alerts}?`, `${id} stays as it is`);
    }
    const { result, registryVersion } = takeOutcome(await remove({ database, redis }, actor, id));
    await untilProjected(redisUrl, registryVersion);
    const { cancelled } = result;
    tellDone(
      options,
      { rule: id, deleted: true, cancelled },
      `${id} is deleted, and ${counted(cancelled, 'alert')} cancelled`,
    );
  });
}
