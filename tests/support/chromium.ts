import { mkdtemp, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { once } from 'node:events';
import { Socket, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'puppeteer-core';
import { openChromium, PIPE } from '../../testbed/browser/chromium.ts';
import { countCpuBeforeClosing } from './file-account.ts';
import { requireVariable } from './require-variable.ts';

/** The compiled client, which a page loads as a browser does. */
const CLIENT = fileURLToPath(new URL('../../clients/js/src/', import.meta.url));

export const closeChromium = (browser: Browser): Promise<void> => countCpuBeforeClosing(() => browser.close());

/** The Chromium that the tests of this process share, and how many of them use it now. */
let shared: Promise<Browser> | undefined;
let borrowers = 0;

async function openSharedChromium(): Promise<Browser> {
  // The runner removes this folder. Puppeteer would leave its own behind, because nothing closes this browser.
  const profile = await mkdtemp(join(requireVariable('TELLTALE_TEST_DATA'), 'chromium-'));
  return await openChromium('any', [PIPE, `--user-data-dir=${profile}`]);
}

function keepProcessAlive(chromium: Browser, isKept: boolean): void {
  const child = chromium.process();
  const pipes = child?.stdio.filter((pipe) => pipe instanceof Socket) ?? [];
  for (const handle of [child, ...pipes]) handle?.[isKept ? 'ref' : 'unref']();
}

/** Lends the process's Chromium until `release`. Open pages in contexts of your own, and close those. */
export async function borrowChromium(): Promise<{ readonly chromium: Browser; readonly release: () => void }> {
  const earlier = shared;
  shared = (async () => {
    const running = await earlier?.catch(() => undefined);
    return running?.connected === true ? running : await openSharedChromium();
  })();
  const chromium = await shared;
  borrowers += 1;
  keepProcessAlive(chromium, true);
  const release = (): void => {
    borrowers -= 1;
    keepProcessAlive(chromium, borrowers > 0);
  };
  return { chromium, release };
}

/** A page in a real browser that has loaded the client from a server of its own. */
export interface ClientPage extends AsyncDisposable {
  readonly page: Page;
  /** Of the page. */
  readonly origin: string;
}

export async function openClientPage(): Promise<ClientPage> {
  const server = createServer((request, response) => {
    const [, name] = /^\/(?:client|(?=core\/))([a-z/-]+\.js)$/.exec(request.url ?? '') ?? [];
    if (name === undefined) {
      response.writeHead(200, { 'content-type': 'text/html' }).end('<!doctype html><title>Alerts</title>');
      return;
    }
    readFile(join(CLIENT, name.startsWith('core/') ? '../../..' : '', name)).then(
      (script) => response.writeHead(200, { 'content-type': 'text/javascript' }).end(script),
      () => response.writeHead(404).end(),
    );
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { chromium, release } = await borrowChromium();
  const context = await chromium.createBrowserContext();
  const close = async (): Promise<void> => {
    await context.close().finally(release);
    server.closeAllConnections();
    server.close();
  };
  try {
    const page = await context.newPage();
    await page.goto(origin);
    return { page, origin, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
