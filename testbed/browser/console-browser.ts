import type { Browser, BrowserContext, Page } from 'puppeteer-core';
import { eventually } from '../eventually.ts';
import { makeDraft, pollNow } from './draft-page.ts';

export const WIDE = { width: 1280, height: 800 };
/** Laid out alike, with a quarter of the dots: a processor draws each one. */
export const DRAFT = { ...WIDE, deviceScaleFactor: 0.5 };
export const DEADLINE_MS = 60_000;

/** The error responses that each page has received. A toast that reports one is gone by the time a wait fails. */
const errorResponses = new WeakMap<Page, string[]>();

export const describePage = (page: Page): string => [page.url(), ...(errorResponses.get(page) ?? [])].join(', after ');

/** A sign-in link works once, so a navigation before the console has stored the session leaves the page signed out. */
async function untilLinkUsed(page: Page): Promise<void> {
  const response = await page.waitForResponse((each) => each.url().endsWith('/v1/sessions') && each.status() < 500);
  if (response.ok()) await page.waitForSelector('header.top');
}

/** Chromium with the console of a platform. Each page has a browser context of its own, as if it were somebody else's machine. */
export class ConsoleBrowser implements AsyncDisposable {
  readonly #faults: string[] = [];
  /** Paths for which a busy API had no time, and which it has not answered since. */
  readonly #unanswered = new Set<string>();
  readonly #contexts: BrowserContext[] = [];
  readonly #chromium: Browser;
  readonly #origin: string;
  readonly #isDraft: boolean;
  readonly #close: () => Promise<void>;

  /** @param detail full where pictures are taken or frames are measured; a draft does not move either */
  constructor(chromium: Browser, origin: string, detail: 'draft' | 'full', close = () => chromium.close()) {
    this.#chromium = chromium;
    this.#origin = origin;
    this.#isDraft = detail === 'draft';
    this.#close = close;
  }

