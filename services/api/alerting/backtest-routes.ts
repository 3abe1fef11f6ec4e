import { jobSchema, startBacktestSchema } from '../../../contracts/api/jobs.ts';
import { splitRuleExtensions } from '../../../contracts/redis/rule-extensions.ts';
import type { JobService } from '../../../control/system/jobs/job-service.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addBacktestRoutes(operations: OperationRouter, jobs: JobService): void {
  operations.add({
    method: 'POST',
    path: '/v1/rules/backtests',
    summary: 'Backtest a rule against its active version; sends no notifications',
    tag: 'Rules',
    needs: 'operator',
    scope: 'zone',
    body: startBacktestSchema,
    reply: jobSchema,
    status: 202,
    handle: async ({ actor }, { body: { rule: given, period } }) => {
      const rule = parseRuleInput(given, '/rule');
      if (!rule.ok) return rule;
      const { definition, extensions } = splitRuleExtensions(rule.value);
      return await jobs.start(actor, {
        kind: 'rule-backtest',
        about: rule.value.id,
        input: { rule: definition, rule_extensions: extensions, period },
      });
    },
  });
}
