import { test } from 'node:test';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { assertOpensWhole } from '../../support/stored/opens-whole.ts';
import { Upgrader } from '../../support/stored/upgraded.ts';

for (const release of ['0.1.0', PREVIOUS_RELEASE] as const) {
  test(`what ${release} has stored with its embedded database opens whole`, async () => {
    await using upgrader = new Upgrader();
    await using upgraded = await upgrader.open(release, 'embedded');
    await assertOpensWhole(upgraded);
  });
}
