import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertForEverybody, fill, openConsoleBrowser, shows } from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi } from '../../support/running-api.ts';

test('the served manual redirects a moved section, and finds sections by a question', async () => {
  await using api = await openApi();
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open('/manual/index.html');
  const requested: string[] = [];
  page.on('request', (request) => requested.push(request.url()));
  const searchFor = async (query: string): Promise<void> => {
    await fill(page, 'Search the manual', query);
    await Promise.all([page.waitForNavigation(), page.keyboard.press('Enter')]);
  };

  await page.goto(`${api.url}/manual/contents.html#decision-records`);
  await eventually(() => assert.equal(page.url(), `${api.url}/manual/adr/README.html#decision-records`));
  await shows(page, 'Decision records', 'h1');
  assert.ok(!requested.some((url) => url.includes('/search')), 'the search is loaded only on use');

  await searchFor('<qqqq>zzzz</qqqq>');
  await shows(page, 'Nothing was found for “<qqqq>zzzz</qqqq>”', '[role=status]');

  await searchFor('I forgot my pasword');
  await shows(page, /password/i, '#search-results li:first-child a');
  await assertForEverybody(page);
  await Promise.all([page.waitForNavigation(), page.click('#search-results a')]);
  await shows(page, /password/i, ':target');
  assert.deepEqual(browser.faults, []);
});
