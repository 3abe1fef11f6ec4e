import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AxeResults, RunOptions } from 'axe-core';
import type { Page } from 'puppeteer-core';
import {
  DRAFT,
  DEADLINE_MS,
  describePage,
  ConsoleBrowser,
  readTexts,
  untilFound,
  untilTrue,
  visibleText,
  visibleTexts,
  wear,
} from '../../testbed/browser/console-browser.ts';
import { enableMaps } from '../../testbed/browser/draft-page.ts';
import { borrowChromium } from './chromium.ts';
import { eventually } from './eventually.ts';
import { sweep } from './sweeps.ts';

export { enableMaps };

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
export const PHONE = { width: 360, height: 740 };
const ALL_RULES: RunOptions = { resultTypes: ['violations'], selectors: false };
/**
 * Another theme changes colours alone. The sample takes the dark one, because a colour that bypasses the tokens is
 * chosen to suit the light one.
 */
const CHECKS = sweep<readonly (readonly ['light' | 'dark', RunOptions])[]>({
  sample: [['dark', ALL_RULES]],
  whole: [
    ['light', ALL_RULES],
    ['dark', { ...ALL_RULES, runOnly: ['color-contrast', 'link-in-text-block'] }],
  ],
});

export async function openConsoleBrowser(origin: string): Promise<ConsoleBrowser> {
  const { chromium, release } = await borrowChromium();
  return new ConsoleBrowser(chromium, origin, 'draft', () => Promise.resolve(release()));
}

/** For a page with a map on which the test asserts nothing. */
export async function enableMapsInWholeSweep(page: Page): Promise<AsyncDisposable | undefined> {
  return sweep({ sample: false, whole: true }) ? await enableMaps(page) : undefined;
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
  const text = `${readTexts(selector)}.join('\\n')`;
  const quoted = JSON.stringify(expected);
  const find =
    typeof expected === 'string'
      ? `${text}.includes(${quoted}) && ${quoted}`
      : `${String(expected)}.exec(${text})?.[0]`;
  try {
    return String(await untilFound(page, find));
  } catch (cause) {
    const found = (await visibleTexts(page, selector)).join('\n');
    const instead = found || `nothing in ${selector}, on a page with: ${await visibleText(page)}`;
    throw new Error(`no "${String(expected)}" at ${describePage(page)}:\n${instead}`, { cause });
  }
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

async function findViolations(page: Page, options: RunOptions): Promise<string[]> {
  if ((await page.evaluate('typeof axe')) === 'undefined') await page.evaluate(AXE);
  const run = `axe.run(${JSON.stringify(options)}).then(({ violations }) => violations)`;
  const violations = (await page.evaluate(run)) as AxeResults['violations'];
  return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 120)).join(' | ')}`);
}

/** What a machine can see of what people with a screen reader, weak eyes or a small screen need. */
export async function assertForEverybody(page: Page): Promise<void> {
  const path = new URL(page.url()).pathname;
  for (const [theme, options] of CHECKS) {
    await wear(page, theme);
    assert.deepEqual(await findViolations(page, options), [], `${path}, ${theme}`);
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
