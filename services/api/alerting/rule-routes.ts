import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { ruleResourceSchema, rulesSchema, ruleTemplatesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { findVisibleRule, listVisibleRules, listRuleVersions } from '../../../control/alerting/rules/visible-rules.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import type { OperationRouter } from '../http/operation.ts';
import { withVersionEtag } from '../http/versions.ts';
import { slugIdParamsSchema } from '../fleet/zone-routes.ts';

const TAG = 'Rules';

export function addRuleRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.addShared({
    method: 'GET',
    path: '/v1/rules',
    summary: 'List rules',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: pageQuerySchema,
    reply: rulesSchema,
    handle: async ({ actor }, { query }) => {
      const page = await listVisibleRules(stores, actor, query);
      return page.ok ? { ok: true, value: { items: [...page.value.items], next: page.value.next } } : page;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/rules/:id',
    summary: 'Get a rule',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: ruleResourceSchema,
    handle: async ({ actor }, { params: { id }, reply }) => {
      return withVersionEtag(reply, await findVisibleRule(stores, actor, id));
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/rules/:id/versions',
    summary: 'List all versions of a rule, newest first',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params: slugIdParamsSchema,
    query: pageQuerySchema,
    reply: rulesSchema,
    handle: async ({ actor }, { params: { id }, query }) => {
      const page = await listRuleVersions(stores, actor, id, query);
      return page.ok ? { ok: true, value: { items: [...page.value.items], next: page.value.next } } : page;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/rule-templates',
    summary: 'List templates for new rules',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    reply: ruleTemplatesSchema,
    handle: () => {
      const items = RULE_TEMPLATES.map(({ rules, ...template }) => ({ ...template, rules: [...rules] }));
      return Promise.resolve({ ok: true, value: { items } });
    },
  });
}
