import assert from 'node:assert/strict';
import { readLedger } from '../../runtime/audit/ledger.ts';
import { assertNoStack } from './assert-nothing-unusual.ts';
import type { FleetOutcome, SimulatedFleet } from './simulated-fleet.ts';
import type { ExpectedReadings } from './stored-as-expected.ts';

/** What was acknowledged to the fleet is stored, once and with the value that was sent; nothing else is, the rollups say the same, and nothing was refused. */
export async function assertStoredOnce(
  expected: ExpectedReadings,
  fleet: SimulatedFleet,
  { summary, exitCode, lines }: FleetOutcome,
): Promise<void> {
  assert.equal(exitCode, 0, [...lines, JSON.stringify(summary)].join('\n'));
  assertNoStack('firmware-sim', lines);
  await expected.add(readLedger(fleet.ledgerPath));
  await expected.assertStored(summary.accepted);
}
