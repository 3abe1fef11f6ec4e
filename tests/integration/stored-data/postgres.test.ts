import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PREVIOUS_RELEASE, RELEASES, type Release } from '../../../testbed/releases/releases.ts';
import { loadAlerts, loadGatewaySeries } from '../../../testbed/stored/facts.ts';
import * as kept from '../../support/stored/kept.ts';
import { assertOpensWhole, releasesSince } from '../../support/stored/opens-whole.ts';
import { Upgrader } from '../../support/stored/upgraded.ts';
import { sweep } from '../../support/sweeps.ts';

const upgrader = new Upgrader();
after(() => upgrader[Symbol.asyncDispose]());

for (const release of RELEASES) {
  test(`what ${release} has stored with PostgreSQL opens whole`, async () => {
    await using upgraded = await upgrader.open(release, 'postgres');
    await assertOpensWhole(upgraded);
  });
}

/** A restore ends the active alerts, and the channels send those ends. An archive has no jobs. */
const NOT_RESTORED =
  /^\/(alerts|deliveries|outages|jobs)|^\/sites.*\.alerts:|^\/channels.*\.(state|fail\w+|last|recent|half_within_s)\b/;

for (const release of sweep<readonly Release[]>({
  sample: [PREVIOUS_RELEASE],
  whole: releasesSince('0.4.0'),
})) {
  test(`the backup of ${release} is restored whole`, async () => {
    await using restored = await upgrader.open(release, 'backup');
    const { database, facts } = restored;
    await kept.assertAnswers(restored, NOT_RESTORED);
    await kept.assertReadings(restored);
    assert.deepEqual(await loadGatewaySeries(database), facts.gateway?.series);
    const ended = facts.alerts.map((alert) => {
      if (alert.state !== 'active') return alert;
      return { ...alert, state: alert.rule === 'earthquake' ? 'cleared' : 'cancelled' };
    });
    const alerts = await loadAlerts(database);
    assert.deepEqual(
      alerts.filter(({ id }) => ended.some((alert) => alert.id === id)),
      ended,
    );
    await kept.assertRowCounts(restored, ['proofs']);
    await kept.assertLogins(restored);
    await kept.assertChannelSecrets(restored);
    await kept.assertSealedFieldsOpen(restored);
    await kept.telltale(restored, ['audit', 'verify']);
  });
}
