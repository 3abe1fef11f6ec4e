import { z } from 'zod';
import { startBacktestSchema, type JobKind, type JobResult } from '../../contracts/api/jobs.ts';
import { joinRule, ruleFieldsSchema } from '../../contracts/redis/rule-extensions.ts';
import type { Actor } from '../../control/actor.ts';
import { backtestRule } from '../../control/alerting/backtest/backtest-rule.ts';
import { importDevices } from '../../control/fleet/device-files/import-devices.ts';
import { warnAboutFleet } from '../../control/system/health/save-warnings.ts';
import type { JobPayloadStore } from '../../control/system/jobs/job-payloads.ts';
import type { JobRunContext } from '../../control/system/jobs/job-context.ts';
import type { Outcome } from '../../control/outcome.ts';
import type { Stores } from '../../control/stores.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';

export interface JobInput {
  readonly id: string;
  readonly input: unknown;
}

export interface JobStores {
  readonly stores: Stores;
  readonly payloads: JobPayloadStore;
}

/** Returns undefined if the job was interrupted. */
type JobHandler = (
  given: JobStores,
  actor: Actor,
  job: JobInput,
  context: JobRunContext,
) => Promise<Outcome<JobResult> | undefined>;

const importSchema = z.object({ content: z.string() });
const planSchema = z.object({ tokens: z.record(z.string(), z.string()), expires_at: z.string() });

const backtestSchema = z
  .object({
    rule: ruleFieldsSchema,
    rule_extensions: ruleFieldsSchema.optional(),
    period: startBacktestSchema.shape.period,
  })
  .transform(({ rule, rule_extensions: extensions, period }) => ({
    rule: ruleSchema.parse(joinRule(rule, extensions)),
    period,
  }));

export const JOB_HANDLERS: Readonly<Record<JobKind, JobHandler>> = {
  'rule-backtest': async ({ stores }, actor, { input }, context) =>
    await backtestRule(stores, actor, backtestSchema.parse(input), context),
  'device-import': async ({ stores, payloads }, actor, { id, input }, context) => {
    const imported = await importDevices(stores, actor, Buffer.from(importSchema.parse(input).content, 'base64'), {
      ...context,
      savedPlan: planSchema.optional().parse(await payloads.read('plan', id)),
      savePlan: async (plan) => await payloads.write('plan', id, plan),
    });
    if (imported?.ok !== true || imported.value.mistake_count > 0) return imported;
    const warnings = await warnAboutFleet(stores, actor).catch(() => []);
    return warnings.length === 0 ? imported : { ok: true, value: { ...imported.value, warnings } };
  },
};
