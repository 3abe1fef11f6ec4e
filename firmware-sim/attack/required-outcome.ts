import { createProblemDetails, type ProblemCode } from '../../contracts/protocol/problem.ts';
import { parseTelemetryReply, type TelemetryReply } from '../transport/parse-reply.ts';

export interface AttackOutcome {
  readonly status: number;
  readonly code: string;
}

export const ACCEPTED_OUTCOME: AttackOutcome = { status: 202, code: 'accepted' };
/** Response after too many failures from an address, or from a device at that address. */
export const BLOCKED_OUTCOME: AttackOutcome = rejectionOutcome('blocked');

export function rejectionOutcome(code: ProblemCode): AttackOutcome {
  return { status: createProblemDetails(code).status, code };
}

export function toAttackOutcome(reply: TelemetryReply): AttackOutcome {
  const delivery = parseTelemetryReply(reply);
  switch (delivery.kind) {
    case 'accepted':
      return ACCEPTED_OUTCOME;
    case 'unanswered':
      return { status: reply.status, code: delivery.reason };
    case 'refused':
    case 'busy':
      return { status: reply.status, code: delivery.code };
  }
}

export function includesOutcome(outcome: AttackOutcome, required: readonly AttackOutcome[]): boolean {
  return required.some(({ status, code }) => status === outcome.status && code === outcome.code);
}
