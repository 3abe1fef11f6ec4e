import { abortableSleep } from '../pause.ts';
import type { HttpConnection } from '../transport/http-connection.ts';
import type { TelemetryReply } from '../transport/parse-reply.ts';
import type { AttackRequest } from './attack-request.ts';
import { ACCEPTED_OUTCOME, includesOutcome, toAttackOutcome, type AttackOutcome } from './required-outcome.ts';

/** Retries are needed because a 503 is not a verdict and a keep-alive connection can close mid-request. */
const MAX_SENDS = 5;
const RETRY_DELAY_MS = 300;
const UNDECIDED_STATUS = 503;
const NO_RESPONSE: AttackOutcome = { status: 0, code: 'no-answer' };

export interface AttackAttemptResult {
  readonly outcome: AttackOutcome;
  /** Undefined if there was no response. */
  readonly reply: TelemetryReply | undefined;
}

/**
 * Sends an attack, retrying until the platform gives a final response. Returns undefined if the run is aborted first.
 */
export async function sendAttack(
  connection: HttpConnection,
  { post, required }: AttackRequest,
  abandon: AbortSignal,
): Promise<AttackAttemptResult | undefined> {
  let last: AttackAttemptResult = { outcome: NO_RESPONSE, reply: undefined };
  let mayHaveArrived = false;
  for (let sends = 0; sends < MAX_SENDS; sends += 1) {
    if (sends > 0) await abortableSleep(RETRY_DELAY_MS, abandon);
    const exchange = await connection.post(post, abandon);
    if (abandon.aborted) return undefined;
    if (exchange.kind === 'unanswered') {
      mayHaveArrived = true;
      continue;
    }
    last = { outcome: toAttackOutcome(exchange.reply), reply: exchange.reply };
    if (exchange.reply.status === UNDECIDED_STATUS) continue;
    // The first response was lost: a legitimate request that now counts as a replay was accepted on that attempt.
    const wasAccepted =
      mayHaveArrived && last.outcome.code === 'replay-detected' && includesOutcome(ACCEPTED_OUTCOME, required);
    return wasAccepted ? { ...last, outcome: ACCEPTED_OUTCOME } : last;
  }
  return last;
}
