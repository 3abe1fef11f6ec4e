import { test } from 'node:test';
import { PREVIOUS_RELEASE, type Release } from '../../../testbed/releases/releases.ts';
import { assertOpensWhole } from '../../support/stored/opens-whole.ts';
import { Upgrader } from '../../support/stored/upgraded.ts';
import { sweep } from '../../support/sweeps.ts';

// Every release so far has had the same embedded database, so those in between differ only as their PostgreSQL sets do.
for (const release of sweep<readonly Release[]>({ sample: [PREVIOUS_RELEASE], whole: ['0.1.0', PREVIOUS_RELEASE] })) {
  test(`what ${release} has stored with its embedded database opens whole`, async () => {
    await using upgrader = new Upgrader();
    await using upgraded = await upgrader.open(release, 'embedded');
    await assertOpensWhole(upgraded);
  });
}
