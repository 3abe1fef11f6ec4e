import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createApiKey } from '../../../../core/identity/api-key.ts';
import { createEnrolmentToken } from '../../../../core/identity/enrolment-token.ts';
import { buildCProgram } from '../../../support/c-build.ts';
import { CDevice } from '../../../support/c-device.ts';
import { ACCEPTED, httpReply, startRegisteredDevice } from '../../../support/c-replies.ts';

type Reaction = 'backs off' | 'retries at once' | 'waits for an operator' | 'gives up the request';

const all = (reaction: Reaction, codes: string) => codes.split(' ').map((code) => [code, reaction] as const);
const TO_MESSAGE = new Map([
  ...all('backs off', 'request-timeout blocked quota-exceeded temporary-reduced-capacity'),
  ...all('retries at once', 'timestamp-skew replay-detected nonce-too-old'),
  ...all('gives up the request', 'payload-too-large malformed-body schema-invalid'),
  ...all('waits for an operator', 'malformed-request not-found method-not-allowed headers-too-large'),
  ...all('waits for an operator', 'unsupported-media-type unauthorized device-disabled signature-invalid'),
  ...all('waits for an operator', 'key-not-yet-valid key-expired key-revoked'),
]);
const TO_ENROLMENT = new Map([
  ...all('backs off', 'blocked quota-exceeded'),
  ...all('retries at once', 'timestamp-skew malformed-body schema-invalid'),
  ...all('retries at once', 'enrolment-token-invalid device-exists key-exists'),
  ...all('waits for an operator', 'key-invalid signature-invalid'),
]);
const TO_ROTATION = new Map([
  ...all('waits for an operator', 'key-invalid signature-invalid too-many-keys'),
  ...all('gives up the request', 'key-exists'),
]);

/** The status and code of each problem in the protocol's tables: for messages, enrolments and rotations. */
const TABLES = readFileSync('docs/protocol.md', 'utf8')
  .split('| status | code |')
  .slice(1)
  .map((text) =>
    [...(text.split('\n\n')[0] ?? '').matchAll(/^\| (\d[\d, ]+) \| (.+?) \|/gm)].flatMap(
      ([, statuses = '', codes = '']) =>
        codes.split(', ').map((code, index) => ({
          code: code.replaceAll('`', ''),
          status: Number(statuses.split(', ')[index] ?? statuses),
        })),
    ),
  );

async function reactionTo(device: CDevice, reply: string | undefined): Promise<Reaction> {
  device.respond = () => reply;
  const waitMs = await device.poll();
  device.respond = () => undefined;
  if (waitMs <= 250) return waitMs === 0 ? 'retries at once' : 'backs off';
  const sent = device.requests.length;
  await device.advance(40_000);
  await device.poll();
  assert.equal(device.requests.length, sent);
  await device.advance(25_000);
  await device.poll();
  return device.requests.length > sent ? 'waits for an operator' : 'gives up the request';
}

async function assertReactions(
  device: CDevice,
  table: number,
  expected: ReadonlyMap<string, Reaction>,
  prepare: () => Promise<unknown>,
): Promise<void> {
  const { storage } = device;
  const reactions = new Map<string, Reaction>();
  for (const { status, code } of TABLES[table] ?? []) {
    device.storage = storage;
    await prepare();
    reactions.set(code, await reactionTo(device, httpReply(status, { code, server_time: device.unixUs / 1e6 })));
    assert.equal((await device.status()).accepted, 0);
  }
  assert.deepEqual(reactions, expected);
}

test('every problem code in the protocol has its reaction', async () => {
  assert.equal(TABLES.length, 3);
  await using device = await startRegisteredDevice();
  await assertReactions(device, 0, TO_MESSAGE, () => device.boot().then(() => device.add(1)));
  await assertReactions(device, 2, TO_ROTATION, () => device.boot().then(() => device.rotateKey()));
  device.storage = Buffer.alloc(0);
  await assertReactions(device, 1, TO_ENROLMENT, () => device.boot({ token: createEnrolmentToken(randomBytes) }));
});

