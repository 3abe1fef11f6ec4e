import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { openConsoleBrowser, textOf } from '../../support/console-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { openNotifying } from '../../support/notifying.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';

test('without PostgreSQL an open console keeps its stream past the expiry of its token, and shows alerts from it', async (t) => {
  await using platform = await openNotifying();
  await platform.addPerson('ana');
  const database = await standBefore(platform.stores.databaseUrl);
  await using proxy = database.server;
  const [tokens, port] = [mkdtempSync(join(tmpdir(), 'telltale-api-')), String(await findFreePort())];
  const origin = await platform.startApi({
    DATABASE_URL: database.url,
    TELLTALE_API_TOKENS_DIR: tokens,
    TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${port}`,
  });
  await using _broadcaster = await startBroadcasterHere(platform.stores.server.url, {
    TELLTALE_BROADCASTER_PORT: port,
    TELLTALE_BROADCASTER_JWKS_PATH: join(tokens, 'jwks.json'),
  });
  await using browser = await openConsoleBrowser(origin);
  const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, 'ana'));
  const page = await browser.open(`/#welcome=${code}`);
  await page.waitForSelector('.status-indicator[data-state=live]');
  // A console that has never listed alerts reports the failed request instead.
  await says(page, 'No active alerts');
  const frames: string[] = [];
  const devtools = await page.createCDPSession();
  devtools.on('Network.webSocketFrameReceived', ({ response }) => frames.push(response.payloadData));
  await devtools.send('Network.enable');

  // The servers' clock jumps ahead, in two steps, beyond the minute for which the console's token is valid.
  const realNow = Date.now.bind(Date);
  const jumpedMs = realNow();
  let aheadMs = 35_000;
  t.mock.method(Date, 'now', () => realNow() + aheadMs);
  proxy.answersUntilBreak = 0;
  proxy.drop();
  // A token that was issued just before the jump may still be confirmed after it. Wait for one from afterwards.
  const expiries = () =>
    frames.flatMap((frame) => (JSON.parse(frame) as { expires_at?: string }).expires_at ?? []).map(Date.parse);
  await eventually(() => assert.ok(Math.max(...expiries()) > jumpedMs + 80_000, frames.join()), 90_000);
  aheadMs = 65_000;

  await platform.tell('raised', { headline: 'Too warm' });
  await says(page, 'Too warm at dev-1');
  await says(page, 'The server cannot list alerts right now.');
  await says(page, 'Status unknown');
  await platform.tell('cleared', { headline: 'Too warm' });
  await page.waitForSelector('.alert-card', { hidden: true });
  assert.equal(await textOf(page, 'h1'), 'Alerts may be missing');
  assert.match(await textOf(page, 'main .stale'), /^The server cannot list alerts[^.]+\.[^.]+\.$/);
  assert.doesNotMatch(frames.join(), /token-expired/);
});
