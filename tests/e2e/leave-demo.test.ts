import assert from 'node:assert/strict';
import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connectAsync } from 'mqtt';
import { says } from '../../testbed/browser/console-browser.ts';
import { openCertificates } from '../support/certificates.ts';
import { runTelltale } from '../support/command-line.ts';
import { assertForEverybody, clickOn, openConsoleBrowser, press, shows, textOf } from '../support/console-browser.ts';
import { eventually } from '../support/eventually.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import type { ServiceSettings } from '../support/process.ts';
import { countRows } from '../support/stored-rows.ts';
import { openWorkerStores, type WorkerStores } from '../support/worker-stores.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';

/** Stands in for a LAN address: a server bound to 127.0.0.1 does not answer here. */
const LAN_HOST = '127.0.0.2';
const DEADLINE_MS = 90_000;

let folder: string;
let stores: WorkerStores;
let settings: ServiceSettings;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-leave-demo-'));
  stores = await openWorkerStores();
  const urls = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  settings = { ...(await findPlatformPorts()), ...urls, TELLTALE_DEV_DIR: folder };
});
after(async () => {
  await stores[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function telltale(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runTelltale(args, { TELLTALE_DEV_DIR: folder });
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

const count = async (rows: string) => (await stores.database.query(`SELECT FROM ${rows}`)).rowCount;

/** The settings of docs/security.md. */
async function mutualTlsSettings(): Promise<ServiceSettings> {
  await using certificates = await openCertificates();
  const tls = join(folder, 'tls');
  await mkdir(tls);
  await certificates.issue('service');
  await certificates.install('service', { key: join(tls, 'tls.key'), certificate: join(tls, 'tls.crt') });
  await copyFile(certificates.path('ca.pem'), join(tls, 'ca.crt'));
  const port = String(await findFreePort());
  return {
    TELLTALE_API_SERVICE_TLS_DIR: tls,
    TELLTALE_BROADCASTER_SERVICE_PORT: port,
    TELLTALE_API_ALERTS_URL: `https://127.0.0.1:${port}`,
    TELLTALE_NOTIFIER_BROADCASTER_URL: `https://127.0.0.1:${port}`,
  };
}

test('with a private alert stream and mutual TLS, npm start runs, one button opens the fridge, one ends the earthquakes and one removes the demo', async () => {
  const privateStream = { TELLTALE_BROADCASTER_JWKS_PATH: join(folder, 'tokens/jwks.json') };
  await using start = await npmStart(['--json'], { ...settings, ...privateStream, ...(await mutualTlsSettings()) });
  const anonymous = await fetch(`http://127.0.0.1:${settings['TELLTALE_BROADCASTER_PORT']!}/v1/alerts/active`);
  assert.equal(anonymous.status, 401);
  await assert.rejects(fetch(`http://${LAN_HOST}:${settings['TELLTALE_INGEST_PORT']!}/v1/time`));
  await eventually(async () => assert.notEqual(await countRows(stores.database), 0), DEADLINE_MS);
  const [, residents = ''] = /residents +(\S+)\/public +\(simulated/.exec(start.output()) ?? [];
  const publicStatus = async (path: string) => (await fetch(`${residents}${path}`)).status;
  await eventually(async () => assert.equal(await publicStatus('/v1/alerts/active'), 200));

  {
    await using browser = await openConsoleBrowser(new URL(start.link).origin);
    const page = await browser.open(start.link);
    await says(page, 'This is a demo: all sensors are simulated.');
    await shows(page, 'Demo', '.status-indicator');
    await press(page, 'Open fridge door');
    await shows(page, /Exercise: (Door left open|Too warm)/, '.lead');
    await page.waitForSelector('[data-device="demo-51-fridge"] .name[data-level]');
    await shows(page, /%/, '[data-device="demo-52-tank"]');
    await eventually(
      async () => assert.equal(await count(`alerts WHERE past AND status = 'Exercise'`), 4),
      DEADLINE_MS,
    );
    await clickOn(page, 'input[name=offline]');
    await press(page, 'Continue');
    await eventually(async () => {
      assert.equal(await count('devices WHERE retired_at IS NULL'), 12);
      assert.equal(await count(`alerts WHERE rule_id = 'demo-earthquake'`), 0);
      assert.doesNotMatch(await textOf(page, 'body'), /earthquake|\bMap\b/i);
    }, DEADLINE_MS);
    await press(page, 'Remove demo');
    await says(page, '62 simulated devices and their readings');
    await shows(page, /Rules: .*Door left open/, '.demo-preview');
    await assertForEverybody(page);
    assert.equal(await count('devices WHERE NOT disabled'), 12);
    await clickOn(page, 'dialog .btn.main');
    await page.waitForSelector('dialog', { hidden: true });
    assert.deepEqual(browser.faults, []);
  }
  await telltale('demo', 'remove', '--yes');
  await eventually(async () => assert.equal(await publicStatus('/v1/public'), 404));
  for (const table of ['devices', 'rules', 'zones', 'readings', 'chunks', 'readings_minute', 'alerts'])
    assert.equal(await count(table), 0, table);
  // The notifier's probe reaches the broadcaster over mutual TLS.
  await eventually(
    async () => assert.equal(await count(`proofs WHERE link = 'broadcaster' AND proved_at IS NOT NULL`), 1),
    DEADLINE_MS,
  );
  await start.stop();
});

test('after a restart for the LAN the demo stays removed, and a sensor, a browser and the broker connect there', async () => {
  await using start = await npmStart([], { ...settings, TELLTALE_DEV_LAN_HOST: LAN_HOST });
  assert.match(start.output(), /demo +off \(it was removed/);
  assert.deepEqual([await count('devices'), await count('rules')], [0, 0]);
  const onLan = (scheme: string, port: string) => `${scheme}://${LAN_HOST}:${settings[port]!}`;
  assert.equal(new URL(start.link).origin, onLan('http', 'TELLTALE_API_PORT'));
  assert.equal((await fetch(start.link)).status, 200);

  const key = join(folder, 'my-sensor.pem');
  const apiKey = await telltale('devices', 'add', 'my-sensor', '--new-key', key);
  await telltale('rules', 'apply', 'examples/too-warm.json');
  const send = [
    'send',
    'my-sensor',
    'temperature',
    '45',
    'Cel',
    '--key',
    key,
    '--url',
    onLan('http', 'TELLTALE_INGEST_PORT'),
  ];
  const sent = await runTelltale(send, { TELLTALE_DEV_DIR: folder, API_KEY: apiKey });
  assert.equal(sent.code, 0, sent.stderr);
  // The local listener has a token; an anonymous client on the LAN sees nothing of this alert.
  await eventually(() => assert.match(start.output(), /alerts delivered 1/), DEADLINE_MS);
  const active = await fetch(`${onLan('http', 'TELLTALE_BROADCASTER_PORT')}/v1/alerts/active`);
  assert.equal(active.status, 200);
  assert.doesNotMatch(await active.text(), /my-sensor|too-warm/);
  await assert.rejects(
    connectAsync(onLan('mqtt', 'TELLTALE_DEV_MQTT_PORT'), { reconnectPeriod: 0 }, false),
    /Not authorized/,
  );
  await assert.rejects(fetch(`${onLan('http', 'TELLTALE_INGEST_ADMIN_PORT')}/metrics`));
  await start.stop();
});
