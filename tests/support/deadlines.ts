import { DEADLINE_FACTOR_VARIABLE } from '../../platform/lifecycle/deadlines.ts';

/** Set the variable to 1 to run every test with the product's own deadlines. */
const FACTOR = process.env[DEADLINE_FACTOR_VARIABLE] ?? '10';

/** The runner calls this before each file. It holds for connections and processes that are opened afterwards. */
export function setDeadlines(kind: 'stretched' | 'real'): void {
  process.env[DEADLINE_FACTOR_VARIABLE] = kind === 'real' ? '1' : FACTOR;
}

/** For a test of what happens when a deadline passes. Call it before opening anything. */
export function realDeadlines(): Disposable {
  const before = process.env[DEADLINE_FACTOR_VARIABLE] ?? '1';
  setDeadlines('real');
  return { [Symbol.dispose]: () => void (process.env[DEADLINE_FACTOR_VARIABLE] = before) };
}
