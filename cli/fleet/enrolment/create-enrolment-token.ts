import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { parseInput } from '../../../control/outcome.ts';
import { parsePosition, type PositionOptions } from '../devices/position-option.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printResult, type OutputOptions, printWarnings } from '../../output/print.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface EnrolmentTokenOptions extends PositionOptions, OutputOptions {
  readonly device?: string;
  readonly class: string;
  readonly site?: string;
  readonly owner?: string;
  readonly ttl: string;
}

export async function printEnrolmentToken(options: EnrolmentTokenOptions): Promise<void> {
  const { device, site, owner, class: deviceClass, ttl } = options;
  const input = {
    device,
    site,
    owner,
    class: deviceClass,
    ttl_s: parseDurationMs(ttl) / 1000,
    ...parsePosition(options),
  };
  const request = unwrapOutcome(parseInput(newEnrolmentTokenSchema, input), { device: '', ttl_s: '--ttl' });
  const { warnings } = await applyRegistryChange(
    (stores) => issueEnrolmentToken(stores, localOperator(), request),
    (created) => printResult(options, created, [created.token]),
  );
  printWarnings(warnings);
}
