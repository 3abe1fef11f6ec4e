import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { MAX_IMPORT_BODY_BYTES } from '../../../contracts/api/device-files.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { says, untilLoaded } from '../../../testbed/browser/console-browser.ts';
import { openConsoleBrowser, press, textOf } from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { startNginx } from '../../support/nginx.ts';
import { openApi } from '../../support/running-api.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';

async function openServices(settings: Readonly<Record<string, string>>) {
  const port = String(await findFreePort());
  const api = await openApi({ ...settings, TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${port}` });
  const broadcaster = await startBroadcasterHere(api.stores.server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    TELLTALE_BROADCASTER_PORT: port,
  });
  await api.signInAs({ handle: 'ana', role: 'operator' });
  const close = async (): Promise<void> => {
    await broadcaster[Symbol.asyncDispose]();
    await api[Symbol.asyncDispose]();
  };
  return { api, [Symbol.asyncDispose]: close };
}

/** After a reload the session is refreshed from its cookie, and the alert WebSocket subscribes. */
async function assertLiveAfterReload(page: Page): Promise<void> {
  await untilLoaded(page);
  const devtools = await page.createCDPSession();
  const frames: string[] = [];
  devtools.on('Network.webSocketFrameReceived', ({ response }) => void frames.push(response.payloadData));
  await devtools.send('Network.enable');
  await page.reload();
  await page.waitForSelector('header.top');
  await eventually(() => assert.match(frames.join(), /"type":"live"/));
}

test('over plain HTTP on a LAN name, copy buttons, sessions and live alerts work', async () => {
  const port = String(await findFreePort());
  const origin = `http://telltale.test:${port}`;
  await using services = await openServices({ TELLTALE_API_PORT: port, TELLTALE_API_PUBLIC_URL: origin });
  await using browser = await openConsoleBrowser(origin);

  // Without a mail server, the password reset page shows a command to copy.
  const page = await browser.open('/');
  await press(page, 'Forgot password?');
  assert.equal(await page.evaluate('isSecureContext'), false);
  await page.locator('.command button').click();
  const command = await textOf(page, '.command code');
  await press(page, 'Back to sign-in');
  await page.locator('input').click();
  await page.keyboard.down('Control');
  await page.keyboard.press('v');
  await page.keyboard.up('Control');
  assert.equal(await page.evaluate('document.activeElement.value'), command);

  await page.goto(`${origin}/alerts#welcome=${await services.api.createLink('ana')}`);
  await assertLiveAfterReload(page);
  assert.deepEqual(
    browser.faults.filter((fault) => /TypeError|ReferenceError/.test(fault)),
    [],
  );
});

test('behind nginx', async (t) => {
  const port = await findFreePort();
  const origin = `https://telltale.test:${port}`;
  await using services = await openServices({
    TELLTALE_API_PUBLIC_URL: origin,
    TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
  });
  const { api } = services;
  await using browser = await openConsoleBrowser(origin);
  const page = await browser.open('about:blank');
  // The test's nginx has a self-signed certificate.
  await (await page.createCDPSession()).send('Security.setIgnoreCertificateErrors', { ignore: true });

  for (const [mistake, edit, host] of [
    ['proxy_pass alone', (site: string) => site.replaceAll(/proxy_(?!pass).*/g, ''), new URL(api.url).host],
    ['a Host without its port', (site: string) => site.replace('Host $http_host', 'Host $host'), 'telltale.test'],
  ] as const) {
    await t.test(`with ${mistake}, the page names the Host that arrived and the fix`, async () => {
      await using _nginx = await startNginx(port, api.url, edit);
      await page.goto(origin);
      await says(page, `"Host: ${host}"`);
      await says(page, 'proxy_set_header Host $http_host;');
    });
  }

  await t.test(
    'with the documented site, sessions, live alerts and the largest device import get through',
    async () => {
      await using _nginx = await startNginx(port, api.url);
      await page.goto(`${origin}/alerts#welcome=${await api.createLink('ana')}`);
      await assertLiveAfterReload(page);
      const status = await page.evaluate(`fetch('/v1/devices/imports', {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: 'Bearer ${await api.signInAs({ handle: 'ben', role: 'operator' })}' },
      body: '{}'.padEnd(${MAX_IMPORT_BODY_BYTES}),
    }).then((response) => response.status)`);
      assert.equal(status, 422, 'the API has read and validated the body');
    },
  );
});
