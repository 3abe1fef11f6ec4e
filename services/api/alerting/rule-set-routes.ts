import { healthQuerySchema } from '../../../contracts/api/health.ts';
import { addedRuleSetSchema, ruleSetCheckSchema, ruleSetSchema } from '../../../contracts/api/rule-sets.ts';
import { addRuleSet, checkRuleSet } from '../../../control/alerting/rules/rule-sets.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addRuleSetRoutes(operations: OperationRouter, stores: Stores): void {
  const common = { method: 'POST', tag: 'Rules', needs: 'operator', scope: 'zone', body: ruleSetSchema } as const;

  operations.add({
    ...common,
    path: '/v1/rule-sets',
    summary: 'Add several rules, such as those of a template: all or none',
    reply: addedRuleSetSchema,
    status: 201,
    handle: async ({ actor }, { body }) => {
      const added = await addRuleSet(stores, actor, body.rules);
      return added.ok
        ? successResult({ applied: [...added.value.applied], warnings: [...added.value.warnings] })
        : added;
    },
  });

  operations.add({
    ...common,
    path: '/v1/rule-sets/checks',
    summary: 'Validate several rules together without saving them, and check whether the fleet can reach their quorums',
    query: healthQuerySchema,
    reply: ruleSetCheckSchema,
    handle: async ({ actor }, { body, query }) =>
      successResult(await checkRuleSet(stores, actor, body.rules, query.language)),
  });
}
