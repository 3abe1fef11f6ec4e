import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AxeResults, RunOptions } from 'axe-core';
import type { Page } from 'puppeteer-core';
import { openChromium } from '../../testbed/browser/chromium.ts';
import {
  DRAFT,
  DEADLINE_MS,
  describePage,
  ConsoleBrowser,
  untilTrue,
  visibleText,
  visibleTexts,
  wear,
} from '../../testbed/browser/console-browser.ts';
import { closeChromium } from './chromium.ts';
import { eventually } from './eventually.ts';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
export const PHONE = { width: 360, height: 740 };
/** Another theme changes colours alone. */
const CHECKS: readonly (readonly ['light' | 'dark', RunOptions])[] = [
  ['light', { resultTypes: ['violations'], selectors: false }],
  ['dark', { resultTypes: ['violations'], selectors: false, runOnly: ['color-contrast', 'link-in-text-block'] }],
];

/** The browser's CPU time counts towards the test file. */
export async function openConsoleBrowser(origin: string, detail: 'draft' | 'full' = 'draft'): Promise<ConsoleBrowser> {
  const chromium = await openChromium();
  return new ConsoleBrowser(chromium, origin, detail, () => closeChromium(chromium));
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

/**
 * Leaves the next document's first requests for this path without a response, as a stalled connection would. Returns a
 * function that waits for them, since an earlier action would have its own request stalled instead.
 */
export async function stallRequests(page: Page, path: string, count = 1): Promise<() => Promise<void>> {
  let [isNextDocument, stalled] = [false, 0];
  page.on('request', (request) => {
    isNextDocument ||= request.isNavigationRequest();
    if (isNextDocument && stalled < count && new URL(request.url()).pathname === path) stalled += 1;
    else void request.continue();
  });
  await page.setRequestInterception(true);
  return () => eventually(() => assert.equal(stalled, count, `too few requests for ${path}`), DEADLINE_MS);
}

/** Delays this document's GET requests for the path until disposed, as a slow connection would. */
export async function holdLoads(page: Page, path: string): Promise<AsyncDisposable> {
  await page.evaluate(`{
    const send = fetch;
    const released = new Promise((resolve) => (globalThis.releaseLoads = resolve));
    globalThis.fetch = async (url, options) => {
      const isLoad = (options?.method ?? 'GET') === 'GET';
      if (isLoad && new URL(url, location.href).pathname === ${JSON.stringify(path)}) await released;
      return await send(url, options);
    };
  }`);
  return { [Symbol.asyncDispose]: () => page.evaluate('releaseLoads()').then(() => undefined) };
}

/** Of the first that fits; empty without one. */
export async function textOf(page: Page, selector: string): Promise<string> {
  return String(await page.evaluate(`document.querySelector(${JSON.stringify(selector)})?.textContent ?? ''`));
}

/** Browser code: the visible elements that a user can reach, which the innermost modal dialog limits to its own. */
const reachable = (selector: string): string =>
  `[...([...document.querySelectorAll('dialog:modal')].at(-1) ?? document).querySelectorAll(${JSON.stringify(selector)})]
    .filter((each) => each.checkVisibility() && !each.disabled)`;

/** Browser code: the element with exactly this text or ARIA label, or else the first whose text starts with it. */
const findByName = (selector: string, name: string): string => `((all, name) => {
  const nameOf = (each) => (each.ariaLabel ?? each.innerText).trim();
  return all.find((each) => nameOf(each).split('\\n')[0].trim() === name) ?? all.find((each) => nameOf(each).startsWith(name));
})(${reachable(selector)}, ${JSON.stringify(name)})`;

/**
 * Finds an element and acts on it in one step, so that no render or layout shift comes between. A dialog is mounted
 * a frame before it opens and a frame after it closes, and would then take the focus or undo the action.
 */
async function actOn(page: Page, name: string, find: string, action: string): Promise<void> {
  const act = `((element) => Boolean(element) && (${action}, true))(${find})`;
  await untilTrue(page, name, `document.querySelector('dialog:not([open])') === null && ${act}`);
}

const CLICK = 'element.focus(), element.click()';
const SELECT_TEXT = 'element.focus(), element.select()';

/** Clicks the first button whose text starts with this. */
export async function press(page: Page, name: string): Promise<void> {
  const find = `${reachable('button')}.find((each) => each.innerText.trim().startsWith(${JSON.stringify(name)}))`;
  await actOn(page, name, find, CLICK);
}

/** Clicks the first element that matches, once nothing covers it. */
export async function clickOn(page: Page, selector: string): Promise<void> {
  const find = `${reachable(selector)}.slice(0, 1).find((element) => {
    element.scrollIntoView({ block: 'center' });
    const [{ x, y, width, height }] = element.getClientRects();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  })`;
  await actOn(page, selector, find, CLICK);
}

/** Clicks the link, button, checkbox or list option with this name. */
export async function click(page: Page, name: string): Promise<void> {
  const clickable = 'a, button, summary, [role=option], [type=checkbox], label:has([type=checkbox], [type=radio])';
  await actOn(page, name, findByName(clickable, name), CLICK);
}

/** Opens a rule template, also one that is folded away. */
export async function chooseTemplate(page: Page, name: string): Promise<void> {
  const find = `[...document.querySelectorAll('.template b')].find((each) => each.textContent === ${JSON.stringify(name)})`;
  await actOn(page, name, find, 'element.click()');
}

const findField = (label: string): string =>
  `((found) => found?.control ?? found)(${findByName('label, :is(input, select, textarea)[aria-label]', label)})`;

/** Replaces the text of the field with this label. */
export async function fill(page: Page, label: string, text: string): Promise<void> {
  await actOn(page, label, findField(label), SELECT_TEXT);
  await page.keyboard.sendCharacter(text);
}

/** Replaces the text of the first input whose label starts with this, key by key. */
export async function type(page: Page, label: string, text: string): Promise<void> {
  const isLabelled = `(each) => each.closest('label').textContent.trim().startsWith(${JSON.stringify(label)})`;
  await actOn(page, label, `${reachable('label input')}.find(${isLabelled})`, SELECT_TEXT);
  await page.keyboard.type(text);
}

/** Selects the option that starts with this text in the `<select>` with this label. */
export async function choose(page: Page, label: string, option: string): Promise<void> {
  const find = `[...(${findField(label)}?.options ?? [])].find(({ text }) => text.startsWith(${JSON.stringify(option)}))`;
  const select = `element.selected = true, element.closest('select').dispatchEvent(new Event('change', { bubbles: true }))`;
  await actOn(page, `${label}: ${option}`, find, select);
}

/**
 * Waits until a visible element contains the text, and returns the match. A failure shows what the elements contain
 * instead, or the whole page if there is none.
 */
export async function shows(page: Page, expected: string | RegExp, selector = 'body'): Promise<string> {
  return await eventually(async () => {
    const text = (await visibleTexts(page, selector)).join('\n');
    const found = typeof expected === 'string' ? text.includes(expected) && expected : expected.exec(text)?.[0];
    if (found) return found;
    const instead = text || `nothing in ${selector}, on a page with: ${await visibleText(page)}`;
    return assert.fail(`no "${String(expected)}" at ${describePage(page)}:\n${instead}`);
  }, DEADLINE_MS);
}

/** Saves the limit in the value panel, and closes the panel if warnings keep it open. */
export async function saveLimit(page: Page): Promise<void> {
  await press(page, 'Save limit');
  await shows(page, 'Limit saved');
  await page.evaluate(`document.querySelector('.value-panel')?.close()`);
}

/** Clicks a button that starts a download, and returns the file's text. */
export async function download(page: Page, name: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-download-'));
  const session = await page.browser().target().createCDPSession();
  try {
    const { id } = page.browserContext();
    const context = id === undefined ? {} : { browserContextId: id };
    await session.send('Browser.setDownloadBehavior', { behavior: 'allow', downloadPath: folder, ...context });
    await click(page, name);
    return await eventually(async () => {
      const file = (await readdir(folder)).find((each) => !/^\.|\.crdownload$/.test(each));
      assert.ok(file !== undefined, `"${name}" downloaded nothing`);
      return await readFile(join(folder, file), 'utf8');
    }, DEADLINE_MS);
  } finally {
    await session.detach();
    await rm(folder, { recursive: true });
  }
}

/** Tabs to what has this name, as somebody without a mouse. */
export async function pressByKeyboard(page: Page, name: string): Promise<void> {
  await untilTrue(page, name, `${findByName('a, button', name)} !== undefined`);
  for (let steps = 0; steps < 60; steps++) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate('document.activeElement.textContent.trim()');
    if (focused !== name) continue;
    await page.keyboard.press('Enter');
    return;
  }
  assert.fail(`nobody can reach "${name}" by the keyboard`);
}

