import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import {
  assertForEverybody,
  click,
  clickOn,
  fill,
  openConsoleBrowser,
  press,
  shows,
  textOf,
} from '../../../support/console-browser.ts';
import { eventually } from '../../../support/eventually.ts';
import { startLoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { npmStart } from '../../../support/npm-start.ts';
import { findProgram } from '../../../support/other-programs.ts';
import { paste } from '../../../support/paste.ts';
import { findPlatformPorts } from '../../../support/platform-ports.ts';
import { openWorkerStores } from '../../../support/worker-stores.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';
const DEADLINE_MS = 60_000;

const messageSchema = z.object({
  title: z.string(),
  message: z.string(),
  actions: z.array(z.object({ label: z.string() })).default([]),
});

test(
  'from npm start, twelve clicks bring a humidity alert of the Python script to ntfy; three of them send the test',
  { skip },
  async (t) => {
    await using ntfy = await startLoopbackServer({
      program: NTFY,
      args: ntfyArguments,
      env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
      readyPath: '/v1/health',
    });
    const folder = await mkdtemp(join(tmpdir(), 'telltale-phone-'));
    t.after(() => rm(folder, { recursive: true }));
    await using stores = await openWorkerStores();
    await using start = await npmStart(['--json'], {
      ...(await findPlatformPorts()),
      DATABASE_URL: stores.databaseUrl,
      REDIS_URL: stores.server.url,
      TELLTALE_DEV_DIR: join(folder, '.telltale'),
      TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    });
    await using browser = await openConsoleBrowser(new URL(start.link).origin);
    const page = await browser.open(start.link);
    await shows(page, 'What do you monitor?');
    // A label passes its click on to its input, which would count twice.
    await page.evaluate(`globalThis.clicks = 0;
    addEventListener('click', ({ target }) => (clicks += target.closest('label') && !target.matches('input') ? 0 : 1), true);`);
    const countClicks = async (): Promise<number> => Number(await page.evaluate('clicks'));

    await press(page, 'Continue');
    await clickOn(page, '.setup a[href="/devices#add"]');
    await page.waitForSelector('.drawer [name=name]:focus');
    await page.keyboard.type('Cellar');
    await press(page, 'Humidity');
    await click(page, 'Add device');
    await click(page, 'Or do it all with one paste');
    await clickOn(page, '.one-paste .command button');
    await using _script = paste(await textOf(page, '.one-paste code'), folder);
    await shows(page, /First reading received Humidity 55/, '.wait');

    await click(page, 'Set a limit');
    await page.waitForSelector('.value-condition input:focus');
    await page.keyboard.type('50');
    await press(page, 'Save limit');
    await shows(page, 'Limit saved');

    await click(page, 'Notifications');
    await shows(page, 'No channels yet');
    const beforePhone = await countClicks();
    await press(page, 'ntfy');
    await shows(page, 'Messages pass through ntfy.sh.');
    await clickOn(page, '.add-phone [inputmode=url]');
    await fill(page, 'ntfy server', ntfy.origin);
    await shows(page, `Messages pass through ${new URL(ntfy.origin).host}.`);
    const topic = await shows(page, /telltale(-\w{4}){4}/, '.add-phone code');
    await press(page, 'Add and send a test');
    await shows(page, 'Test delivered via My phone', '.add-phone');
    const clicks = await countClicks();
    t.diagnostic(`${clicks} clicks`);
    assert.ok(clicks <= 12, `${clicks} clicks`);
    assert.equal(clicks - beforePhone, 3);

    const findMessage = (title: RegExp) =>
      eventually(async () => {
        const lines = (await (await fetch(`${ntfy.origin}/${topic}/json?poll=1`)).text()).trim();
        const messages = lines.split('\n').map((line) => messageSchema.parse(JSON.parse(line)));
        return messages.find((each) => title.test(each.title)) ?? assert.fail(lines);
      }, DEADLINE_MS);
    await findMessage(/test/i);
    const alert = await findMessage(/Cellar/);
    assert.match(`${alert.title}\n${alert.message}`, /55\s%[^]*50\s%.* since \d\d:\d\d/);
    assert.deepEqual(alert.actions, [{ label: 'Acknowledge' }]);
    await shows(page, 'Somebody is notified at every hour');
    await assertForEverybody(page);
    await start.stop();
  },
);
