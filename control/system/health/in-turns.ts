import { setImmediate as nextTurn } from 'node:timers/promises';

const ITEMS_PER_TURN = 250;

/** Collects items that are computed on demand. Yields periodically, because alerts share this event loop. */
export async function collectInTurns<T>(items: Iterable<T>): Promise<T[]> {
  const collected: T[] = [];
  for (const item of items) if (collected.push(item) % ITEMS_PER_TURN === 0) await nextTurn();
  return collected;
}
