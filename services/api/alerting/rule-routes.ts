import { limitsApi, rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Actor } from '../../../control/actor.ts';
import { explainRefusedBacktest } from '../../../control/alerting/backtest/refuse-backtest.ts';
import { describeAlerting } from '../../../control/alerting/limits/describe-alerting.ts';
import { listLimits } from '../../../control/alerting/limits/list-limits.ts';
import { checkLimit, setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { checkDeviceLimits, listDeviceLimits, setDeviceLimits } from '../../../control/alerting/rules/device-limits.ts';
import { muteRule, unmuteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { addRuleSet, checkRuleSet } from '../../../control/alerting/rules/rule-sets.ts';
import { checkRules, saveRule, setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { findVisibleRule, listRuleVersions, listVisibleRules } from '../../../control/alerting/rules/visible-rules.ts';
import { withDeviceCounts } from '../../../control/alerting/rules/watched-devices.ts';
import { errorOutcome, fieldErrorOutcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import type { JobService } from '../../../control/system/jobs/job-service.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen, mapOutcome, whenCommitted } from '../http/outcomes.ts';

export function addRuleRoutes(operations: OperationRouter, stores: Stores, jobs: JobService): void {
  /** @param expectedVersion 0 for a new rule */
  const save = async (actor: Actor, given: Readonly<Record<string, unknown>>, expectedVersion: number | undefined) => {
    const rule = parseRuleInput(given);
    if (!rule.ok) return rule;
    const warnings = await saveRule(stores, actor, rule.value, expectedVersion);
    if (!warnings.ok) return warnings;
    return await mapOutcome(findVisibleRule(stores, actor, rule.value.id), (saved) => ({
      ...saved,
      warnings: warnings.value,
    }));
  };

  operations.bind(limitsApi, {
    list: ({ actor, query }) => listLimits(stores, actor, query),
    set: ({ actor, body, query }) => whenCommitted(setLimit(stores, actor, body, query.language)),
    check: ({ actor, body, query }) => checkLimit(stores, actor, body, query.language, query.preview),
    describeAlerting: ({ actor, params }) => describeAlerting(stores, actor, params),
  });
  operations.bind(rulesApi, {
    list: async ({ actor, query }) => {
      const page = await listVisibleRules(stores, actor, query);
      if (!page.ok || !query.devices) return page;
      return successResult({ ...page.value, items: await withDeviceCounts(stores.database, actor, page.value.items) });
    },
    add: async ({ actor, body, once, reply }) => {
      const added = await once(() => save(actor, body, 0));
      if (added.ok) void reply.header('location', `/v1/rules/${added.value.id}`);
      return added;
    },
    get: ({ actor, params }) => findVisibleRule(stores, actor, params.id),
    update: async ({ actor, params: { id }, body, expectedVersion }) => {
      const known = await findVisibleRule(stores, actor, id);
      if (!known.ok) return known;
      if ((body['id'] ?? id) !== id) return fieldErrorOutcome('id', `must be ${id}: a rule's id cannot be changed`);
      return await save(actor, { ...body, id }, expectedVersion);
    },
    setEnabled: ({ actor, params: { id }, body: { enabled }, expectedVersion }) =>
      andThen(setRuleEnabled(stores, actor, id, { enabled, expectedVersion }), ({ result }) =>
        mapOutcome(findVisibleRule(stores, actor, id), (rule) => ({ ...rule, ...result })),
      ),
    delete: ({ actor, params, expectedVersion }) =>
      whenCommitted(deleteRule(stores, actor, params.id, expectedVersion)),
    listVersions: ({ actor, params, query }) => listRuleVersions(stores, actor, params.id, query),
    listTemplates: () => successResult({ items: RULE_TEMPLATES }),
    check: async ({ actor, body }) => {
      const rule = parseRuleInput(body);
      if (!rule.ok) return successResult({ errors: rule.error.errors ?? [], warnings: [] });
      const { errors = [], warnings = [] } = (await checkRules(stores, actor, [rule.value])).get(rule.value.id) ?? {};
      return successResult({ errors, warnings });
    },
    mute: ({ actor, params, body }) => whenCommitted(muteRule(stores, actor, params.id, body)),
    unmute: ({ actor, params, query }) => whenCommitted(unmuteRule(stores, actor, params.id, query.device)),
    addSet: ({ actor, body }) => addRuleSet(stores, actor, body.rules),
    checkSet: async ({ actor, body, query }) => successResult(await checkRuleSet(stores, actor, body.rules, query)),
    listLimits: ({ actor, params }) => listDeviceLimits(stores, actor, params.id),
    setLimits: ({ actor, params, body }) => whenCommitted(setDeviceLimits(stores, actor, params.id, body)),
    checkLimits: ({ actor, params, body, query }) => checkDeviceLimits(stores, actor, params.id, { ...body, ...query }),
    backtest: async ({ actor, body }) => {
      const rule = parseRuleInput(body.rule, '/rule');
      if (!rule.ok) return rule;
      const refusal = explainRefusedBacktest(rule.value);
      if (refusal !== undefined)
        return errorOutcome('schema-invalid', refusal, [{ pointer: '/rule/scope/metrics', detail: refusal }]);
      const input = { rule: rule.value, period: body.period, span: body.span };
      return await jobs.start(actor, { kind: 'rule-backtest', about: rule.value.id, input });
    },
  });
}
