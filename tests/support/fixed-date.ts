import { test } from 'node:test';

/** A Wednesday noon in UTC, far from a change of day or of clocks. */
export const FIXED_NOW_MS = Date.parse('2026-02-18T12:00:00Z');

/** Stops `Date` at `FIXED_NOW_MS` during each test of the calling file. Its top-level code still reads the real date. */
export function useFixedDate(): void {
  test.beforeEach(() => test.mock.timers.enable({ apis: ['Date'], now: FIXED_NOW_MS }));
  test.afterEach(() => test.mock.timers.reset());
}
