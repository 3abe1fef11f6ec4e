import { z } from 'zod';
import { startBacktestSchema, type JobKind, type JobResult } from '../../contracts/api/jobs.ts';
import { joinRule, ruleFieldsSchema } from '../../contracts/redis/rule-extensions.ts';
import type { Actor } from '../../control/actor.ts';
import { backtestRule } from '../../control/alerting/backtest/backtest-rule.ts';
import { importDevices } from '../../control/fleet/device-files/import-devices.ts';
import { warnAboutFleet } from '../../control/system/health/save-warnings.ts';
import type { JobPapers } from '../../control/system/jobs/job-papers.ts';
import type { JobWork } from '../../control/system/jobs/job-work.ts';
import type { Outcome } from '../../control/outcome.ts';
import type { Stores } from '../../control/stores.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';

export interface GivenJob {
  readonly id: string;
  readonly input: unknown;
}

export interface JobStores {
  readonly stores: Stores;
  readonly papers: JobPapers;
}

/** Answers undefined when it was stopped. */
type RunJob = (given: JobStores, actor: Actor, job: GivenJob, work: JobWork) => Promise<Outcome<JobResult> | undefined>;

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

export const JOBS: Readonly<Record<JobKind, RunJob>> = {
  'rule-backtest': async ({ stores }, actor, { input }, work) =>
    await backtestRule(stores, actor, backtestSchema.parse(input), work),
  'device-import': async ({ stores, papers }, actor, { id, input }, work) => {
    const imported = await importDevices(stores, actor, Buffer.from(importSchema.parse(input).content, 'base64'), {
      ...work,
      savedPlan: planSchema.optional().parse(await papers.read('plan', id)),
      savePlan: async (plan) => await papers.write('plan', id, plan),
    });
    if (imported?.ok !== true || imported.value.mistake_count > 0) return imported;
    const warnings = await warnAboutFleet(stores, actor).catch(() => []);
    return warnings.length === 0 ? imported : { ok: true, value: { ...imported.value, warnings } };
  },
};
