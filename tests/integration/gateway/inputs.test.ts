import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { connectAsync } from 'mqtt';
import { generate, parser } from 'mqtt-packet';
import { createLogger } from '../../../platform/log/logger.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { findMosquitto } from '../../../runtime/servers/start-mosquitto.ts';
import { BrokerInput, type BrokerInputOptions } from '../../../services/gateway/inputs/broker-input.ts';
import type { InputMessage, MessageHandler } from '../../../services/gateway/inputs/input.ts';
import { Receipts } from '../../../services/gateway/inputs/receipts.ts';
import { RetainedCopies } from '../../../services/gateway/inputs/retained-copies.ts';
import { openWebhookInput } from '../../../services/gateway/inputs/webhook-input.ts';
import { createMessageDecoder } from '../../../services/gateway/sources/message-decoder.ts';
import { openCertificates } from '../../support/certificates.ts';
import { endWithTests } from '../../support/end-with-tests.ts';
import { eventually } from '../../support/eventually.ts';
import { publish } from '../../../testbed/stack/gateway-site.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { startMosquitto } from '../../support/mosquitto.ts';

function openBrokerInput(url: string, options: Partial<BrokerInputOptions> = {}) {
  const messages: InputMessage[] = [];
  const onMessage: MessageHandler = (message) => {
    messages.push(message);
    return () => Promise.resolve();
  };
  const input = new BrokerInput({
    url,
    ca: undefined,
    login: { clientId: 'gateway' },
    receipts: new Receipts(),
    copies: new RetainedCopies(),
    onMessage,
    onRedelivery: () => undefined,
    log: createLogger('test', 'silent'),
    sessionFilters: new Set(),
    onSessionFilters: () => undefined,
    neededTopics: () => [],
    ...options,
  });
  input.setFilters(['sensors/#']);
  const until = (assertion: () => unknown) =>
    eventually(() => {
      input.tick();
      return assertion();
    });
  return { input, messages, until, [Symbol.asyncDispose]: () => input.close() };
}

