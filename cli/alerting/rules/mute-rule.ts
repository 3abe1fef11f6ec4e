import { muteRequestSchema } from '../../../contracts/operations/rules.ts';
import { parseInput } from '../../../control/outcome.ts';
import * as control from '../../../control/alerting/rules/mute-rule.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellAside, tellDone, type OutputOptions } from '../../output/tell.ts';
import { applyChange } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface MuteOptions extends OutputOptions {
  readonly for?: string;
  readonly device?: readonly string[];
}

export async function muteRule(id: string, options: MuteOptions): Promise<void> {
  if (options.for === undefined) throw new UsageFailure('--for <duration> is missing, such as 30m, 1h or 7d');
  const said = { for_s: parseDuration(options.for) / 1000, devices: options.device };
  const parsed = parseInput(muteRequestSchema, said);
  const mistake = parsed.ok ? undefined : parsed.error.errors?.find(({ pointer }) => pointer.startsWith('/devices/'));
  if (mistake !== undefined) {
    const detail = `--device ${mistake.detail}; several stand with a space between them`;
    throw new UsageFailure(detail, { code: 'schema-invalid' });
  }
  const mute = takeOutcome(parsed, { for_s: '--for' });
  const { devices, muted_until, unknown_devices } = await applyChange((stores) =>
    control.muteRule(stores, localOperator(), id, mute),
  );
  const whom = devices === null ? '' : ` of ${devices.join(', ')}`;
  tellDone(options, { rule: id, devices, muted_until }, `${id} tells nobody${whom} until ${muted_until ?? ''}`);
  for (const device of unknown_devices) tellAside(`warning: there is no device ${device} yet`);
}

export async function unmuteRule(id: string, options: OutputOptions): Promise<void> {
  await applyChange((stores) => control.unmuteRule(stores, localOperator(), id));
  tellDone(options, { rule: id, muted_until: null }, `${id} is not muted`);
}
