import { muteRequestSchema } from '../../../contracts/operations/rules.ts';
import { parseInput } from '../../../control/outcome.ts';
import * as control from '../../../control/alerting/rules/mute-rule.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { printNotice, printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface MuteOptions extends OutputOptions {
  readonly for?: string;
  readonly device?: readonly string[];
}

export async function muteRule(id: string, options: MuteOptions): Promise<void> {
  if (options.for === undefined) throw new UsageFailure('--for <duration> is missing, such as 30m, 1h or 7d');
  const input = { for_s: parseDuration(options.for) / 1000, devices: options.device };
  const parsed = parseInput(muteRequestSchema, input);
  const deviceError = parsed.ok
    ? undefined
    : parsed.error.errors?.find(({ pointer }) => pointer.startsWith('/devices/'));
  if (deviceError !== undefined) {
    const detail = `--device ${deviceError.detail}; separate multiple values with spaces`;
    throw new UsageFailure(detail, { code: 'schema-invalid' });
  }
  const mute = unwrapOutcome(parsed, { for_s: '--for' });
  const { devices, muted_until, unknown_devices } = await applyChange((stores) =>
    control.muteRule(stores, localOperator(), id, mute),
  );
  const scope = devices === null ? '' : ` for ${devices.join(', ')}`;
  printConfirmation(options, { rule: id, devices, muted_until }, `${id} is muted${scope} until ${muted_until ?? ''}`);
  for (const device of unknown_devices) printNotice(`warning: there is no device ${device} yet`);
}

export async function unmuteRule(id: string, options: OutputOptions): Promise<void> {
  await applyChange((stores) => control.unmuteRule(stores, localOperator(), id));
  printConfirmation(options, { rule: id, muted_until: null }, `${id} is not muted`);
}
