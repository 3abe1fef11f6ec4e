import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { test } from 'node:test';
import { createServer as createTlsServer } from 'node:tls';
import { parseSeedLinkAddress } from '../../../platform/seedlink/seedlink-address.ts';
import { SeedLinkClient, type SeedLinkState } from '../../../platform/seedlink/seedlink-client.ts';
import { makeRecords } from '../../../testbed/seismic/make-records.ts';
import { SeedLinkServer, VERSION_4, type Dialect } from '../../../testbed/seismic/seedlink-server.ts';
import { openCertificates } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { miniseedRecord, RECORD_START_US } from '../../support/miniseed-folder.ts';
import { seedLink3, seisComP, toMiniseed3 } from '../../support/seedlink.ts';

const sensor = (station: string, location = '') => ({ network: 'XX', station, location, channels: ['HNZ'] });
const recordOf = (count: number, channel = 'XX.A..HNZ'): Buffer =>
  makeRecords({ channel, startUs: RECORD_START_US, rateHz: 100, counts: [count] })[0]!.record;

/** A client whose time stands still. */
function openClient(text: string) {
  const address = parseSeedLinkAddress(text);
  assert.ok(address.ok);
  const clock = new ManualClock('setTimeout', 'performance.now');
  const [records, states]: [Buffer[], SeedLinkState[]] = [[], []];
  const client = new SeedLinkClient({
    address: address.value,
    onRecord: (record) => records.push(record),
    onState: (state) => states.push(state),
  });
  return {
    client,
    clock,
    states,
    /** Waits for exactly these records since the last call. */
    receives: async (...expected: Buffer[]) => {
      await eventually(() => assert.ok(records.length >= expected.length, 'records are missing'));
      assert.deepEqual(records.splice(0), expected);
    },
    fails: async (reason: RegExp) => {
      const state = await eventually(() => states.shift() ?? assert.fail('no state'));
      assert.match(state.isConnected ? 'connected' : state.reason, reason);
    },
    [Symbol.asyncDispose]: async () => {
      await client[Symbol.asyncDispose]();
      clock[Symbol.dispose]();
    },
  };
}

async function openFeed(dialect: Dialect, channels = ['XX.A..HNZ']) {
  const commands: string[] = [];
  const translate = (command: string): string => {
    commands.push(command);
    return dialect.translate?.(command) ?? command;
  };
  const server = await SeedLinkServer.start(channels, { ...dialect, translate });
  const opened = openClient(server.address);
  return {
    ...opened,
    server,
    commands,
    connectsAfter: async (ms: number) => {
      commands.length = 0;
      opened.clock.advance(ms);
      await eventually(() => assert.ok(commands.includes('END'), 'no stream was requested'));
      return opened.states.shift();
    },
    inject: (bytes: Buffer | string) => [...server.sessions].at(-1)?.socket.write(bytes),
    [Symbol.asyncDispose]: async () => {
      await opened[Symbol.asyncDispose]();
      await server[Symbol.asyncDispose]();
    },
  };
}

async function listen(server: Server) {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    sockets,
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await once(server.close(), 'close');
    },
  };
}

