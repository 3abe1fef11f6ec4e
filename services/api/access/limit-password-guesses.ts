import type { Actor } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { AuthAttemptLimiter } from './auth-attempt-limiter.ts';

/**
 * Runs an operation that verifies the current password; all such operations share one limit per account. A request
 * without a password bypasses the counter, because its success would reset it.
 */
export async function limitPasswordGuesses<T>(
  attempts: AuthAttemptLimiter,
  actor: Actor,
  current: string | undefined,
  operation: () => Promise<Outcome<T>>,
): Promise<Outcome<T>> {
  return await (current === undefined ? operation() : attempts.guardSignedIn(`password of ${actor.name}`, operation));
}
