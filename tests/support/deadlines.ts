import { DEADLINE_FACTOR_VARIABLES } from '../../platform/lifecycle/deadlines.ts';
import type { TestGroup } from '../../scripts/test/groups.ts';

const { reply, projection } = DEADLINE_FACTOR_VARIABLES;
/** Set the variable to 1 to run every test with the product's own deadlines. */
const FACTOR = process.env[reply] ?? '10';
const REAL = { [reply]: '1', [projection]: '1' };

/** Stretches the deadlines wherever tests wait for servers, unless their group asks for the real ones. */
export function setDeadlinesFor({ load, hasRealDeadlines }: TestGroup): void {
  useRealDeadlines();
  if (load === 'none' || hasRealDeadlines === true) return;
  process.env[reply] = FACTOR;
  if (load === 'platform') process.env[projection] = FACTOR;
}

/** For the rest of the file. It holds for connections and processes that are opened afterwards. */
export function useRealDeadlines(): void {
  Object.assign(process.env, REAL);
}

/** For a test of what happens when a deadline passes. Call it before opening anything. */
export function realDeadlines(): Disposable {
  const before = { [reply]: process.env[reply] ?? '1', [projection]: process.env[projection] ?? '1' };
  useRealDeadlines();
  return { [Symbol.dispose]: () => void Object.assign(process.env, before) };
}
