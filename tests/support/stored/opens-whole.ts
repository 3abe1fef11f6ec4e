import assert from 'node:assert/strict';
import { loadMinuteDroppingEnabled, loadPackingEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { RELEASES, type Release } from '../../../testbed/releases/releases.ts';
import { assertAlertsRecover, assertDurationContinues, assertPendingAreDelivered } from './continued.ts';
import { assertGatewayContinues, assertRequestsAreServed } from './gateway.ts';
import * as kept from './kept.ts';
import type { Upgraded } from './upgraded.ts';

export const releasesSince = (first: Release): readonly Release[] => RELEASES.slice(RELEASES.indexOf(first));

/** The checks that only read come first, because the others change what those compare. */
export async function assertOpensWhole(upgraded: Upgraded): Promise<void> {
  const { release, facts, database } = upgraded;
  await kept.assertAnswers(upgraded);
  await kept.assertReadings(upgraded);
  await assertDurationContinues(upgraded);
  await kept.assertAlerts(upgraded);
  await kept.assertActiveAlertsAreServed(upgraded);
  // `telltale start` removes the demo's rule of release 0.1.0. The answers have shown each of the other rules.
  await kept.assertRowCounts(upgraded, release === '0.1.0' ? ['rules'] : []);
  const letters = JSON.parse(await kept.telltale(upgraded, ['dlq', 'list', '--json'])) as { total: number };
  assert.equal(letters.total, facts.deadLetters);
  // The embedded database has one session, so a setting that the migration left would hold for every service.
  assert.deepEqual((await database.query('SHOW lock_timeout')).rows, [{ lock_timeout: '0' }]);
  // An upgrade does not switch on what would break people's own SQL.
  assert.deepEqual(
    [await loadPackingEnabled({ database }), await loadMinuteDroppingEnabled({ database })],
    [releasesSince('0.4.0').includes(release), releasesSince('0.5.0').includes(release)],
  );

  if (releasesSince('0.7.0').includes(release)) await assertRequestsAreServed(upgraded);
  await kept.assertLogins(upgraded);
  await kept.assertChannelSecrets(upgraded);
  await assertPendingAreDelivered(upgraded);
  await assertAlertsRecover(upgraded);
  if (facts.gateway !== undefined) await assertGatewayContinues(upgraded);
  await kept.assertSealedFieldsOpen(upgraded);
  await kept.telltale(upgraded, ['audit', 'verify']);
}