test('only a complete 202 from ingest removes a reading, and the resent content is identical', async () => {
  await using device = await startRegisteredDevice();
  const html = '<html>"code":"schema-invalid" "accepted":1</html>';
  const replies = [
    ...[200, 202, 301, 400, 403, 404, 431, 502, 505].map((status) => httpReply(status, html)),
    undefined,
    '',
    'SSH-2.0\r\n',
    ACCEPTED.slice(0, -1),
    'HTTP/1.1 202 x\r\nContent-Length: -1\r\n\r\n{"accepted":1}',
    'HTTP/1.1 202 x\r\nTransfer-Encoding: chunked\r\n\r\ne\r\n{"accepted":1}\r\n',
    `HTTP/1.1 202 x\r\n${'A: b\r\n'.repeat(6000)}\r\n{"accepted":1}`,
    httpReply(502, 'x'.repeat(100_000)),
  ];
  await device.add(1);
  await device.advance(70_000);
  for (const reply of [...replies, ACCEPTED]) {
    assert.equal((await device.status()).queued, 1);
    device.respond = () => reply;
    await device.poll();
    await device.advance(4000);
    await device.setClock(device.unixUs / 1000 + 7);
  }
  assert.equal((await device.status()).accepted, 1);
  assert.equal(device.requests.length, replies.length + 1);
  assert.equal(new Set(device.requests.map(({ body }) => body)).size, 1);
  assert.equal(device.log.at(-1), 'recovered');
});

test('the log suggests HTTP/1.1 for each status by which a web server refuses HTTP/1.0, and for no other', async () => {
  await using device = await startRegisteredDevice();
  for (const [reply, isSuggested] of [
    [httpReply(505, '<h1>HTTP Version Not Supported</h1>'), true],
    [httpReply(400, '<h1>Bad Request</h1>'), true],
    [httpReply(400, { code: 'malformed-request' }), false],
    [httpReply(404, '<h1>Not Found</h1>'), false],
  ] as const) {
    await device.boot();
    device.respond = () => reply;
    await device.add(1);
    await device.runFor(100);
    assert.equal(device.log.at(-1)?.includes('proxy_http_version 1.1'), isSuggested, reply);
  }
});

test('replies that a proxy has reframed are understood, and the connection is reused only when safe', async () => {
  await using device = await startRegisteredDevice();
  const chunks = '3;a=b\r\n{"a\r\nB\r\nccepted":1}\r\n0\r\nA: b\r\n\r\n';
  const replies = [
    [`HTTP/1.1 202 x\r\ntransfer-encoding:Chunked\r\n\r\n${chunks}`, 'open'],
    [`HTTP/1.1 100 Continue\r\n\r\n${ACCEPTED}`, 'open'],
    [httpReply(202, '{ "accepted" : 1 }', `Set-Cookie: ${'x'.repeat(3000)}\r\n`), 'open'],
    [httpReply(202, { accepted: 1, more: 'x'.repeat(100_000) }), 'closed'],
    [httpReply(202, { accepted: 1 }, 'Connection: close\r\n'), 'closed'],
    ['HTTP/1.0 202 x\r\n\r\n{"accepted":1}', 'closed'],
    [ACCEPTED + ACCEPTED, 'closed'],
    [ACCEPTED, 'open'],
  ] as const;
  for (const [reply, connection] of replies) {
    device.respond = () => reply;
    await device.add(1);
    await device.poll();
    const state = device.callbacks.at(-1) === 'disconnect' ? 'closed' : 'open';
    assert.deepEqual([(await device.status()).queued, state], [0, connection], reply.slice(0, 80));
  }
  await device.advance(6000);
  await device.add(1);
  await device.poll();
  assert.deepEqual(device.callbacks.slice(-4), ['disconnect', 'connect', 'write', 'read']);
});

