import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';

/** A new device usually connects right away, so a response waits this long for ingest to learn about a change. */
export const PROJECTION_TIMEOUT_MS = 3000;

/** Converts the value of a successful operation. */
export async function mapOutcome<T, U>(
  pending: Promise<Outcome<T>>,
  map: (value: T) => U | Promise<U>,
): Promise<Outcome<U>> {
  const outcome = await pending;
  return outcome.ok ? successResult(await map(outcome.value)) : outcome;
}

/** Runs `next` if the operation succeeds. */
export async function andThen<T, U>(
  pending: Promise<Outcome<T>>,
  next: (value: T) => Promise<Outcome<U>>,
): Promise<Outcome<U>> {
  const outcome = await pending;
  return outcome.ok ? await next(outcome.value) : outcome;
}

/** Returns the result of a registry change as soon as it is committed. */
export const whenCommitted = <T>(change: Promise<Outcome<RegistryWriteResult<T>>>): Promise<Outcome<T>> =>
  mapOutcome(change, ({ result }) => result);

/** Returns the result of a registry change once it is projected to the services. */
export const whenProjected = <T>(
  { redis }: Pick<Stores, 'redis'>,
  change: Promise<Outcome<RegistryWriteResult<T>>>,
): Promise<Outcome<T>> =>
  mapOutcome(change, async ({ result, registryVersion }) => {
    await waitForProjection(redis, registryVersion, PROJECTION_TIMEOUT_MS);
    return result;
  });
