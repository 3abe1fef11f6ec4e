import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'puppeteer-core';
import { openChromium } from '../../testbed/browser/chromium.ts';
import { countCpuBeforeClosing } from './file-account.ts';
/** The compiled client, which a page loads as a browser does. */
const CLIENT = fileURLToPath(new URL('../../clients/js/src/', import.meta.url));

export const closeChromium = (browser: Browser): Promise<void> => countCpuBeforeClosing(() => browser.close());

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
  const chromium = await openChromium();
  const close = async (): Promise<void> => {
    await closeChromium(chromium);
    server.closeAllConnections();
    server.close();
  };
  try {
    const page = await chromium.newPage();
    await page.goto(origin);
    return { page, origin, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
