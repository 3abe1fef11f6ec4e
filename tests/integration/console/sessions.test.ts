import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { untilLoaded } from '../../../testbed/browser/console-browser.ts';
import { openConsoleBrowser } from '../../support/console-browser.ts';
import { openApi } from '../../support/running-api.ts';
import { sweep } from '../../support/sweeps.ts';

const EXPIRIES = sweep({ sample: 4, whole: 10 });

/** Its access token is over, as after 15 minutes: the page asks for another one before it loads anything. */
async function expire(page: Page, path: string): Promise<void> {
  const refreshed = page.waitForResponse((response) => response.url().endsWith('/v1/sessions/refresh'));
  await page.evaluate(`passed_ms += 900_000; document.querySelector('.nav a[href="${path}"]').click()`);
  assert.equal((await refreshed).status(), 200);
  // It has the new one when it has loaded something by it.
  await untilLoaded(page);
}

test('two tabs that share a session stay signed in when their token expires in both at once', async () => {
  await using api = await openApi();
  await api.signInAs({ handle: 'tabs' });
  await using browser = await openConsoleBrowser(api.url);
  const first = await browser.open(`/devices#welcome=${await api.createLink('tabs')}`);
  await first.waitForSelector('header.top');
  const second = await first.browserContext().newPage();
  await second.goto(`${api.url}/devices`);
  const tabs = [first, second];
  for (const tab of tabs) {
    // The header appears before the first token, which would be valid if it arrived after the clock's jump.
    await untilLoaded(tab);
    await tab.evaluate(`
      window.passed_ms = 0;
      const now = performance.now.bind(performance);
      performance.now = () => now() + passed_ms;
      window.signed_out = 0;
      new MutationObserver(() => { signed_out += Number(document.querySelector('header.top') === null); })
        .observe(document.body, { childList: true, subtree: true });`);
  }
  for (let expiry = 0; expiry < EXPIRIES; expiry += 1) {
    const path = expiry % 2 === 0 ? '/alerts' : '/devices';
    await Promise.all(tabs.map(async (tab) => await expire(tab, path)));
  }
  for (const tab of tabs) assert.equal(await tab.evaluate('signed_out'), 0, 'a tab asked to sign in');
});