/** In both themes and on a phone: what a machine can see of what people with a screen reader or a small screen need. */
export async function assertForEverybody(page: Page): Promise<void> {
  const path = new URL(page.url()).pathname;
  if ((await page.evaluate('typeof axe')) === 'undefined') await page.evaluate(AXE);
  for (const [theme, options] of CHECKS) {
    await wear(page, theme);
    const run = `axe.run(${JSON.stringify(options)}).then(({ violations }) => violations)`;
    const violations = (await page.evaluate(run)) as AxeResults['violations'];
    const found = violations.map(
      ({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join(' | ')}`,
    );
    assert.deepEqual(found, [], `${path}, ${theme}`);
  }
  await page.setViewport({ ...DRAFT, ...PHONE });
  // Plots are drawn anew for it.
  await eventually(async () => {
    const sideways = Number(await page.evaluate('document.documentElement.scrollWidth - innerWidth'));
    assert.ok(sideways <= 0, `${path} scrolls sideways by ${sideways} px`);
    const cut = await page.evaluate(`[...document.querySelectorAll('.warned-places b')]
      .filter((time) => time.getBoundingClientRect().right > innerWidth).map((time) => time.parentElement.textContent)`);
    assert.deepEqual(cut, [], `${path} cuts off when the shaking arrives`);
  });
  await page.setViewport(DRAFT);
}

/** How many colours the canvas of the map has, without what lies above it: one is an empty map. */
export async function countColoursOfMap(page: Page): Promise<number> {
  const canvas = await page.waitForSelector('.map canvas');
  assert.ok(canvas);
  const show = (visibility: string) =>
    page.evaluate(`for (const node of document.querySelectorAll('.overlay, .over'))
    node.style.visibility = '${visibility}'`);
  await show('hidden');
  const picture = await canvas.screenshot({ encoding: 'base64' });
  await show('');
  return Number(
    await page.evaluate(`(async () => {
      const image = new Image();
      image.src = 'data:image/png;base64,${picture}';
      await image.decode();
      const canvas = new OffscreenCanvas(image.width, image.height);
      const pen = canvas.getContext('2d');
      pen.drawImage(image, 0, 0);
      return new Set(new Uint32Array(pen.getImageData(0, 0, image.width, image.height).data.buffer)).size;
    })()`),
  );
}
