import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Pool } from 'pg';
import { deviceUpdateSchema, newDeviceSchema, type NewDevice } from '../../../contracts/operations/device.ts';
import { addDevice, reregisterDevice } from '../../../control/fleet/devices/add-device.ts';
import {
  updateDevice,
  disableDevice,
  enableDevice,
  retireDevice,
} from '../../../control/fleet/devices/change-device.ts';
import { findDeviceRecord, listDevices } from '../../../control/fleet/devices/device-directory.ts';
import { parseInput } from '../../../control/outcome.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { actorWith, ADMIN, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { createTestDatabase, type TestDatabase } from '../../support/postgres.ts';

let server: TestDatabase;
let database: Pool;
before(async () => {
  server = await createTestDatabase();
  database = openPostgresPool({ url: server.url, name: 'test', maxConnections: 4 }, createLogger('test', 'silent'));
  const square = 'MULTIPOLYGON(((19 47, 20 47, 20 48, 19 48, 19 47)))';
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES ('harbour', 'Harbour', ST_GeomFromText($1, 4326), 1)`,
    [square],
  );
});
after(async () => {
  await database.end();
  await server[Symbol.asyncDispose]();
});

const HARBOUR = { lat: 47.5, lon: 19.5 };
const ELSEWHERE = { lat: 10, lon: 10 };
const HARBOUR_MASTER = actorWith({ role: 'operator', zones: ['harbour'] });

const device = (input: object): NewDevice => valueOf(parseInput(newDeviceSchema, input));
const change = (input: object) => valueOf(parseInput(deviceUpdateSchema, input));

test('a device is added once; added again, it is changed, and says what is different', async () => {
  const added = resultOf(await addDevice({ database }, ADMIN, device({ device: 'dev-1', site: 'roof', ...HARBOUR })));
  assert.match(added.api_key, /^tt_/);
  assert.equal(added.changed, null);
  assert.equal(refusalOf(await addDevice({ database }, ADMIN, device({ device: 'dev-1' }))).code, 'device-exists');
  const again = device({ device: 'dev-1', site: 'cellar', tags: ['b', 'a', 'b'] });
  assert.deepEqual(resultOf(await reregisterDevice({ database }, ADMIN, again)).changed, ['site', 'tags']);
  assert.deepEqual(resultOf(await reregisterDevice({ database }, ADMIN, again)).changed, []);
  const known = valueOf(await findDeviceRecord({ database }, ADMIN, 'dev-1'));
  assert.deepEqual([known.site, known.tags, known.lat, known.api_keys.length], ['cellar', ['a', 'b'], 47.5, 3]);
  const unknown = await reregisterDevice({ database }, ADMIN, device({ device: 'dev-0' }));
  assert.equal(refusalOf(unknown).code, 'not-found');
});

test('whoever changes what somebody else has changed since is refused, and the change before stays', async () => {
  resultOf(await addDevice({ database }, ADMIN, device({ device: 'dev-v' })));
  const seen = valueOf(await findDeviceRecord({ database }, ADMIN, 'dev-v')).version;
  const outcomes = await Promise.all(
    ['one', 'two'].map((site) => updateDevice({ database }, ADMIN, 'dev-v', change({ site }), seen)),
  );
  const refused = outcomes.flatMap((outcome) => (outcome.ok ? [] : [outcome.error.code]));
  assert.deepEqual(refused, ['version-mismatch']);
  const winner = outcomes.flatMap((outcome) => (outcome.ok ? [outcome.value.result] : []))[0];
  const now = valueOf(await findDeviceRecord({ database }, ADMIN, 'dev-v'));
  assert.deepEqual([now.site, now.version], [winner?.site, winner?.version]);
});

test('what one may not see is not there, and nothing is put where one sees nothing', async () => {
  resultOf(await addDevice({ database }, ADMIN, device({ device: 'dev-far', ...ELSEWHERE })));
  const near = device({ device: 'dev-near', ...HARBOUR });
  resultOf(await addDevice({ database }, HARBOUR_MASTER, near));
  const nobody = refusalOf(await findDeviceRecord({ database }, HARBOUR_MASTER, 'dev-none'));
  const hidden = refusalOf(await findDeviceRecord({ database }, HARBOUR_MASTER, 'dev-far'));
  assert.deepEqual(hidden, { ...nobody, detail: nobody.detail.replace('dev-none', 'dev-far') });
  for (const outcome of [
    await updateDevice({ database }, HARBOUR_MASTER, 'dev-far', change({ site: 'x' })),
    await disableDevice({ database }, HARBOUR_MASTER, 'dev-far'),
    await reregisterDevice({ database }, HARBOUR_MASTER, device({ device: 'dev-far' })),
  ]) {
    assert.equal(refusalOf(outcome).code, 'not-found');
  }
  for (const outcome of [
    await addDevice({ database }, HARBOUR_MASTER, device({ device: 'dev-new', ...ELSEWHERE })),
    await updateDevice({ database }, HARBOUR_MASTER, 'dev-near', change(ELSEWHERE)),
    await updateDevice({ database }, actorWith({ role: 'viewer', zones: null }), 'dev-near', change({ site: 'x' })),
  ]) {
    assert.equal(refusalOf(outcome).code, 'forbidden');
  }
  const ids = async (zones: readonly string[] | null) => {
    const listed = await listDevices({ database }, actorWith({ role: 'viewer', zones }), { text: 'DEV-', limit: 100 });
    assert.equal(listed.total, listed.devices.length);
    return listed.devices.map(({ device: id }) => id);
  };
  const all = await ids(null);
  assert.ok(all.includes('dev-far') && !all.includes('dev-new'), all.join());
  assert.ok((await ids(['harbour'])).includes('dev-near') && !(await ids(['harbour'])).includes('dev-far'));
  assert.deepEqual(await ids([]), []);
});

test('a device that is retired stays so until somebody means it', async () => {
  resultOf(await addDevice({ database }, ADMIN, device({ device: 'dev-r' })));
  assert.deepEqual(resultOf(await retireDevice({ database }, ADMIN, 'dev-r')).retired, true);
  const { code, about } = refusalOf(await enableDevice({ database }, ADMIN, 'dev-r'));
  assert.deepEqual([code, about], ['device-retired', 'dev-r']);
  const again = await reregisterDevice({ database }, ADMIN, device({ device: 'dev-r' }));
  assert.equal(refusalOf(again).code, 'device-retired');
  assert.equal(resultOf(await disableDevice({ database }, ADMIN, 'dev-r')).retired, true);
  assert.equal(resultOf(await enableDevice({ database }, ADMIN, 'dev-r', true)).disabled, false);
});
