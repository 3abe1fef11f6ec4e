import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import type { Browser } from 'puppeteer-core';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openChromium } from '../../../testbed/browser/chromium.ts';
import { openApi } from '../../support/running-api.ts';
import { closeChromium } from '../../support/chromium.ts';
import { eventually } from '../../support/eventually.ts';
import { MICROPHONE } from '../../support/phone-probes.ts';

const DEADLINE_MS = 60_000;
const NEXT = '/assets/resident-next-';
const IS_NEXT = `document.scripts[0].src.includes('${NEXT}')`;
/** Every pause between two checks is over after this. */
const SKIP_PAUSE = '{ const nowMs = performance.now() + 400_000; performance.now = () => nowMs; }';

/** Stands before the API. Once upgraded, it serves the page's files under other names. */
async function serveReleases(apiUrl: string) {
  let isUpgraded = false;
  const server = createServer(({ url = '' }, response) => {
    const forward = async (): Promise<void> => {
      const answer = await fetch(apiUrl + url.replace(NEXT, '/assets/resident-'));
      const text = await answer.text();
      const isRenamed = isUpgraded && answer.headers.get('content-type')?.startsWith('text/html') === true;
      const headers = [...answer.headers].filter(([name]) => !/^content-(length|encoding)$/.test(name));
      response.writeHead(answer.status, Object.fromEntries(headers));
      response.end(isRenamed ? text.replaceAll('/assets/resident-', NEXT) : text);
    };
    forward().catch(() => response.destroy());
  });
  const port = await findFreePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://town.test:${port}`,
    upgrade: () => void (isUpgraded = true),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

async function openTablet(chromium: Browser, url: string, userAgent?: string) {
  const page = await (await chromium.createBrowserContext()).newPage();
  if (userAgent !== undefined) await page.setUserAgent({ userAgent });
  await page.evaluateOnNewDocument(`${MICROPHONE} localStorage['telltale-alarm-mode'] ??= 'on';`);
  const session = await page.createCDPSession();
  await session.send('Page.navigate', { url });
  // Puppeteer's own `evaluate` counts as a tap.
  const read = async (expression: string): Promise<unknown> =>
    (await session.send('Runtime.evaluate', { expression, returnByValue: true })).result.value;
  const until = (expression: string) =>
    eventually(async () => assert.equal(await read(expression), true, expression), DEADLINE_MS);
  return { page, read, until };
}

const says = (text: string): string => `document.body.innerText.includes('${text}')`;
/** Unlike a tap, this allows no sound. */
const press = (label: string): string =>
  `[...document.querySelectorAll('button')].find((each) => each.innerText === '${label}').click()`;

test('untouched pages take up a release over plain HTTP, and an alarm either keeps its sound or asks first', async () => {
  await using api = await openApi({ TELLTALE_API_PUBLIC_PAGE: 'true' });
  using site = await serveReleases(api.url);
  const chromium = await openChromium('any', ['--autoplay-policy=document-user-activation-required']);
  await using _chromium = { [Symbol.asyncDispose]: () => closeChromium(chromium) };
  const link = `${site.url}/public?place=Hilltown&lat=17&lon=-99`;
  const chrome = await openTablet(chromium, link);
  const other = await openTablet(chromium, link, 'Another browser');
  const embed = await openTablet(chromium, `${site.url}/embed`);
  for (const { page, until } of [chrome, other]) {
    await until(says('no sound until you tap'));
    await page.mouse.click(1, 1);
    await until(`!${says('no sound until you tap')}`);
  }
  await embed.until(`document.querySelector('.embed') !== null`);

  site.upgrade();
  await Promise.all([
    ...[chrome, embed].map(({ until }) => until(`if (!${IS_NEXT}) ${SKIP_PAUSE} ${IS_NEXT}`)),
    other.until(`${SKIP_PAUSE} ${says('This page has a new version')}`),
  ]);
  await chrome.until(`${says('Hilltown')} && ${says('Alarm mode')} && !${says('no sound until you tap')}`);
  await chrome.read(press('Hear a test'));
  await chrome.until('listen().level > 0.05');

  assert.equal(await other.read(IS_NEXT), false);
  await other.read(press('Update now'));
  await other.until(IS_NEXT);
});
