/** Firefox and WebKitGTK, each with one page of a phone's size. Neither can reach anything but loopback. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from 'puppeteer-core';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess, type ProcessSpec } from '../../runtime/process/running-process.ts';
import { signalAll } from '../../testbed/stack/child.ts';
import { findDescendants } from '../../testbed/stack/process-tree.ts';
import { PHONE } from './console-browser.ts';
import { endWithTests } from './end-with-tests.ts';
import { eventually } from './eventually.ts';
import { countCpuBeforeClosing } from './file-account.ts';
import { HookReceiver } from './hook-receiver.ts';
import { findProgram } from './other-programs.ts';

export interface OtherPage {
  evaluate(expression: string): Promise<unknown>;
  /** Uncaught errors and violations of the content security policy. */
  readFaults(): Promise<readonly string[]>;
}

export interface OtherBrowser {
  readonly name: string;
  /** The reason to skip its tests, if it is not installed. */
  readonly missing: string | false;
  /** Closes the browser once `use` has ended. */
  readonly visit: (url: string, use: (page: OtherPage) => Promise<void>) => Promise<void>;
}

const DEADLINE_MS = 120_000;

/** Puppeteer's profile already turns off updates, telemetry and Safe Browsing. */
const OFFLINE_FIREFOX = {
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'browser.region.update.enabled': false,
  'browser.region.network.url': '',
  'dom.push.connection.enabled': false,
  'extensions.systemAddon.update.enabled': false,
  'toolkit.telemetry.enabled': false,
  // No name is looked up, over DNS or HTTPS, and no request bypasses the proxy when that fails.
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.proxy.failover_direct': false,
  'network.proxy.allow_bypass': false,
};

/** Takes the requests for any host but loopback, and forwards none. */
async function startDeadEndProxy(): Promise<HookReceiver> {
  const proxy = new HookReceiver();
  proxy.respond = () => ({ status: 403 });
  return await proxy.start();
}

/** An empty home, and no connection to the desktop of whoever runs the tests. */
const isolatedEnvironment = () => ({
  PATH: process.env['PATH'],
  HOME: mkdtempSync(join(tmpdir(), 'telltale-browser-')),
  LANG: 'en_US.UTF-8',
  DBUS_SESSION_BUS_ADDRESS: 'disabled:',
  DBUS_SYSTEM_BUS_ADDRESS: 'disabled:',
  NO_AT_BRIDGE: '1',
});

const visitInFirefox: OtherBrowser['visit'] = async (url, use) => {
  await using proxy = await startDeadEndProxy();
  const firefox = await launch({
    browser: 'firefox',
    executablePath: findProgram('firefox-esr') ?? assert.fail('Firefox is missing'),
    timeout: DEADLINE_MS,
    defaultViewport: PHONE,
    // Also makes a release build accept the profile's dummy address for its remote settings.
    env: { ...isolatedEnvironment(), MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1' },
    extraPrefsFirefox: {
      ...OFFLINE_FIREFOX,
      'network.proxy.type': 1,
      'network.proxy.http': '127.0.0.1',
      'network.proxy.http_port': proxy.port,
      'network.proxy.ssl': '127.0.0.1',
      'network.proxy.ssl_port': proxy.port,
    },
  });
  await using _firefox = { [Symbol.asyncDispose]: () => countCpuBeforeClosing(() => firefox.close()) };
  const page = await firefox.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(String(error)));
  await page.goto(url, { timeout: DEADLINE_MS });
  await use({ evaluate: (code) => page.evaluate(code), readFaults: () => Promise.resolve(faults) });
};

async function startTree(spec: ProcessSpec): Promise<AsyncDisposable> {
  const running = await startProcess(spec);
  endWithTests(running);
  const stop = async (): Promise<void> => {
    signalAll(findDescendants(running.pid), 'SIGKILL');
    await running.stop(DEADLINE_MS);
  };
  return { [Symbol.asyncDispose]: () => countCpuBeforeClosing(stop) };
}

