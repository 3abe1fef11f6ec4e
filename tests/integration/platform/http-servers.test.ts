import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { checkHttpServer } from '../../../cli/system/doctor/http-server-check.ts';
import { loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { startAlertStream, type TestAlertStream } from '../../support/alert-stream.ts';
import { encodeRequest, openConnection, send, type RawRequest } from '../../../testbed/protocol/raw-http.ts';
import { startIngestHere, type RunningIngest } from '../../support/running-ingest.ts';

type Fields = RawRequest['fields'];

const UPGRADE: Fields = [
  ['Connection', 'Upgrade'],
  ['Upgrade', 'websocket'],
  ['Sec-WebSocket-Version', '13'],
  ['Sec-WebSocket-Key', Buffer.alloc(16).toString('base64')],
];
const ROUTES: readonly (readonly ['ingest' | 'broadcaster', method: string, target: string, fields?: Fields])[] = [
  ['ingest', 'POST', '/v1/telemetry'],
  ['ingest', 'GET', '/v1/time'],
  ['ingest', 'GET', '/healthz'],
  ['broadcaster', 'GET', '/v1/alerts/active'],
  ['broadcaster', 'OPTIONS', '/v1/alerts/active'],
  ['broadcaster', 'GET', '/alerts/stream'],
  ['broadcaster', 'GET', '/ws/alerts', UPGRADE],
  ['broadcaster', 'POST', '/unknown'],
];

const request = (method: string, target: string, fields: Fields = [], body = ''): RawRequest => ({
  method,
  target,
  body: Buffer.from(body),
  fields: [['Host', '127.0.0.1'], ...fields],
});
const HIDDEN = encodeRequest(request('GET', '/healthz')).toString();
const LAST_CHUNK = '0\r\n\r\n';
const length = (bytes: number | string) => ['Content-Length', String(bytes)] as const;
const CHUNKED = ['Transfer-Encoding', 'chunked'] as const;
const CONFLICTS: readonly (readonly [fields: Fields, body: string])[] = [
  [[length(0), length(5)], ''],
  [[length(0), length(HIDDEN.length)], HIDDEN],
  [[length(HIDDEN.length), length(0)], HIDDEN],
  [[length(`0, ${HIDDEN.length}`)], HIDDEN],
  [[length(LAST_CHUNK.length), CHUNKED], LAST_CHUNK],
  [[CHUNKED, length(LAST_CHUNK.length + HIDDEN.length)], LAST_CHUNK + HIDDEN],
  [[CHUNKED, ['Transfer-Encoding', 'identity']], LAST_CHUNK + HIDDEN],
];

for (const server of ['auto', 'node'] as const) {
  describe(`TELLTALE_HTTP_SERVER=${server}`, () => {
    let stream: TestAlertStream;
    let ingest: RunningIngest;
    before(async () => {
      stream = await startAlertStream({ TELLTALE_HTTP_SERVER: server });
      ingest = await startIngestHere(stream.server.url, { TELLTALE_HTTP_SERVER: server });
    });
    after(async () => {
      await ingest[Symbol.asyncDispose]();
      await stream[Symbol.asyncDispose]();
    });

    for (const [service, method, target, fields = []] of ROUTES) {
      test(`${service} refuses conflicting length headers on ${method} ${target}, and serves nothing behind them`, async () => {
        const port = service === 'ingest' ? ingest.port : Number(new URL(stream.broadcaster.httpUrl).port);
        for (const [conflict, body] of CONFLICTS) {
          using connection = await openConnection(port);
          await connection.write(encodeRequest(request(method, target, [...fields, ...conflict], body)));
          const status = (await connection.read())?.status;
          assert.ok(status === undefined || status === 400, `${JSON.stringify(conflict)} got ${status}`);
          assert.equal(await connection.read(), undefined, `${JSON.stringify(conflict)} got a second response`);
        }
      });
    }

    test('a single length header is accepted, and the selected server responds', async () => {
      const { status, headers } = await send(ingest.port, request('GET', '/v1/time', [length(0)]));
      assert.equal(status, 200);
      assert.ok(headers.has('date'), 'the C client checks its clock by this header');
      assert.equal(headers.has('uwebsockets'), loadUwsBinding(server).uws !== undefined);
    });

    test('doctor reports the server of the services, whatever its own settings', async () => {
      const [finding, ...others] = await checkHttpServer(stream.server.url);
      assert.deepEqual(others, []);
      assert.equal(finding?.found, `broadcaster and ingest last started with ${loadUwsBinding(server).description}`);
      assert.equal(finding.level, /uwebsockets@.* from npm/.test(finding.found) ? 'warning' : 'ok');
    });
  });
}
