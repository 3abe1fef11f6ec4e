import assert from 'node:assert/strict';
import { DATA_FAULT } from '../../scripts/test/failures.ts';

/** Runs assertions that nothing is lost or doubled. The runner never reruns a file in which they have failed. */
export async function auditData(assertions: () => Promise<void> | void): Promise<void> {
  try {
    await assertions();
  } catch (error) {
    throw error instanceof assert.AssertionError ? new Error(DATA_FAULT, { cause: error }) : error;
  }
}