/**
 * Browser code. Classic WebDriver reports no errors, and runs no script before those of a page. But a new window keeps
 * the listeners that its opener adds, if both have the same origin.
 */
const openWatched = (url: string): string => `((page) => {
  const faults = (page.faults = []);
  page.addEventListener('error', ({ message }) => faults.push(message));
  page.addEventListener('unhandledrejection', ({ reason }) => faults.push(String(reason)));
  page.addEventListener('securitypolicyviolation', ({ blockedURI }) => faults.push('blocked: ' + blockedURI));
})(open(${JSON.stringify(url)}))`;

/** WebKitGTK has no headless mode, so it gets a virtual screen. */
const visitInWebKit: OtherBrowser['visit'] = async (url, use) => {
  await using proxy = await startDeadEndProxy();
  const env = isolatedEnvironment();
  // With its usual padding, the toolbar keeps the window wider than a phone.
  const theme = join(env.HOME, '.config', 'gtk-3.0');
  mkdirSync(theme, { recursive: true });
  writeFileSync(join(theme, 'gtk.css'), '* { min-width: 0; margin: 0; padding: 0; }');
  let display: string | undefined;
  await using _screen = await startTree({
    name: 'Xvfb',
    command: 'Xvfb',
    args: ['-displayfd', '3', '-nolisten', 'tcp'],
    env,
    onDataLine: (line) => (display = `:${line}`),
  });
  const port = await findFreePort();
  await using _driver = await startTree({
    name: 'WebKitWebDriver',
    command: 'WebKitWebDriver',
    args: ['--host=127.0.0.1', `--port=${port}`],
    env: {
      ...env,
      DISPLAY: await eventually(() => display ?? assert.fail('Xvfb has not started'), DEADLINE_MS),
      // Software OpenGL costs more than drawing without it.
      WEBKIT_DISABLE_COMPOSITING_MODE: '1',
    },
  });
  async function command(path: string, body?: object): Promise<unknown> {
    const request = body && { method: 'POST', body: JSON.stringify(body) };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, request);
    const { value } = (await response.json()) as { value: unknown };
    assert.ok(response.ok, `${path}: ${JSON.stringify(value)}`);
    return value;
  }
  await eventually(() => command('/status'), DEADLINE_MS);
  const address = `127.0.0.1:${proxy.port}`;
  const alwaysMatch = {
    proxy: { proxyType: 'manual', httpProxy: address, sslProxy: address, noProxy: ['127.0.0.1'] },
    'webkitgtk:browserOptions': { args: ['--automation', '--javascript-can-open-windows-automatically=true'] },
  };
  const { sessionId } = (await command('/session', { capabilities: { alwaysMatch } })) as { sessionId: string };
  const session = `/session/${sessionId}`;
  const evaluate = (code: string) => command(`${session}/execute/sync`, { script: `return ${code}`, args: [] });
  await command(`${session}/url`, { url: new URL('/resident-192.png', url).href });
  const opener = await command(`${session}/window`);
  await evaluate(openWatched(url));
  const handle = await eventually(async () => {
    const handles = (await command(`${session}/window/handles`)) as string[];
    return handles.find((each) => each !== opener) ?? assert.fail('no window has opened');
  }, DEADLINE_MS);
  await command(`${session}/window`, { handle });
  await command(`${session}/window/rect`, PHONE);
  await use({ evaluate, readFaults: () => evaluate('faults') as Promise<string[]> });
};

function describeMissing(...programs: string[]): string | false {
  const missing = programs.find((program) => findProgram(program) === undefined);
  return missing !== undefined && `${missing} is not installed`;
}

export const OTHER_BROWSERS: readonly OtherBrowser[] = [
  { name: 'Firefox', missing: describeMissing('firefox-esr'), visit: visitInFirefox },
  { name: 'WebKitGTK', missing: describeMissing('WebKitWebDriver', 'Xvfb'), visit: visitInWebKit },
];