for (const [version, dialect] of [
  // Without batch mode, every reply must be awaited.
  [3, () => ({ ...seisComP(), hasBatch: false })],
  [4, () => VERSION_4],
] as const) {
  test(`version ${version} streams the channels that were asked for, and skips refused stations`, async () => {
    await using feed = await openFeed(dialect(), ['XX.A..HNZ', 'XX.B.00.HNZ']);
    feed.client.subscribe([sensor('A'), sensor('GONE'), sensor('B', '00'), sensor('C\r\nEND'), sensor('*')]);
    const refused = ['XX.C\r\nEND', 'XX.*', 'XX.GONE'];
    assert.deepEqual(await feed.connectsAfter(1), { isConnected: true, version, refused });
    assert.deepEqual(
      feed.commands.join().split(','),
      version === 3
        ? 'HELLO,STATION A XX,SELECT HNZ.D,DATA,BATCH,STATION GONE XX,STATION B XX,SELECT 00HNZ.D,DATA,END'.split(',')
        : 'HELLO,SLPROTO 4.0,STATION XX_A,SELECT _H_N_Z,DATA,STATION XX_GONE,SELECT _H_N_Z,DATA,STATION XX_B,SELECT 00_H_N_Z,DATA,END'.split(
            ',',
          ),
    );
    feed.server.publish(recordOf(0, 'XX.Z..HNZ'), 'XX.A..HNZ');
    // 512 bytes, 256 bytes, version 3, and a header that the gateway must drop with a reason.
    const wanted = [recordOf(1, 'XX.B.00.HNZ'), miniseedRecord([2]), toMiniseed3(recordOf(3)), Buffer.alloc(512, 1)];
    for (const record of [recordOf(0, 'XX.A.10.HNZ'), ...wanted.slice(0, 3)]) feed.server.publish(record);
    feed.server.publish(wanted[3]!, 'XX.A..HNZ');
    await feed.receives(...wanted);
  });

  test(`version ${version} resumes after a stall and across a wrap, but not after a minute`, async () => {
    await using feed = await openFeed(dialect());
    feed.server.firstSequence = 2 ** 24 - 1;
    feed.client.subscribe([sensor('A')]);
    await feed.connectsAfter(1);
    feed.server.publish(recordOf(1));
    await feed.receives(recordOf(1));
    feed.server.stall();
    feed.server.publish(recordOf(2));
    feed.clock.advance(45_000);
    await feed.fails(/^nothing arrived for 45 s/);
    await feed.connectsAfter(1000);
    assert.ok(feed.commands.includes(version === 3 ? 'DATA 0' : `DATA ${2 ** 24}`));
    await feed.receives(recordOf(2));

    feed.clock.advance(44_999);
    feed.server.disconnect();
    await feed.fails(/closed the connection/);
    await feed.connectsAfter(2000);
    feed.server.stall();
    feed.server.publish(recordOf(3));
    feed.clock.advance(45_000);
    await feed.fails(/nothing arrived/);
    await feed.connectsAfter(1000);
    feed.server.publish(recordOf(4));
    await feed.receives(recordOf(4));
  });

  test(`version ${version} lists the streams, and sends a keep-alive every four minutes`, async () => {
    const channels = ['XX.A..HNZ', ...Array.from({ length: 20 }, (_, index) => `YY.S${index}.00.HHE`)];
    await using feed = await openFeed(dialect(), channels);
    feed.client.subscribe([sensor('A')]);
    await feed.connectsAfter(1);
    assert.deepEqual(await feed.client.listStreams(), channels);
    for (let count = 0; count < 11; count += 1) {
      feed.clock.advance(40_000);
      feed.server.publish(recordOf(count));
      await feed.receives(recordOf(count));
    }
    await feed.client.listStreams();
    assert.equal(feed.commands.filter((command) => command === 'INFO ID').length, 1);
    assert.deepEqual(feed.states, []);
  });

  test(`version ${version} reports a damaged stream, and resumes unless the damage repeats`, async () => {
    await using feed = await openFeed(dialect());
    feed.client.subscribe([sensor('A')]);
    await feed.connectsAfter(1);
    feed.server.publish(recordOf(1));
    await feed.receives(recordOf(1));
    feed.inject('bytes that are not a packet');
    await feed.fails(/stream is damaged: a packet has no SeedLink header/);
    await feed.connectsAfter(1000);
    assert.ok(feed.commands.includes('DATA 2'));
    feed.inject(Buffer.from('SE2D'.padEnd(17, '\xff'), 'latin1'));
    await feed.fails(version === 4 ? /stream is damaged: a packet claims 4294967295 bytes/ : /stream is damaged/);
    await feed.connectsAfter(2000);
    assert.ok(feed.commands.includes('DATA'));
    feed.inject('ERROR LIMIT too many\x1b[2J\r\n');
    await feed.fails(/it replied "ERROR LIMIT too many\\x1b\[2J"/);
  });
}

test("SeisComP's server gets the stations in a batch, and is later asked whether it refused the silent ones", async () => {
  await using feed = await openFeed(seisComP(), ['XX.A..HNZ', 'XX.B.1.HNZ', 'XX.DOWN..HNZ']);
  feed.client.subscribe([sensor('A'), sensor('GONE'), sensor('B', '1'), sensor('DOWN')]);
  assert.deepEqual(await feed.connectsAfter(1), { isConnected: true, version: 3, refused: [] });
  feed.server.publish(recordOf(1, 'XX.B.1.HNZ'));
  await feed.receives(recordOf(1, 'XX.B.1.HNZ'));
  feed.commands.length = 0;
  feed.clock.advance(20_000);
  await eventually(() => assert.deepEqual(feed.states, [{ isConnected: true, version: 3, refused: ['XX.GONE'] }]));
  assert.deepEqual(feed.commands, ['HELLO', 'STATION GONE XX', 'STATION DOWN XX']);
});

for (const [name, dialect] of [
  ["SeisComP's server", seisComP],
  ['a server of version 4', () => VERSION_4],
] as const) {
  test(`500 stations resume from ${name} within ten round trips, beside a refused one`, async () => {
    const codes = Array.from({ length: 499 }, (_, index) => `S${index}`);
    await using feed = await openFeed(
      dialect(),
      codes.map((code) => `XX.${code}..HNZ`),
    );
    feed.client.subscribe([...codes, 'GONE'].map((code) => sensor(code)));
    await feed.connectsAfter(1);
    const seen = [recordOf(1, 'XX.S498..HNZ'), recordOf(2, 'XX.S0..HNZ'), recordOf(3, 'XX.S0..HNZ')];
    for (const record of seen) feed.server.publish(record);
    await feed.receives(...seen);
    feed.server.disconnect();
    await feed.fails(/closed the connection/);
    const missed = [recordOf(4, 'XX.S0..HNZ'), recordOf(5, 'XX.S498..HNZ')];
    for (const record of missed) feed.server.publish(record);
    await feed.connectsAfter(1000);
    await feed.receives(...missed);
    const reads = [...feed.server.sessions].map((session) => session.reads);
    assert.ok(Math.max(...reads) <= 10, `the commands came in ${reads.join()} parts`);
  });
}