test('Retry-After is honoured, and the back-off grows to 4 s with jitter', async () => {
  await using device = await startRegisteredDevice();
  const timesMs: number[] = [];
  device.respond = () => {
    timesMs.push(device.monotonicUs / 1000);
    return timesMs.length === 1 ? httpReply(429, { code: 'quota-exceeded' }, 'Retry-After: 7\r\n') : undefined;
  };
  await device.add(1);
  await device.runFor(40_000);
  const [first = 0, second = 0, ...later] = timesMs.slice(1).map((time, index) => time - (timesMs[index] ?? 0));
  assert.ok(first >= 7000 && first < 7250 && second < 500, `${first} ${second}`);
  const capped = later.slice(2);
  assert.ok(capped.every((ms) => ms >= 2000 && ms < 4000) && new Set(capped).size > 1, String(capped));
});

test('only ingest can silence a device for more than a minute', async () => {
  await using device = await startRegisteredDevice();
  for (const [reply, requests] of [
    [httpReply(503, '<html>Maintenance</html>', 'Retry-After: 86400\r\n'), 2],
    [httpReply(403, { code: 'blocked' }, 'Retry-After: 86400\r\n'), 1],
  ] as const) {
    await device.boot();
    device.requests.length = 0;
    device.respond = () => reply;
    await device.add(1);
    await device.runFor(70_000);
    assert.equal(device.requests.length, requests);
  }
});

test("a proxy's wrong Date costs one time request in ten minutes, and midnight costs none", async () => {
  await using device = await startRegisteredDevice();
  for (const [errorMs, timeRequests] of [
    [-2000, 0],
    [2000, 0],
    [60_000, 1],
  ] as const) {
    await device.setClock(Date.UTC(2030, 0, 1) - errorMs / 2);
    await device.boot();
    device.requests.length = 0;
    device.respond = ({ path }) => {
      const date = `Date: ${new Date(device.unixUs / 1000 + errorMs).toUTCString()}\r\n`;
      if (path === '/v1/time') return httpReply(200, { server_time: device.unixUs / 1e6 }, date);
      return httpReply(202, { accepted: 1 }, date);
    };
    for (const value of [1, 2, 3]) await device.add(value).then(() => device.runFor(1000));
    assert.equal(device.requests.length, 3 + timeRequests);
  }
});

test('missing credentials, and a token that a refused key makes useless, are each explained once', async () => {
  await using device = await CDevice.start();
  await device.boot();
  await device.runFor(3000);
  assert.match(device.log.splice(0).join('\n'), /^not registered: .*$/);
  await device.setApiKey(createApiKey(randomBytes).text);
  await device.boot({ token: createEnrolmentToken(randomBytes) });
  device.respond = () => httpReply(401, { code: 'unauthorized' });
  await device.add(1);
  await device.runFor(130_000);
  assert.equal(device.log.filter((line) => /token is unused .* erase it/.test(line)).length, 1);
});

test('an ingest that does not know the seed enrols the device without it', async () => {
  await using device = await CDevice.start();
  const enrolled = httpReply(201, { state: 'done', api_key: createApiKey(randomBytes).text });
  device.respond = ({ body }) => (body.includes('seed') ? httpReply(422, { code: 'schema-invalid' }) : enrolled);
  await device.boot({ token: createEnrolmentToken(randomBytes) });
  await device.runFor();
  assert.equal((await device.status()).phase, 'online');
});

test('the reply parser survives mutated replies', async () => {
  const program = await buildCProgram(['clients/c/tests/fuzz_reply.c', 'clients/c/tests/fuzz_main.c']);
  const { stdout } = await promisify(execFile)(program, [process.env['TELLTALE_TEST_SEED'] ?? '1', '10000']);
  assert.equal(stdout, '10000 cases\n');
});
