import { setTimeout as delay } from 'node:timers/promises';

/** How much of a database a job may take. */
export interface Pace {
  /** Whether all others wait while it is asked something. */
  readonly isShared: boolean;
  /** That are read in all: a job ends in good time. */
  readonly mostReadings: number;
}

/** Of a server with a session for each client. */
export const OWN_SESSION: Pace = { isShared: false, mostReadings: 100_000_000 };

/** Of the embedded database, which has one session for everybody and cannot stop a statement. */
export const ONE_FOR_ALL: Pace = { isShared: true, mostReadings: 4_000_000 };

const SHORTEST_REST_MS = 5;

/** Others get as much time of a shared session as this. */
export async function askInTurn<T>({ isShared }: Pace, ask: () => Promise<T>): Promise<T> {
  const startedMs = performance.now();
  const answer = await ask();
  if (isShared) await delay(Math.max(SHORTEST_REST_MS, performance.now() - startedMs));
  return answer;
}