  /** What no page may do: errors, requests that leave the origin, reports of the policy. */
  get faults(): readonly string[] {
    return [...this.#faults, ...[...this.#unanswered].map((path) => `${path}: 503, and no answer since`)];
  }

  /** @param address a path, or a link that signs in */
  async open(address: string): Promise<Page> {
    const context = await this.#chromium.createBrowserContext();
    this.#contexts.push(context);
    const page = await context.newPage();
    page.setDefaultTimeout(DEADLINE_MS);
    await page.setViewport(this.#isDraft ? DRAFT : WIDE);
    if (this.#isDraft) await Promise.all([wear(page, 'light'), makeDraft(page)]);
    const note = (fault: string): void => void this.#faults.push(`${page.url()}: ${fault}`);
    // Leaves a page with unsaved input, unless the test answers the question itself.
    page.on('dialog', (dialog) => void (page.listenerCount('dialog') === 1 && dialog.accept()));
    // A page that has been left no longer repeats its requests.
    page.on('framenavigated', () => this.#unanswered.clear());
    page.on('pageerror', (error) => note(String(error)));
    page.on('console', (message) => {
      if (message.type() === 'error' && !message.text().includes('status of 503')) note(message.text());
    });
    const errors: string[] = [];
    errorResponses.set(page, errors);
    page.on('response', (response) => {
      const { pathname } = new URL(response.url());
      if (response.status() >= 400) errors.push(`${response.status()} for ${response.request().method()} ${pathname}`);
      if (response.status() === 503) this.#unanswered.add(pathname);
      else this.#unanswered.delete(pathname);
    });
    page.on('request', (request) => {
      const url = request.url();
      if (!url.startsWith(this.#origin) && !/^(blob|data):/.test(url)) note(`asks ${url}`);
    });
    const url = new URL(address, this.#origin);
    await Promise.all([url.hash.startsWith('#welcome=') && untilLinkUsed(page), page.goto(url.href)]);
    return page;
  }

  /** Another page for whoever is signed in there, as by a link of the page before. The same one is loaded anew. */
  async go(page: Page, path: string): Promise<void> {
    const { href, pathname } = new URL(path, this.#origin);
    const isOther = pathname !== new URL(page.url()).pathname;
    if (!isOther || (await page.$('header.top')) === null) return await this.load(page, path);
    await page.evaluate(`{
      window.left = document.querySelector('#main');
      const link = Object.assign(document.createElement('a'), { href: ${JSON.stringify(href)} });
      document.body.append(link);
      link.click();
      link.remove();
    }`);
    await page.waitForFunction('!left.isConnected', { polling: 'mutation' });
    await untilLoaded(page);
  }

  /** As whoever comes by the address. */
  async load(page: Page, path: string): Promise<void> {
    await page.goto(new URL(path, this.#origin).href);
    await page.waitForSelector('header.top');
    await untilLoaded(page);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // A test may have closed a context itself.
    await Promise.allSettled(this.#contexts.map((context) => context.close()));
    await this.#close();
  }
}

export async function says(page: Page, text: string): Promise<void> {
  await untilTrue(page, text, `document.body.innerText.includes(${JSON.stringify(text)})`);
}

/** The pauses of one round of tries, which takes about half a second. */
const PAUSES_MS = [10, 15, 20, 25, 30, 40, 50, 60, 80, 80, 80, 80];
/** A wait that outlasts a debounce is probably for the console's next poll. The gaps grow, in case it is not. */
const ROUNDS_WITH_POLL = [2, 4, 8, 16];

/**
 * Repeats browser code until its result is truthy, across navigations, and returns that. The page does the repeating,
 * which costs less than a message for each try. `waitForFunction` would run an action again in the document that the
 * action has opened.
 */
export async function untilFound(page: Page, code: string): Promise<unknown> {
  const round = `(async () => {
    for (const pauseMs of [${PAUSES_MS.join()}]) {
      const found = ${code};
      if (found) return found;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  })()`;
  let rounds = 0;
  return await eventually(async () => {
    const found = await page.evaluate(round);
    if (found !== undefined) return found;
    rounds += 1;
    if (ROUNDS_WITH_POLL.includes(rounds)) await pollNow(page);
    throw new Error(`not found in ${rounds} rounds`);
  }, DEADLINE_MS);
}

/** Repeats browser code until it is true. A failure includes the page's text. */
export async function untilTrue(page: Page, name: string, code: string): Promise<void> {
  try {
    await untilFound(page, code);
  } catch (cause) {
    throw new Error(`no "${name}" at ${describePage(page)}:\n${await visibleText(page)}`, { cause });
  }
}

/** Browser code: the text of each visible element that matches, with all white space reduced to single spaces. */
export const readTexts = (selector: string): string => `[...document.querySelectorAll(${JSON.stringify(selector)})]
  .filter((each) => each.checkVisibility())
  .map((each) => (each.innerText ?? each.textContent).replace(/\\s+/g, ' ').trim())`;

export async function visibleTexts(page: Page, selector: string): Promise<string[]> {
  return (await page.evaluate(readTexts(selector))) as string[];
}

export const visibleText = async (page: Page): Promise<string> => (await visibleTexts(page, 'body')).join('');

/**
 * Waits until the page has its data. A backtest's progress does not count: it begins after a delay, and never ends in a
 * test without a job runner.
 */
export async function untilLoaded(page: Page): Promise<void> {
  await page.waitForSelector('#main h1');
  // Not at each frame, as is usual: a tab behind another one draws none.
  const busy = `document.querySelector('[aria-busy=true]:not(:has(progress))')`;
  await page.waitForFunction(`${busy} === null`, { polling: 'mutation' }).catch(async (cause: unknown) => {
    throw new Error(`still loading: ${String(await page.evaluate(`${busy}?.parentElement.outerHTML`))}`, { cause });
  });
}

export async function wear(page: Page, theme: 'light' | 'dark'): Promise<void> {
  await page.emulateMediaFeatures([
    { name: 'prefers-color-scheme', value: theme },
    // Colours change at once.
    { name: 'prefers-reduced-motion', value: 'reduce' },
  ]);
}
