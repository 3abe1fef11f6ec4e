import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pointAtBearing } from '../../../core/geo/position.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { PHONE } from '../../support/console-browser.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { OTHER_BROWSERS, type OtherPage } from '../../support/other-browsers.ts';
import { openApi } from '../../support/running-api.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

/** An M8 is light shaking here, after 108 s: time enough for a browser on a busy machine. */
const TOWN = { place: 'Villa Lejana', ...pointAtBearing(EPICENTRE, 0, 400_000) };
const DEADLINE_MS = 60_000;

const shows = (page: OtherPage, expected: RegExp, selector: string): Promise<string> =>
  eventually(async () => {
    const text = String(await page.evaluate(`document.querySelector('${selector}')?.innerText.replace(/\\s+/g, ' ')`));
    assert.match(text, expected);
    return text;
  }, DEADLINE_MS);

const readCountdown = async (page: OtherPage): Promise<number> =>
  Number.parseInt(await shows(page, /^\d+ s$/, '[role=timer]'), 10);

/** The warning covers the screen, and none of its text needs scrolling. */
async function assertFillsScreen(page: OtherPage): Promise<void> {
  const layout = await page.evaluate(`((warning) => ({
    width: innerWidth,
    scrollWidth: document.documentElement.scrollWidth,
    corners: [[1, 1], [innerWidth - 1, innerHeight - 1]].map(([x, y]) => warning.contains(document.elementFromPoint(x, y))),
    cutOff: [...warning.querySelectorAll('h1, p, button')].filter((each) => {
      const { left, right, bottom } = each.getBoundingClientRect();
      return left < 0 || right > innerWidth || bottom > innerHeight || each.scrollWidth > each.clientWidth;
    }).map((each) => each.innerText),
  }))(document.querySelector('main.warning'))`);
  assert.deepEqual(layout, { width: PHONE.width, scrollWidth: PHONE.width, corners: [true, true], cutOff: [] });
}

for (const { name, missing, visit } of OTHER_BROWSERS) {
  test(`${name} shows a warning, its countdown and its cancellation`, { skip: missing }, async () => {
    const port = String(await findFreePort());
    await using api = await openApi({
      TELLTALE_API_PUBLIC_PAGE: 'true',
      TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${port}`,
    });
    const { stores } = api;
    await Promise.all([projectQuorums(stores.redis), storeQuorums(stores.database)]);
    await using broadcaster = await startBroadcasterHere(stores.server.url, {
      TELLTALE_BROADCASTER_PUBLIC: 'true',
      TELLTALE_BROADCASTER_PORT: port,
    });
    await using _storing = await startStoringAlerts(stores);
    using log = new TestAlertLog(stores.server.url);

    await visit(`${api.url}/public?lang=en&place=${TOWN.place}&lat=${TOWN.lat}&lon=${TOWN.lon}`, async (page) => {
      await shows(page, /Your place: Villa Lejana/, 'main');
      await eventually(async () =>
        assert.ok((await broadcaster.metric('ws_connections')) > 0, 'the page has no socket'),
      );
      const quorum = quorumOf('earthquake', 'coast');
      assert.ok(quorum.evidence);
      const quake = { ...quorum, evidence: { ...quorum.evidence, shaking: shakingOfMagnitude(EPICENTRE, 8) } };
      await log.append('raised', quake);

      await shows(page, /^Earthquake Drop, cover and hold on$/, 'main.warning h1');
      await shows(page, /Light shaking expected in Villa Lejana/, 'main.warning');
      const first = await readCountdown(page);
      assert.ok(first <= 108, `${first} s is later than the S wave`);
      await eventually(async () => assert.ok((await readCountdown(page)) < first, `the countdown stays at ${first} s`));
      await assertFillsScreen(page);

      await log.append('cancelled', quake);
      await shows(page, /^Warning cancelled$/, 'main.warning h1');
      assert.equal(await page.evaluate(`document.querySelector('[role=timer]')`), null);
      await assertFillsScreen(page);

      // Errors are reported in order, so this one follows all that the page has caused.
      await page.evaluate(`void setTimeout(() => { throw new Error('end of the test'); })`);
      await eventually(async () => assert.match((await page.readFaults()).join(), /end of the test/));
      assert.deepEqual((await page.readFaults()).slice(0, -1), []);
    });
  });
}
