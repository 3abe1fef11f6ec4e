import type { z } from 'zod';
import {
  deletedRuleSchema,
  mutedRuleSchema,
  ruleValidationResultSchema,
  ruleDefinitionSchema,
  ruleResourceSchema,
  savedRuleSchema,
  ruleEnabledSchema,
  type SavedRule,
} from '../../../contracts/api/zones-and-rules.ts';
import { muteRequestSchema } from '../../../contracts/operations/rules.ts';
import type { Actor } from '../../../control/actor.ts';
import { type Outcome, fieldErrorOutcome } from '../../../control/outcome.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { muteRule, unmuteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { checkRules, saveRule, setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { findVisibleRule } from '../../../control/alerting/rules/visible-rules.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';
import { readIfMatchVersion, setVersionEtag } from '../http/versions.ts';
import { slugIdParamsSchema } from '../fleet/zone-routes.ts';
import { addRuleSetRoutes } from './rule-set-routes.ts';

const TAG = 'Rules';

export interface RuleChangeStores extends Stores {
  readonly idempotency: IdempotencyStore;
}

export function addRuleChangeRoutes(operations: OperationRouter, stores: RuleChangeStores): void {
  operations.add({
    method: 'POST',
    path: '/v1/rules',
    summary: 'Add a rule',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    body: ruleDefinitionSchema,
    reply: savedRuleSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) => {
      const added = await stores.idempotency.once(
        request,
        reply,
        actor,
        async () => await save(stores, actor, body, 0),
      );
      if (!added.ok) return added;
      setVersionEtag(reply, added.value.version);
      void reply.header('location', `/v1/rules/${added.value.id}`);
      return added;
    },
  });

  operations.add({
    method: 'PUT',
    path: '/v1/rules/:id',
    summary: 'Change a rule',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: slugIdParamsSchema,
    body: ruleDefinitionSchema,
    reply: savedRuleSchema,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      const known = await findVisibleRule(stores, actor, id);
      if (!known.ok) return known;
      if ((body['id'] ?? id) !== id) {
        return fieldErrorOutcome('id', `must be ${id}: a rule's id cannot be changed`);
      }
      const saved = await save(stores, actor, { ...body, id }, readIfMatchVersion(request));
      if (saved.ok) setVersionEtag(reply, saved.value.version);
      return saved;
    },
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/rules/:id',
    summary: 'Enable or disable a rule; disabling cancels its active alerts',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: slugIdParamsSchema,
    body: ruleEnabledSchema,
    reply: ruleResourceSchema,
    handle: async ({ actor }, { params: { id }, body: { enabled }, request, reply }) => {
      const switched = await setRuleEnabled(stores, actor, id, {
        enabled,
        expectedVersion: readIfMatchVersion(request),
      });
      if (!switched.ok) return switched;
      const rule = await findVisibleRule(stores, actor, id);
      if (rule.ok) setVersionEtag(reply, rule.value.version);
      return rule;
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/rules/:id',
    summary: 'Delete a rule and cancel its alerts',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: deletedRuleSchema,
    handle: async ({ actor }, { params: { id }, request }) => {
      const deleted = await deleteRule(stores, actor, id, readIfMatchVersion(request));
      return deleted.ok ? successResult(deleted.value.result) : deleted;
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/rules/checks',
    summary: 'Validate a rule without saving it',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    body: ruleDefinitionSchema,
    reply: ruleValidationResultSchema,
    handle: async ({ actor }, { body }) => {
      const rule = parseRuleInput(body);
      if (!rule.ok) return successResult({ errors: [...(rule.error.errors ?? [])], warnings: [] });
      const { errors = [], warnings = [] } = (await checkRules(stores, actor, [rule.value])).get(rule.value.id) ?? {};
      return successResult({ errors: [...errors], warnings: [...warnings] });
    },
  });

  addMuteRoutes(operations, stores);
  addRuleSetRoutes(operations, stores);
}

function addMuteRoutes(operations: OperationRouter, stores: Stores): void {
  const shared = {
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: mutedRuleSchema,
  } as const;
  const path = '/v1/rules/:id/mutes';
  const toResponse = (muted: Awaited<ReturnType<typeof muteRule>>): Outcome<z.input<typeof mutedRuleSchema>> => {
    if (!muted.ok) return muted;
    const { devices, unknown_devices: unknown, ...rest } = muted.value.result;
    return successResult({ ...rest, devices: devices && [...devices], unknown_devices: [...unknown] });
  };

  operations.add({
    ...shared,
    method: 'POST',
    path,
    summary: 'Mute a rule temporarily',
    body: muteRequestSchema,
    status: 201,
    handle: async ({ actor }, { params: { id }, body }) => toResponse(await muteRule(stores, actor, id, body)),
  });

  operations.add({
    ...shared,
    method: 'DELETE',
    path,
    summary: 'Unmute a rule',
    handle: async ({ actor }, { params: { id } }) => toResponse(await unmuteRule(stores, actor, id)),
  });
}

/** @param expectedVersion 0 for a new rule */
async function save(
  stores: Stores,
  actor: Actor,
  given: Readonly<Record<string, unknown>>,
  expectedVersion: number | undefined,
): Promise<Outcome<SavedRule>> {
  const rule = parseRuleInput(given);
  if (!rule.ok) return rule;
  const warnings = await saveRule(stores, actor, rule.value, expectedVersion);
  if (!warnings.ok) return warnings;
  const saved = await findVisibleRule(stores, actor, rule.value.id);
  return saved.ok ? successResult({ ...saved.value, warnings: [...warnings.value] }) : saved;
}
