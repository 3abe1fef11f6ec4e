import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataCentreSchema } from '../../../contracts/api/data-centres.ts';
import { DataCentreClients } from '../../../control/seismic/data-centres/data-centre-clients.ts';
import { searchEpicentres } from '../../../control/seismic/data-centres/search-earthquakes.ts';
import { searchStations } from '../../../control/seismic/data-centres/search-stations.ts';
import { FdsnClient } from '../../../platform/fdsn/fdsn-client.ts';
import { listPublicStations } from '../../../platform/fdsn/find-stations.ts';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { FdsnServer, type ServedChannel } from '../../../testbed/seismic/fdsn-server.ts';

const TOWN = { position: { lat: -38.7, lon: 178 }, radiusKm: 300 };
const LOOPBACK = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: [parseCidr('127.0.0.1') ?? assert.fail()] };
const QUICKLY = { maxBytes: 1000, pausesMs: [1, 1] };

const sensor = (prefix: string, lat: number, lon: number, more: Partial<ServedChannel> = {}): ServedChannel[] =>
  ['E', 'N', 'Z'].map((axis) => ({ id: prefix + axis, lat, lon, rateHz: 100, sensitivity: 1e5, ...more }));
const centreOf = (name: string, { url }: FdsnServer) => dataCentreSchema.parse({ name, url });

test('a search lists each usable station once, nearest first, also across the date line', async () => {
  await using first = await new FdsnServer().start();
  await using second = await new FdsnServer().start();
  await using broken = await new FdsnServer().start();
  first.channels = [
    ...sensor('NZ.EAST..BH', -38.7, -179.5, { unit: 'm/s', rateHz: 40 }),
    ...sensor('NZ.EAST..HN', -38.7, -179.5, { unit: 'm/s' }),
    ...sensor('NZ.BOTH.10.HH', -38.6, 178, { unit: 'm/s' }),
    ...sensor('NZ.BOTH.20.HN', -38.6, 178),
    ...sensor('NZ.SHUT..HN', -38.5, 178, { end: '2020-01-01T00:00:00' }),
    ...sensor('NZ.VOLT..HN', -38.5, 178, { unit: 'V' }),
    ...sensor('NZ.GAIN..HN', -38.5, 178, { sensitivity: 1.02, outputUnit: 'V' }),
    ...sensor('NZ.$(X)..HN', -38.5, 178),
    ...sensor('NZ.EDGE..HN', -41.3, 175),
  ];
  second.channels = [...sensor('NZ.BOTH.20.HN', -38.6, 178), ...sensor('AM.R1..EN', -38.2, 178)];
  broken.intercept = (_, response) => Boolean(response.end('<html>Sign in to the guest network</html>'));
  await using clients = new DataCentreClients(LOOPBACK);
  const centres = [centreOf('First', first), centreOf('Second', second), centreOf('Broken', broken)];

  const { items, problems } = await searchStations(clients, centres, TOWN, new Map([['AM.R1', 2.34]]));

  assert.deepEqual(
    items.map((each) => [each.id, each.quantity, each.delay_s, each.delay_measured, each.centre]),
    [
      ['NZ.BOTH', 'acceleration', 6, false, first.url],
      ['AM.R1', 'acceleration', 2.3, true, second.url],
      ['NZ.EAST', 'velocity', 10.5, false, first.url],
    ],
  );
  assert.equal(problems.length, 2, problems.join('\n'));
  assert.match(problems[0]!, /^First: NZ\.GAIN is left out, because NZ\.GAIN\.\.HN. has a sensitivity of 1\.02/);
  assert.match(problems[1]!, /^Broken: .* is not an FDSN text table/);
});

