import type { Page } from 'puppeteer-core';

/** Software WebGL takes seconds of CPU time for each map, so a page shows the console's fallback until `enableMaps`. */
const WITHOUT_WEBGL = `{
  const { getContext } = HTMLCanvasElement.prototype;
  HTMLCanvasElement.prototype.getContext = function (kind, ...options) {
    return kind.startsWith('webgl') && window.name !== 'maps' ? null : getContext.call(this, kind, ...options);
  };
}`;

/**
 * `pollNow()` sends the polls of console/api/use-resource.ts ahead of their time. They are the timers that check the
 * page's visibility, so toasts and timeouts are unaffected. So is a poll that no test could wait for.
 */
const EARLY_POLLS = `{
  const [start, cancel] = [setTimeout, clearTimeout];
  const polls = new Map();
  window.setTimeout = (run, ms, ...rest) => {
    if (!(ms > 1000 && ms <= 30_000 && String(run).includes('visibilitychange'))) return start(run, ms, ...rest);
    const timer = start(() => (polls.delete(timer), run()), ms);
    polls.set(timer, run);
    return timer;
  };
  window.clearTimeout = (timer) => void (polls.delete(timer), cancel(timer));
  window.pollNow = () => [...polls].forEach(([timer, run]) => (clearTimeout(timer), run()));
}`;

/** Prepares the page's next documents for tests, which need no maps and should not wait for polls. */
export async function makeDraft(page: Page): Promise<void> {
  await page.evaluateOnNewDocument([WITHOUT_WEBGL, EARLY_POLLS].join('\n'));
}

/** Maps that the page opens are drawn until the result is disposed of. The tab's name survives a reload. */
export async function enableMaps(page: Page): Promise<AsyncDisposable> {
  await page.evaluate(`window.name = 'maps'`);
  return {
    [Symbol.asyncDispose]: async () => {
      if (!page.isClosed()) await page.evaluate(`window.name = ''`);
    },
  };
}

/** Makes a draft page ask the API now, instead of in some seconds. */
export async function pollNow(page: Page): Promise<void> {
  await page.evaluate('window.pollNow?.()');
}