test('a broker with TLS and a login works, and each mistake is named with its fix', async () => {
  await using files = await openCertificates();
  await files.issue('broker');
  await promisify(execFile)('mosquitto_passwd', ['-b', '-c', files.path('passwords'), 'ana', 'right']);
  const port = await findFreePort();
  const paths = { certfile: 'broker.pem', keyfile: 'broker.key', password_file: 'passwords' };
  const lines = Object.entries(paths).map(([setting, name]) => `${setting} ${files.path(name)}`);
  await writeFile(files.path('conf'), [`listener ${port} 127.0.0.1`, ...lines, 'user root', ''].join('\n'));
  const command = findMosquitto() ?? 'mosquitto';
  const broker = await startProcess({ name: 'mosquitto', command, args: ['-c', files.path('conf')], env: {} });
  endWithTests(broker);
  await using _broker = { [Symbol.asyncDispose]: () => broker.stop(5000).then(() => undefined) };
  const [url, ca] = [`mqtts://127.0.0.1:${port}`, await readFile(files.path('ca.pem'), 'utf8')];
  const login = { clientId: 'gateway', user: 'ana', password: 'right' };
  const sensor = await eventually(() =>
    connectAsync(url, { ca, username: 'ana', password: 'right', reconnectPeriod: 0 }),
  );
  await sensor.publishAsync('sensors/a', '21', { qos: 1, retain: true });
  await sensor.endAsync();

  for (const [address, options, advice] of [
    [url, { login }, /certificate not trusted.*--mqtt-ca/],
    [url, { ca, login: { ...login, password: 'wrong' } }, /--mqtt-user and --mqtt-password/],
    [url.replace('mqtts', 'mqtt'), { login }, /mqtt:\/\/ or mqtts:\/\//],
  ] as const) {
    await using wrong = openBrokerInput(address, options);
    await wrong.until(() => assert.match(wrong.input.status().error ?? '', advice));
  }
  await using right = openBrokerInput(url, { ca, login });
  await right.until(() =>
    assert.deepEqual(
      right.messages.map(({ payload, retained }) => [payload.toString(), retained]),
      [['21', true]],
    ),
  );
});

test('messages that follow a silent spell count as backlog, because they may have been held up', async () => {
  await using broker = await startMosquitto();
  await using gateway = openBrokerInput(broker.url);
  await gateway.until(async () => {
    await publish(broker.url, [['sensors/a', 'live']]);
    assert.equal(gateway.messages.at(-1)?.isBacklog, false);
  });
  using clock = new ManualClock('performance.now');
  clock.advance(4000);
  await publish(broker.url, [['sensors/b', 'held up']]);
  await eventually(() => assert.equal(gateway.messages.find(({ topic }) => topic === 'sensors/b')?.isBacklog, true));
});

test('a message that is not safe yet is not acknowledged, so the broker delivers it again', async () => {
  await using broker = await startMosquitto();
  let received = 0;
  const never: MessageHandler = () => {
    received += 1;
    return () => new Promise(() => undefined);
  };
  const first = openBrokerInput(broker.url, { onMessage: never });
  await first.until(async () => {
    if (received === 0) await publish(broker.url, [['sensors/a', 'unsafe']]);
    assert.ok(received > 0, 'nothing arrived');
  });
  await first.input.close();
  await using second = openBrokerInput(broker.url);
  await second.until(() => assert.equal(second.messages[0]?.payload.toString(), 'unsafe'));
});

test('a filter that is removed while the gateway is stopped no longer fills its session', async () => {
  await using broker = await startMosquitto();
  const sessionFilters = new Set<string>();
  const receives = (gateway: ReturnType<typeof openBrokerInput>, topic: string) =>
    gateway.until(async () => {
      await publish(broker.url, [
        ['other/a', '1'],
        [topic, '1'],
      ]);
      assert.ok(
        gateway.messages.some((message) => message.topic === topic),
        'not subscribed yet',
      );
    });
  const first = openBrokerInput(broker.url, { sessionFilters });
  first.input.setFilters(['#']);
  await receives(first, 'sensors/a');
  await first.input.close();
  const second = openBrokerInput(broker.url, { sessionFilters });
  await receives(second, 'sensors/b');
  await second.input.close();

  await publish(broker.url, [
    ['other/noise', '1'],
    ['sensors/smoke', 'ON'],
  ]);
  await using third = openBrokerInput(broker.url, { sessionFilters });
  await receives(third, 'sensors/smoke');
  assert.equal(third.messages.filter(({ topic }) => topic === 'other/noise').length, 0);
  assert.deepEqual([...sessionFilters], ['sensors/#']);
});

test('a refused subscription is an error only if a sensor needs it, or if all are refused', async () => {
  // Like The Things Stack, this broker grants only its own topics. A message follows each reply.
  const server = createServer((socket) => {
    const packets = parser().on('packet', (packet) => {
      if (packet.cmd === 'connect') socket.write(generate({ cmd: 'connack', returnCode: 0, sessionPresent: false }));
      if (packet.cmd !== 'subscribe') return;
      const granted = packet.subscriptions.map(({ topic }) => (topic.startsWith('v3/') ? 0 : 0x80));
      socket.write(generate({ cmd: 'suback', messageId: packet.messageId ?? 0, granted }));
      socket.write(generate({ cmd: 'publish', topic: 'v3/a', payload: '', qos: 0, dup: false, retain: false }));
    });
    socket.on('data', (chunk: Buffer) => packets.parse(chunk));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await using _server = server;
  for (const [filters, needed, named] of [
    [['v3/+', 'tele/+', 'door'], ['v3/a'], undefined],
    [['v3/+', 'tele/+', 'door'], ['v3/a', 'tele/shed'], 'tele/+'],
    [['tele/+', 'door'], [], 'tele/+, door'],
  ] as const) {
    const url = `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await using gateway = openBrokerInput(url, { neededTopics: () => needed });
    gateway.input.setFilters(filters);
    await gateway.until(() => assert.equal(gateway.messages.length, filters.length));
    const { error, refused } = gateway.input.status();
    assert.deepEqual([error?.split(' to read ')[1], refused], [named, named && true]);
  }
});

test('a flood is read no faster than it is acknowledged, and completely', async () => {
  await using broker = await startMosquitto();
  const counts = { received: 0, unacknowledged: 0, most: 0 };
  const onMessage: MessageHandler = ({ topic }) => {
    if (topic === 'sensors/flood') counts.received += 1;
    counts.most = Math.max(counts.most, (counts.unacknowledged += 1));
    return () => new Promise((resolve) => setImmediate(() => resolve((counts.unacknowledged -= 1))));
  };
  await using gateway = openBrokerInput(broker.url, { onMessage });
  await gateway.until(async () => {
    await publish(broker.url, [['sensors/a', '1']]);
    assert.ok(counts.most > 0, 'not subscribed yet');
  });
  await publish(
    broker.url,
    Array.from({ length: 3000 }, (_, index) => ['sensors/flood', index]),
  );
  await gateway.until(() => assert.equal(counts.received, 3000));
  assert.ok(counts.most <= 256, `${counts.most} unacknowledged`);
});

test('a webhook needs the secret, is limited in size, and gets 202 after its readings are safe', async () => {
  const [port, secret, events] = [await findFreePort(), 'a-secret-of-20-chars', [] as string[]];
  const onMessage: MessageHandler = ({ path, payload, isTruncated }) => {
    events.push(isTruncated === true ? 'too large' : `${path} ${payload.toString()}`);
    return () => Promise.resolve(events.push('safe'));
  };
  const input = await openWebhookInput({ host: '127.0.0.1', port, secret, onMessage });
  await using _input = { [Symbol.asyncDispose]: () => input.close() };
  const post = async (token: string, body: string) => {
    const request = { method: 'POST', headers: { authorization: `Bearer ${token}` }, body };
    return (await fetch(`http://127.0.0.1:${port}/up?event=up`, request)).status;
  };
  assert.equal(await post('wrong', '{}'), 401);
  assert.equal(await post(secret, '{}'), 202);
  assert.equal(await post(secret, 'x'.repeat(256 * 1024 + 1)), 413);
  assert.deepEqual(events, ['/up?event=up {}', 'safe', 'too large']);
});

test('a refusal does not wait for the body, and reaches a client that sends all of it before it reads', async () => {
  const port = await findFreePort();
  const secret = 'a-secret-of-20-chars';
  const input = await openWebhookInput({ host: '127.0.0.1', port, secret, onMessage: () => () => Promise.resolve() });
  await using _input = { [Symbol.asyncDispose]: () => input.close() };
  /** Returns the first bytes of the reply. */
  const exchange = async (password: string, headers: string, body = ''): Promise<string> => {
    const socket = connect(port, '127.0.0.1').pause();
    using _socket = { [Symbol.dispose]: () => void socket.destroy() };
    const request = `POST /sensors/a?p=${password} HTTP/1.1\r\nHost: a\r\n${headers}\r\n\r\n${body}`;
    const reply = once(socket, 'data');
    socket.write(request, () => socket.resume());
    return String(await reply);
  };
  const large = 'x'.repeat(32 * 2 ** 20);
  const length = `Content-Length: ${large.length}`;
  const challenge = /^HTTP\/1.1 401 [^]*www-authenticate: Basic realm=/;
  assert.match(await exchange('wrong', `${length}\r\nConnection: close`, large), challenge);
  assert.match(await exchange('wrong', `${length}\r\nExpect: 100-continue`), challenge);
  assert.match(await exchange(secret, 'Content-Length: 2\r\nExpect: 100-continue'), /^HTTP\/1.1 100 /);
  const tooLarge = /^HTTP\/1.1 413 /;
  assert.match(await exchange(secret, length), tooLarge);
  assert.match(await exchange(secret, `${length}\r\nExpect: 100-continue`), tooLarge);
  const firstChunk = `${large.length.toString(16)}\r\n${large}`;
  assert.match(await exchange(secret, 'Transfer-Encoding: chunked', firstChunk), tooLarge);
});

function telegrafBatch(points: number, bytesEach: number): string {
  const texts = Array.from({ length: points }, (_, index) => {
    const point = { fields: { load: index }, name: 'ups', tags: { host: 'nas' }, timestamp: 1_800_000_000 - index };
    return JSON.stringify(point).padEnd(bytesEach);
  });
  return `{"metrics":[${texts.join(',')}]}`;
}

test("plain senders log in as InfluxDB's clients do, and are told what became of their message", async () => {
  const port = await findFreePort();
  const secret = 'a-secret-of-20-chars';
  const paths = new Set<string | undefined>();
  const decoder = createMessageDecoder({ mappings: [{ topic: '/sensors/mapped' }] });
  const onMessage: MessageHandler = (message) => {
    paths.add(message.path);
    message.onDecoded?.(
      decoder.decode({ ...message, at: 1_800_000_000 }),
      (sensor) => !['tpyo', 'TH2', 'TH2-1'].includes(sensor),
    );
    return () => Promise.resolve();
  };
  const input = await openWebhookInput({ host: '127.0.0.1', port, secret, onMessage });
  await using _input = { [Symbol.asyncDispose]: () => input.close() };
  const token = { authorization: `Token ${secret}` };
  const ask = async (path: string, body?: BodyInit, headers: Record<string, string> = token) => {
    const init = body === undefined ? {} : { method: 'POST', headers, body };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
    return `${response.status} ${await response.text()}`.trim();
  };
  const line = 'm,device=a v=1';
  for (const [login, status] of [
    [secret, /^204$/],
    ['wrong', /^401 {"code":"unauthorized"/],
  ] as const) {
    for (const authorization of [`Token ${login}`, `Token ana:${login}`, `Basic ${btoa(`ana:${login}`)}`])
      assert.match(await ask('/api/v2/write', line, { authorization }), status);
    assert.match(await ask(`/write?db=x&u=ana&p=${login}`, line, {}), status);
  }
  assert.deepEqual([...paths], ['/api/v2/write', '/write?db=x']);

  const gzip = { ...token, 'content-encoding': 'gzip' };
  for (const [expected, ...request] of [
    [/^204$/, '/ping'],
    [/^200 /, '/ping?verbose=true'],
    [/^200 .*"pass"/, '/health'],
    [/^200 {"results"/, '/query', 'q=CREATE+DATABASE+%22telegraf%22'],
    [/^400 .*only takes writes/, '/query?q=SELECT+1', ''],
    [/^204$/, '/write', ''],
    [/^204$/, '/write', gzipSync(line), gzip],
    [/^400 .*"error":"partial write: Line 2: /, '/write', `${line}\nbad`],
    [/^400 .*partial write: .*over 7 days old/, '/write?precision=s', `${line} 1700000000`],
    [/^400 .*partial write: temperature is .*not a number/, '/write', 'm,device=a temperature="err"'],
    [/^400 .*partial write: temperature is -127/, '/write', 'm,device=a temperature=-127'],
    [/^204$/, '/write', 'm,device=a v=2,firmware="1.2.3"'],
    [/^400 .*partial write: No metric .*firmware/, '/write', 'm,device=a firmware="1.2.3"'],
    [/^400 .*partial write: The unit .*V.* does not fit/, '/write', 'm,device=a,unit=V temperature=3'],
    [/^204$/, '//write', line],
    [/^204$/, '/api/v3/write_lp?db=home', `${line} 1799999990`],
    [/^204$/, '/api/v3/write_lp?db=home&precision=millisecond', gzipSync(`${line} 1799999991000`), gzip],
    [/^404 Nothing was read/, '/api/v4/write', line],
    [/^404 Nothing was read.* line protocol to \/write/, '/wirte', line],
    [/^400 .*not valid gzip/, '/write', line, gzip],
    [/^415 /, '/write', line, { ...token, 'content-encoding': 'zstd' }],
    [/^413 .*5242880 bytes/, '/write', gzipSync(Buffer.alloc(5 * 2 ** 20 + 1)), gzip],
    [/^413 .*20000 lines/, '/write', 'x\n'.repeat(20_001)],
    [/^413 .*100000 values/, '/write', `${line},a=1,b=1,c=1,d=1,e=1\n`.repeat(17_000)],
    [/^202$/, '/sensors/a', '{"temperature": 21.5}'],
    [/^202$/, '/sensors/a', telegrafBatch(1000, 5000)],
    [/^413 .*lower metric_batch_size/, '/sensors/a', telegrafBatch(1000, 5300)],
    [/^413 .*lower metric_batch_size/, '/sensors/a', gzipSync(telegrafBatch(1000, 5300)), gzip],
    [/^413 .*20000 lines/, '/sensors/a', telegrafBatch(20_001, 100)],
    [/^413 .*256 KiB/, '/sensors/a', JSON.stringify({ temperature: 1, note: 'x'.repeat(2 ** 18) })],
    [/^413 .*256 KiB/, '/sensors/a', JSON.stringify({ metrics: [1, 'x'.repeat(2 ** 18)] })],
    [/^400 .*Line protocol is not read here. Post it to \/write/, '/sensors/a', line],
    [/^400 .*JSON is not read at this path/, '/write', telegrafBatch(1, 100)],
    [/^400 .*PUTVAL.*set Format/, '/write', 'PUTVAL pi/load/load interval=10.000 1800000000.274:1:2:3'],
    [/^204$/, '/write', 'Acme-TH,id=7,channel=1 temperature_C=4.5'],
    [/^400 .*"21,5"/, '/sensors/a', '{"temperature": "21,5"}'],
    [/^400 temperature is "true", which is not a number/, '/sensors/a', '{"temperature": true}'],
    [/^400 temperature is "on", which is not a number/, '/sensors/a', '{"temperature_F": "on"}'],
    [/^202$/, '/sensors/a', '{"moisture": true}'],
    [/^202 Accepted. .*"12345", which is an uptime/, '/sensors/a', '{"level": 1, "ts": 12345}'],
    [/^202 Accepted. "tpyo" is not adopted, so its values are not stored/, '/sensors/tpyo', '{"level": 1}'],
    [/^400 .*an rtl_433 event of "TH2-1".*leave out "model"/, '/sensors/b', '{"model": "TH2", "id": 1, "time": 1}'],
    [/^202 .*not adopted.*leave out "model"/, '/sensors/b', '{"model": "TH2", "id": 1, "time": 1, "humidity": 5}'],
    [/^400 .*not a JSON object/, '/sensors/a', '{temperature: 21.5}'],
    [/^400 .*flat JSON to \/sensors\/<device>/, '/sensors/a/back', '{"temperature": 21.5}'],
    [/^404 Nothing was read/, '/sensor/a', '{"temperature": 21.5}'],
    [/^400 .*flat JSON to \/sensors/, '/sensor/a', '{"model": "TH2", "temperature": 21.5}'],
    [/^400 .*not valid JSON/, '/sensors/mapped', '{temperature: 21.5}'],
    [/^202 Nothing was stored. .*not an uplink/, '/lora', '{"end_device_ids": {}}'],
  ] satisfies [RegExp, ...Parameters<typeof ask>][])
    assert.match(await ask(...(request as Parameters<typeof ask>)), expected);
});
