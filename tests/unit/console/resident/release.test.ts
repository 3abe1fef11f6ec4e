import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReleaseFollower, type OpenPage } from '../../../../console/resident/release/release-follower.ts';
import { parseRelease } from '../../../../console/resident/release/release.ts';
import { isEarthquakeRecent, keepsSoundOnReload } from '../../../../console/resident/release/reload-safety.ts';

const MINUTE_MS = 60_000;
const STEP_MS = 10_000;

/** A page of one release on a server of another. */
function openPage(changes: Partial<OpenPage> = {}) {
  let uptimeMs = 0;
  let reload: { atMinute: number; reloads: number } | undefined;
  const follower = new ReleaseFollower({
    running: ['old'],
    reloads: 0,
    uptimeMs: () => uptimeMs,
    chance: () => 0.5,
    loadServed: () => Promise.resolve(['new']),
    preload: () => Promise.resolve(true),
    isBusy: () => false,
    isInUse: () => false,
    survivesReload: () => true,
    reload: (reloads) => void (reload = { atMinute: uptimeMs / MINUTE_MS, reloads }),
    ...changes,
  });
  async function run(minutes = 20) {
    for (const endMs = uptimeMs + minutes * MINUTE_MS; uptimeMs < endMs; uptimeMs += STEP_MS) {
      if (reload === undefined) await follower.step();
    }
    return reload;
  }
  return { follower, run };
}

test('pages take up another release, spread over five minutes', async () => {
  assert.deepEqual(await openPage({ chance: () => 0 }).run(), { atMinute: 2.5, reloads: 1 });
  assert.deepEqual(await openPage({ chance: () => 1 }).run(), { atMinute: 7.5, reloads: 1 });
});

test('a page whose server has restarted looks sooner, unless it has just reloaded', async () => {
  const pages = [openPage({ chance: () => 1 }), openPage({ chance: () => 1, reloads: 1 })];
  for (const { follower } of pages) follower.checkSoon();
  assert.deepEqual([(await pages[0]!.run())?.atMinute, (await pages[1]!.run())?.atMinute], [2, 17]);
});

test('a page stays as it is unless a reload is needed and safe', async () => {
  let turn = 0;
  let isWarning = false;
  let isDown = false;
  const cases: Record<string, Partial<OpenPage>> = {
    'same release': { running: ['new'] },
    'captive portal': { loadServed: () => Promise.resolve(parseRelease('<script src="/assets/login.js"></script>')) },
    'processes in turn': { loadServed: () => Promise.resolve([turn++ % 3 === 0 ? 'old' : 'new']) },
    'missing script': { preload: () => Promise.resolve(false) },
    typing: { isInUse: () => true },
    warning: { isBusy: () => true, loadServed: () => assert.fail('asked during a warning') },
    'warning during the download': { preload: () => Promise.resolve((isWarning = true)), isBusy: () => isWarning },
    'outage during the download': {
      preload: () => Promise.resolve((isDown = true)),
      loadServed: () => Promise.resolve(isDown ? [] : ['new']),
    },
  };
  for (const [name, changes] of Object.entries(cases)) {
    const { follower, run } = openPage(changes);
    assert.deepEqual([await run(), follower.needsTap.value], [undefined, false], name);
  }
});

test('reloads that bring the old page again become ever rarer', async () => {
  assert.deepEqual(await openPage({ reloads: 1 }).run(30), { atMinute: 20, reloads: 2 });
  assert.deepEqual(await openPage({ reloads: 3 }).run(70), { atMinute: 65, reloads: 4 });
});

test('a page that would lose its alarm asks for a tap, while the other release is served', async () => {
  let served = ['new'];
  const { follower, run } = openPage({ survivesReload: () => false, loadServed: () => Promise.resolve(served) });
  assert.deepEqual([await run(), follower.needsTap.value], [undefined, true]);
  served = ['old'];
  assert.deepEqual([await run(), follower.needsTap.value], [undefined, false]);
  served = ['new'];
  await run();
  await follower.accept();
  assert.equal((await run(0))?.reloads, 0);
});

test('an earthquake holds a reload back for 30 minutes, and a drill for two', () => {
  const heldAt = (purpose: string) =>
    [-1, 1, 29, 30].filter((minute) => isEarthquakeRecent({ purpose, endsMs: 0 }, minute * MINUTE_MS));
  assert.deepEqual(heldAt('actual'), [-1, 1, 29]);
  assert.deepEqual(heldAt('drill'), [-1, 1]);
  assert.ok(isEarthquakeRecent({ purpose: 'actual', endsMs: 0, withdrawnMs: 40 * MINUTE_MS }, 41 * MINUTE_MS));
});

test('only a recent desktop Chrome is trusted to keep its sound', () => {
  const trusted = ['Chrome/150.0.0.0 Safari/537.36'];
  const others = [
    'Chrome/151.0.0.0 Mobile Safari/537.36',
    'Chrome/138.0.0.0 Safari/537.36',
    'Chrome/150.0.0.0 Safari/537.36 Edg/150.0.0.0',
    'Version/4.0 Chrome/150.0.0.0 Mobile Safari/537.36',
    'CriOS/150.0.0.0 Mobile/15E148 Safari/604.1',
    'Version/26.0 Safari/605.1.15',
  ];
  assert.deepEqual(
    [...trusted, ...others].filter((name) => keepsSoundOnReload(`(KHTML, like Gecko) ${name}`)),
    trusted,
  );
});
