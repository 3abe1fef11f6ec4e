import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, readFile } from 'node:fs/promises';
import { request } from 'node:https';
import { connect, type TLSSocket } from 'node:tls';
import { after, before, test } from 'node:test';
import { once } from 'node:events';
import { openCertificates, type Certificates } from '../../support/certificates.ts';
import { startIngestHere, type RunningIngest } from '../../support/running-ingest.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';

let certificates: Certificates;
let redis: TestRedis;
let ingest: RunningIngest;
const path = (name: string): string => certificates.path(name);

async function open(client?: string): Promise<TLSSocket> {
  const ca = await readFile(path('ca.pem'));
  const own =
    client === undefined
      ? {}
      : { cert: await readFile(path(`${client}.pem`)), key: await readFile(path(`${client}.key`)) };
  const socket = connect({ host: '127.0.0.1', port: ingest.port, ca, ...own });
  socket.on('error', () => undefined);
  await once(socket, 'secureConnect');
  return socket;
}

async function nameOnCertificate(): Promise<string> {
  const socket = await open();
  const { subject } = socket.getPeerCertificate();
  socket.destroy();
  return String(subject.CN);
}

async function getTime(client?: string): Promise<number | undefined> {
  const ca = await readFile(path('ca.pem'));
  const own =
    client === undefined
      ? {}
      : { cert: await readFile(path(`${client}.pem`)), key: await readFile(path(`${client}.key`)) };
  return await new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port: ingest.port, path: '/v1/time', ca, ...own, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on('error', reject)
      .end();
  });
}

/** As a renewal does it: each file is replaced as a whole, one after the other. */
const install = async (name: string): Promise<void> =>
  await certificates.install(name, { key: path('live.key'), certificate: path('live.pem') });

before(async () => {
  certificates = await openCertificates();
  redis = await startRedis();
  for (const name of ['first', 'second', 'device']) await certificates.issue(name);
  await certificates.issueBySelf('stranger');
  await install('first');
  const files = {
    TELLTALE_INGEST_TLS_CERT_PATH: path('live.pem'),
    TELLTALE_INGEST_TLS_KEY_PATH: path('live.key'),
    TELLTALE_INGEST_TLS_CLIENT_CA_PATH: path('ca.pem'),
  };
  ingest = await startIngestHere(redis.url, files, {}, { 'check certificate': 200 });
});
after(async () => {
  await ingest[Symbol.asyncDispose]();
  await redis[Symbol.asyncDispose]();
  await certificates[Symbol.asyncDispose]();
});

test('the port speaks TLS with the certificate that it was given', async () => {
  assert.equal(await nameOnCertificate(), 'first');
  assert.equal(await getTime(), 200);
});

test('a client certificate of our authority is taken and one of another authority is not', async () => {
  assert.equal(await getTime('device'), 200);
  await assert.rejects(getTime('stranger'));
});

test('a renewed certificate is taken up without a restart, and a request on an old connection is still answered', async () => {
  const old = await open();
  old.write('POST /v1/telemetry HTTP/1.1\r\nHost: x\r\nContent-Type: application/jose\r\nContent-Length: 5\r\n\r\nab');
  await install('second');
  await eventually(async () => assert.equal(await nameOnCertificate(), 'second'));
  let answer = '';
  old.setEncoding('utf8').on('data', (chunk: string) => (answer += chunk));
  old.write('cde');
  await once(old, 'close');
  // Nobody has projected a registry here; or the old server had waited long enough for the content.
  assert.match(answer, /^HTTP\/1\.1 (?:503|408) /);
});

/** Who is just connecting when one of two listeners goes is reset by Linux, unless docs/own-servers.md was followed. */
const MIGRATES = '/proc/sys/net/ipv4/tcp_migrate_req';
const isMigrating = existsSync(MIGRATES) && readFileSync(MIGRATES, 'utf8').trim() === '1';

const isResetConnecting = (error: unknown): boolean =>
  error instanceof Error && 'syscall' in error && error.syscall === 'connect' && /ECONNRESET/.test(error.message);

test('a renewal under load fails no request, but for connections that are just being made and succeed at once again', async () => {
  let asked = 0;
  let isOver = false;
  const load = async (): Promise<void> => {
    for (; !isOver; asked += 1) {
      const status = await getTime().catch(async (error: unknown) => {
        if (isMigrating || !isResetConnecting(error)) throw error;
        return await getTime();
      });
      assert.equal(status, 200);
    }
  };
  const renew = async (): Promise<void> => {
    try {
      // A slow machine needs more renewals for as many requests.
      for (let round = 0; !isOver && (round < 4 || round % 2 === 1 || asked <= 50); round += 1) {
        const name = round % 2 === 0 ? 'first' : 'second';
        await install(name);
        await eventually(async () => assert.equal(await nameOnCertificate(), name));
      }
    } finally {
      isOver = true;
    }
  };
  await Promise.all([renew(), ...Array.from({ length: 8 }, load)]).finally(() => (isOver = true));
});

test('files that do not belong together are not taken up', async () => {
  // A check may also have come between the two files of an earlier renewal.
  const earlier = ingest.log.length;
  await copyFile(path('first.key'), path('live.key'));
  await eventually(
    () =>
      assert.ok(
        ingest.log.slice(earlier).some((line) => line.includes('cannot be used')),
        'nothing is reported',
      ),
    15_000,
  );
  assert.equal(await nameOnCertificate(), 'second');
  await install('first');
  await eventually(async () => assert.equal(await nameOnCertificate(), 'first'));
});

test('a certificate without its key, and a key of another certificate, are start-up errors that name the fix', async () => {
  const start = (settings: Record<string, string>) => startIngestHere(redis.url, settings);
  await assert.rejects(start({ TELLTALE_INGEST_TLS_CERT_PATH: path('live.pem') }), /set both or none/);
  const mixed = { TELLTALE_INGEST_TLS_CERT_PATH: path('first.pem'), TELLTALE_INGEST_TLS_KEY_PATH: path('second.key') };
  await assert.rejects(start(mixed), /is not the key of|key values mismatch/);
});