test('packets may arrive byte by byte', async () => {
  await using feed = await openFeed(seedLink3());
  feed.client.subscribe([sensor('A')]);
  await feed.connectsAfter(1);
  for (const byte of seedLink3().packet(miniseedRecord([7]), 1, '')) {
    feed.inject(Buffer.of(byte));
    await new Promise(setImmediate);
  }
  await feed.receives(miniseedRecord([7]));
});

test('changes of the subscription share one new connection, which loses nothing; an empty one has none', async () => {
  await using feed = await openFeed(VERSION_4, ['XX.A..HNZ', 'XX.B..HNZ', 'XX.C..HNZ']);
  feed.client.subscribe([sensor('A')]);
  await feed.connectsAfter(1);
  feed.server.publish(recordOf(1));
  await feed.receives(recordOf(1));
  feed.client.subscribe([sensor('A'), sensor('B')]);
  feed.client.subscribe([sensor('A'), sensor('B'), sensor('C')]);
  feed.server.stall();
  feed.server.publish(recordOf(2));
  await feed.connectsAfter(1000);
  await feed.receives(recordOf(2));
  await eventually(() => assert.deepEqual([feed.server.sessions.size, feed.server.subscribed], [1, 3]));
  feed.client.subscribe([]);
  feed.clock.advance(1000);
  await eventually(() => assert.equal(feed.server.sessions.size, 0));
  assert.deepEqual(feed.states, []);
});

test('a server that refuses every station is not asked for all of its data, and is retried ever more slowly', async (t) => {
  t.mock.method(Math, 'random', () => 1);
  await using feed = await openFeed(VERSION_4);
  feed.client.subscribe([sensor('GONE')]);
  for (const waitMs of [1, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000]) {
    feed.clock.advance(waitMs - 1);
    await feed.client.listStreams();
    assert.deepEqual([feed.states, feed.commands.splice(0)], [[], ['HELLO', 'SLPROTO 4.0', 'INFO STREAMS']]);
    feed.clock.advance(1);
    await feed.fails(/refused every station/);
    assert.deepEqual(feed.commands.splice(0), ['HELLO', 'SLPROTO 4.0', 'STATION XX_GONE']);
  }
});

test('a server that is down is retried every 2 s, and after hours once a minute', async (t) => {
  t.mock.method(Math, 'random', () => 1);
  await using proxy = await listen(createServer((socket) => socket.end()));
  await using opened = openClient(proxy.address);
  opened.client.subscribe([sensor('A')]);
  for (const waitMs of [1, 2000, 2000, 2000, 2000, 2000]) {
    opened.clock.advance(waitMs);
    await opened.fails(/closed the connection/);
  }
  opened.clock.advance(7_200_000);
  await opened.fails(/nothing arrived/);
  opened.clock.advance(59_999);
  await assert.rejects(opened.client.listStreams());
  assert.deepEqual(opened.states, []);
  opened.clock.advance(1);
  await opened.fails(/closed the connection/);
});

test('a wrong, silent or untrusted server is named with the cause and the fix', async () => {
  await using certificates = await openCertificates();
  const [key, cert] = ['ca.key', 'ca.pem'].map((name) => readFileSync(certificates.path(name)));
  const replying = (text: string) => createServer((socket) => socket.write(text));
  for (const [server, scheme, reason] of [
    [replying('HTTP/1.1 400 Bad Request\r\n'), '', /not a SeedLink server\. Check the port/],
    [replying('x'.repeat(2000)), '', /a reply is too long/],
    [replying('SeedLink v3.1\r\n'), 'seedlinks://', /TLS failed .* TLS port/],
    [createTlsServer({ key, cert }), 'seedlinks://', /certificate is not valid .* NODE_EXTRA_CA_CERTS/],
  ] as const) {
    await using wrong = await listen(server);
    await using opened = openClient(scheme + wrong.address);
    await assert.rejects(opened.client.listStreams(), reason);
  }
  await using silent = await listen(createServer());
  await using opened = openClient(silent.address);
  const listing = opened.client.listStreams();
  await eventually(() => assert.equal(silent.sockets.length, 1));
  opened.clock.advance(15_000);
  await assert.rejects(listing, /nothing arrived for 15 s\. Check the address/);
});

test('an address has a default port, and TLS by its scheme or port', () => {
  for (const [text, expected] of [
    ['Feed.example.org', ['feed.example.org', 18_000, false]],
    ['feed:18500', ['feed', 18_500, true]],
    ['seedlink://feed:18500/', ['feed', 18_500, false]],
    ['seedlinks://[::1]', ['::1', 18_500, true]],
    ...['', 'https://feed', 'feed:0', 'feed:65536', 'user@feed', 'feed/path'].map((bad) => [bad, false] as const),
  ] as const) {
    const address = parseSeedLinkAddress(text);
    assert.deepEqual(address.ok && [address.value.host, address.value.port, address.value.isTls], expected, text);
  }
});