test('a data centre that is named after its host is named once in an error', async () => {
  await using server = await new FdsnServer().start();
  server.intercept = (_, response) => Boolean(response.writeHead(403).end());
  await using clients = new DataCentreClients(LOOPBACK);
  const { host } = new URL(server.url);
  const centres = [centreOf(host, server)];
  assert.deepEqual((await searchStations(clients, centres, TOWN, new Map())).problems, [`${host} answers 403.`]);
  assert.equal((await searchEpicentres(clients, centres, TOWN.position)).problems[0], `${host} answers 403.`);
});

test('a dense network is thinned out, and keeps its distant stations', async () => {
  await using server = await new FdsnServer().start();
  const city = Array.from({ length: 400 }, (_, at) =>
    sensor(`CI.C${at}..HN`, -38.7 + (at % 20) / 200, 178 + at / 4000),
  );
  server.channels = [...city.flat(), ...sensor('CI.FAR..HN', -37, 178)];
  await using clients = new DataCentreClients(LOOPBACK);
  const { items, total } = await searchStations(clients, [centreOf('A', server)], TOWN, new Map());
  assert.deepEqual([total, items.length <= 100, items[0]?.id, items.at(-1)?.id], [401, true, 'CI.C0', 'CI.FAR']);
});

test('past epicentres come from the first catalogue that lists any, by shaking, without aftershocks', async () => {
  await using broken = await new FdsnServer().start();
  await using server = await new FdsnServer().start();
  broken.intercept = (_, response) => Boolean(response.writeHead(400).end('Unknown parameter'));
  const earthquake = (id: string, lat: number, lon: number, magnitude: number) => {
    return { id, lat, lon, magnitude, time: '2020-01-01T00:00:00', depthKm: 10, place: id };
  };
  server.earthquakes = [
    earthquake('distant', -36.5, 178, 6.5),
    earthquake('aftershock', -38.52, 178, 5),
    earthquake('near', -38.5, 178, 6),
    earthquake('out of range', -41.2, 175.2, 7),
  ];
  await using clients = new DataCentreClients(LOOPBACK);
  const centres = [centreOf('Broken', broken), centreOf('Working', server)];
  const { items, problems } = await searchEpicentres(clients, centres, TOWN.position);
  assert.deepEqual(
    items.map(({ region }) => region),
    ['near', 'distant'],
  );
  assert.match(problems.join(), /^Broken: .*Unknown parameter/);
});

test('a private address is not contacted unless it is allowed', async () => {
  await using server = await new FdsnServer().start();
  await using clients = new DataCentreClients({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: [] });
  const found = await listPublicStations(clients.of(server.url), { ...TOWN, atUs: 0 });
  assert.match(found.ok ? '' : found.error, /private network/);
  assert.deepEqual(server.requests, []);
});

test('the client repeats a request only if the failure may pass, and names the cause', async () => {
  await using server = await new FdsnServer().start();
  await using client = new FdsnClient(`${server.url}/fdsnws/`);
  const answer = async (...replies: (readonly [status: number, body?: string, headers?: Record<string, string>])[]) => {
    server.intercept = (_, response) => {
      const [status, body, headers] = replies.shift() ?? assert.fail('one request too many');
      return Boolean(response.writeHead(status, headers).end(body));
    };
    const reply = await client.query('event', {}, QUICKLY);
    assert.deepEqual(replies, []);
    return reply.ok ? reply.value.toString() : reply.error;
  };
  assert.equal(await answer([503], [429], [200, 'data']), 'data');
  assert.equal(await answer([204]), '');
  assert.match(await answer([500], [500], [500, 'Disk full']), /answers 500: Disk full$/);
  assert.match(await answer([429, '', { 'retry-after': '3600' }]), /answers 429$/);
  assert.match(await answer([400, 'Unknown parameter']), /answers 400: Unknown parameter$/);
  assert.match(await answer([404]), /no service at \/fdsnws\/event\/1\/query \(404\): check its address/);
  assert.match(
    await answer([301, '', { location: 'https://moved.example/x' }]),
    /redirects to https:\/\/moved.example:/,
  );
  assert.match(await answer([200, 'x'.repeat(1001)]), /too much data/);
});
