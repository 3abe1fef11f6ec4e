import { muteRequestSchema } from '../../../contracts/operations/rules.ts';
import { applyRules as apply } from '../../../control/alerting/rules/apply-rules.ts';
import { countActiveAlertsOfRule, deleteRule as remove } from '../../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../../control/alerting/rules/visible-rules.ts';
import * as control from '../../../control/alerting/rules/mute-rule.ts';
import { parseInput } from '../../../control/outcome.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printNotice, printConfirmation, type OutputOptions, printWarnings } from '../../output/print.ts';
import { readRulesToApply } from '../../rules-file.ts';
import { waitForProjection, withDatabaseAndOptionalRedis, applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapFileOutcome, unwrapOutcome } from '../../unwrap-outcome.ts';

export async function applyRules(file: string, options: OutputOptions): Promise<void> {
  const rules = readRulesToApply(file);
  const { applied, warnings } = await withDatabaseAndOptionalRedis(async (stores, redisUrl) => {
    const outcome = await apply(stores, localOperator(), rules);
    const head = `${file}: nothing was applied`;
    const { result, registryVersion } = unwrapFileOutcome(
      outcome,
      head,
      ({ pointer, detail }) => `rule ${pointer.slice(1)}: ${detail}`,
    );
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
  printConfirmation(options, { applied }, `${formatCountWithVerb(rules.length, 'rule')} applied`);
  // Health warnings already start with the rule id.
  for (const { rule, warning } of warnings)
    printNotice(`warning: ${warning.startsWith('rule ') ? '' : `rule ${rule}: `}${warning}`);
}

interface DeleteOptions extends OutputOptions {
  readonly yes: boolean;
}

export async function deleteRule(id: string, options: DeleteOptions): Promise<void> {
  const actor = localOperator();
  await withDatabaseAndOptionalRedis(async ({ database, redis }, redisUrl) => {
    if (!(await listRules({ database }, actor)).some(({ rule }) => rule === id)) {
      throw new CommandFailure(`there is no rule ${id}: see "telltale rules list"`, { code: 'not-found' });
    }
    if (redis === undefined)
      throw new CommandFailure('this command needs Redis: set REDIS_URL as well as DATABASE_URL');
    const raised = await countActiveAlertsOfRule(redis, id);
    if (!options.yes) {
      const alerts = raised === 0 ? '' : ` (${formatCountWithVerb(raised, 'alert')} active and will be cancelled)`;
      await confirmOrThrow(`delete the rule ${id}${alerts}?`, `${id} was not deleted`);
    }
    const { result, registryVersion } = unwrapOutcome(await remove({ database, redis }, actor, id));
    await waitForProjection(redisUrl, registryVersion);
    const { cancelled } = result;
    printConfirmation(
      options,
      { rule: id, deleted: true, cancelled },
      `${id} is deleted, and ${formatCountWithVerb(cancelled, 'alert')} cancelled`,
    );
    printWarnings(result.warnings);
  });
}

interface MuteOptions extends OutputOptions {
  readonly for?: string;
  readonly device?: readonly string[];
}

export async function muteRule(id: string, options: MuteOptions): Promise<void> {
  if (options.for === undefined) throw new UsageFailure('--for <duration> is missing, such as 30m, 1h or 7d');
  const input = { for_s: parseDurationMs(options.for) / 1000, devices: options.device };
  const parsed = parseInput(muteRequestSchema, input);
  const deviceError = parsed.ok
    ? undefined
    : parsed.error.errors?.find(({ pointer }) => pointer.startsWith('/devices/'));
  if (deviceError !== undefined) {
    const detail = `--device ${deviceError.detail}; separate multiple values with spaces`;
    throw new UsageFailure(detail, { code: 'schema-invalid' });
  }
  const mute = unwrapOutcome(parsed, { for_s: '--for' });
  const { devices, muted_until, unknown_devices } = await applyRegistryChange((stores) =>
    control.muteRule(stores, localOperator(), id, mute),
  );
  const scope = devices === null ? '' : ` for ${devices.join(', ')}`;
  printConfirmation(options, { rule: id, devices, muted_until }, `${id} is muted${scope} until ${muted_until ?? ''}`);
  for (const device of unknown_devices) printNotice(`warning: there is no device ${device} yet`);
}

export async function unmuteRule(id: string, options: OutputOptions & { readonly device?: string }): Promise<void> {
  const { device } = options;
  const { muted_until, unknown_devices } = await applyRegistryChange((stores) =>
    control.unmuteRule(stores, localOperator(), id, device),
  );
  const scope = device === undefined ? '' : ` for ${device}`;
  const state = muted_until === null ? `not muted${scope}` : `still muted for all devices until ${muted_until}`;
  printConfirmation(options, { rule: id, muted_until }, `${id} is ${state}`);
  for (const unknown of unknown_devices) printNotice(`warning: there is no device ${unknown}`);
}
