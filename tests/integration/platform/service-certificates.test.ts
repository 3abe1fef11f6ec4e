import assert from 'node:assert/strict';
import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect } from 'node:tls';
import { once } from 'node:events';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { fetchServiceStatus } from '../../../platform/http/request-service.ts';
import { ServiceCertificate } from '../../../platform/http/service-certificate.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openSubscriber } from '../../support/alert-subscriber.ts';
import { openCertificates, type Certificates } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';

const log = createLogger('test', 'silent');
const PATH = '/v1/alerts/active';
const ANSWER = { withinMs: 5000 };
const PAUSES_MS = { 'reload credentials': 200 };

let certificates: Certificates;
let api: RunningApi;
let broadcaster: RunningBroadcaster;
/** Where services are led in. */
let door: URL;

/** The files of a service: what it shows, and our authority. */
async function install(service: string, name: string): Promise<string> {
  const folder = certificates.path(service);
  await mkdir(folder, { recursive: true });
  await copyFile(certificates.path('ca.pem'), join(folder, 'ca.crt'));
  await certificates.install(name, { key: join(folder, 'tls.key'), certificate: join(folder, 'tls.crt') });
  return folder;
}

before(async () => {
  certificates = await openCertificates();
  for (const name of ['first', 'second', 'third']) await certificates.issue(name);
  await certificates.issueBySelf('stranger');
  const port = await findFreePort();
  door = new URL(`https://127.0.0.1:${port}`);
  api = await openApi(
    {
      TELLTALE_API_ALERTS_URL: door.origin,
      TELLTALE_API_SERVICE_TLS_DIR: await install('api', 'first'),
    },
    PAUSES_MS,
  );
  broadcaster = await startBroadcasterHere(
    api.stores.server.url,
    {
      TELLTALE_BROADCASTER_PUBLIC: 'true',
      TELLTALE_BROADCASTER_SERVICE_PORT: String(port),
      TELLTALE_API_SERVICE_TLS_DIR: await install('broadcaster', 'first'),
    },
    PAUSES_MS,
  );
});
after(async () => {
  await broadcaster[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
  await certificates[Symbol.asyncDispose]();
});

async function nameOfBroadcaster(): Promise<string> {
  const { cert, key, ca } = new ServiceCertificate(certificates.path('api'), log).current;
  const socket = connect({ host: '127.0.0.1', port: Number(door.port), cert, key, ca });
  await once(socket, 'secureConnect');
  const { subject } = socket.getPeerCertificate();
  socket.destroy();
  return String(subject.CN);
}

test('who shows a certificate of our authority is let in, and nobody else', async () => {
  const own = new ServiceCertificate(certificates.path('api'), log);
  assert.equal(await fetchServiceStatus(new URL(PATH, door), ANSWER, own), 200);
  const { ca, minVersion } = own.current;
  const stranger = new ServiceCertificate(await install('stranger', 'stranger'), log);
  assert.equal(await fetchServiceStatus(new URL(PATH, door), ANSWER, stranger), undefined);
  const none = { current: { ca, minVersion } } as unknown as ServiceCertificate;
  assert.equal(await fetchServiceStatus(new URL(PATH, door), ANSWER, none), undefined, 'without any');
  // The authority of a broadcaster counts as well.
  const deceived = { current: { ...own.current, ca: stranger.current.cert } };
  assert.equal(await fetchServiceStatus(new URL(PATH, door), ANSWER, deceived), undefined);
});

test('certificates are renewed on both sides under load without a request that fails or a subscriber who notices', async () => {
  const token = await api.signInAs({ handle: 'listener', role: 'operator' });
  const { token: forAlerts } = (await api.ask('POST', '/v1/sessions/alerts-token', { token })).body;
  const listen = async () =>
    await openSubscriber(
      `${api.url.replace('http', 'ws')}/ws/alerts`,
      [ALERT_STREAM_SUBPROTOCOL, `bearer.${String(forAlerts)}`],
      {
        origin: api.url,
      },
    );
  using subscriber = await listen();
  await subscriber.told('hello');

  const own = new ServiceCertificate(certificates.path('api'), log);
  const reloading = setInterval(() => own.reload(), 50);
  let asked = 0;
  let isOver = false;
  const load = async (): Promise<void> => {
    while (!isOver) {
      assert.equal(await fetchServiceStatus(new URL(PATH, door), ANSWER, own), 200);
      asked += 1;
    }
  };
  const renew = async (): Promise<void> => {
    try {
      for (const name of ['second', 'third']) {
        await Promise.all([install('broadcaster', name), install('api', name)]);
        await eventually(async () => assert.equal(await nameOfBroadcaster(), name));
        own.reload();
        const askedBefore = asked;
        await eventually(() => assert.ok(asked > askedBefore + 50, 'too few requests since the renewal'));
      }
    } finally {
      isOver = true;
    }
  };
  try {
    await Promise.all([load(), load(), load(), renew()]);
  } finally {
    clearInterval(reloading);
  }
  assert.ok(asked > 100, `${asked} requests`);
  subscriber.say({ type: 'subscribe', filters: [{}] });
  await subscriber.told('live');
  using another = await listen();
  await another.told('hello');
});

test('a port for services without a certificate, and files that do not belong together, are start-up errors', async () => {
  const start = async (settings: Readonly<Record<string, string>>) =>
    await startBroadcasterHere(api.stores.server.url, { TELLTALE_BROADCASTER_PUBLIC: 'true', ...settings });
  await assert.rejects(start({ TELLTALE_BROADCASTER_SERVICE_PORT: '1' }), /set TELLTALE_API_SERVICE_TLS_DIR/);
  const folder = await install('mixed', 'first');
  await copyFile(certificates.path('second.key'), join(folder, 'tls.key'));
  await assert.rejects(start({ TELLTALE_API_SERVICE_TLS_DIR: folder }), /is not the key of|key values mismatch/);
});
