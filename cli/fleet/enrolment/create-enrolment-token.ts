import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { parseInput } from '../../../control/outcome.ts';
import { parsePosition, type PositionOptions } from '../devices/position-option.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellResult, type OutputOptions } from '../../output/tell.ts';
import { applyChange } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface EnrolmentTokenOptions extends PositionOptions, OutputOptions {
  readonly device?: string;
  readonly class: string;
  readonly site?: string;
  readonly owner?: string;
  readonly ttl: string;
}

export async function printEnrolmentToken(options: EnrolmentTokenOptions): Promise<void> {
  const { device, site, owner, class: deviceClass, ttl } = options;
  const said = { device, site, owner, class: deviceClass, ttl_s: parseDuration(ttl) / 1000, ...parsePosition(options) };
  const asked = takeOutcome(parseInput(newEnrolmentTokenSchema, said), { device: '', ttl_s: '--ttl' });
  await applyChange(
    (stores) => issueEnrolmentToken(stores, localOperator(), asked),
    (made) => tellResult(options, made, [made.token]),
  );
}
