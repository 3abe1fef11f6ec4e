import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { runTelltale, type CommandRun } from '../../support/command-line.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const PROJECT = process.cwd();

let stores: WorkerStores;
let folder: string;
before(async () => {
  stores = await openWorkerStores();
  folder = await mkdtemp(join(tmpdir(), 'telltale-handed-'));
  // Commands are given files by their names in the folder of their user.
  process.chdir(folder);
});
after(async () => {
  process.chdir(PROJECT);
  await stores[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Without Redis nobody waits for the services. */
const telltale = (...args: readonly string[]): Promise<CommandRun> =>
  runTelltale(args, { DATABASE_URL: stores.databaseUrl });

async function write(name: string, content: unknown): Promise<string> {
  await writeFile(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return name;
}

const square = (id: string, west: number, east: number): object => ({
  type: 'Feature',
  id,
  properties: { name: id },
  geometry: {
    type: 'Polygon',
    coordinates: [
      [
        [west, -17],
        [east, -17],
        [east, -16],
        [west, -16],
        [west, -17],
      ],
    ],
  },
});

test('a zone across 180° has inside what was drawn, for the database and for rules', async () => {
  const boats = [179.9, -179.9, 130].map((lon, index) =>
    JSON.stringify({ device: `boat-${index + 1}`, time: '2026-12-17T10:00:00Z', lat: -16.5, lon }),
  );
  const readings = await write('boats.jsonl', boats.join('\n'));
  const rule = { kind: 'geofence', id: 'in', headline: 'In', zone: 'island', when: 'inside', severity: 'Minor' };
  const rules = await write('rule.json', rule);
  for (const [west, east] of [
    [179.8, -179.7],
    [179.8, 180.3],
  ] as const) {
    const imported = await telltale('zones', 'import', await write('island.geojson', square('island', west, east)));
    assert.equal(imported.code, 0, imported.stderr);
    assert.match(
      imported.stderr,
      /^1 zone is imported: island\n"island" crosses 180° longitude and was split there\n$/,
    );
    const { rows } = await stores.database.query<{ inside: boolean[]; parts: number }>(
      `SELECT ST_NumGeometries(area) AS parts,
              ARRAY(SELECT ST_Covers(area, ST_SetSRID(ST_MakePoint(lon, -16.5), 4326))
                    FROM unnest(ARRAY[179.9, -179.9, 130]) AS lon) AS inside FROM zones WHERE id = 'island'`,
    );
    assert.deepEqual(rows, [{ parts: 2, inside: [true, true, false] }]);
    const tested = await telltale('rules', 'test', rules, '--readings', readings, '--json');
    assert.equal(tested.code, 0, tested.stderr);
    const { transitions } = JSON.parse(tested.stdout) as { transitions: { subject: string }[] };
    assert.deepEqual(transitions.map(({ subject }) => subject).sort(), ['boat-1', 'boat-2']);
  }
});

test('the doctor names a zone that was stored across 180° in one piece', async () => {
  await stores.database.query(
    `INSERT INTO zones (id, name, area, registry_version)
     VALUES ('uncut', 'uncut', ST_GeomFromText('MULTIPOLYGON(((179 0, -179 0, -179 1, 179 1, 179 0)))', 4326), 1)`,
  );
  const { stdout } = await telltale('doctor', '--json');
  const { checks } = JSON.parse(stdout) as { checks: { check: string; found: string }[] };
  const found = checks.filter(({ check }) => check === 'zones').map((each) => each.found);
  assert.deepEqual([found.length, /^zone uncut goes around the world the long way/.test(found[0] ?? '')], [1, true]);
});

test('a border that touches itself is mended, and one that crosses itself is not guessed at', async () => {
  const ring = (...corners: readonly (readonly number[])[]) => ({
    ...square('ward', 0, 0),
    geometry: { type: 'Polygon', coordinates: [corners] },
  });
  const spike = ring([0, 0], [2, 0], [2, 2], [1, 2], [1, 3], [1, 2], [0, 2], [0, 0]);
  const imported = await telltale('zones', 'import', await write('spike.geojson', spike));
  assert.equal(imported.code, 0, imported.stderr);
  assert.match(
    imported.stderr,
    /\nthe border of "ward" touches itself at \[1, 2\]: it was repaired without changing the area\n$/,
  );
  const { rows } = await stores.database.query<{ area: number; top: number }>(
    `SELECT ST_Area(area) AS area, ST_YMax(area) AS top FROM zones WHERE id = 'ward' AND ST_IsValid(area)`,
  );
  assert.deepEqual(rows, [{ area: 4, top: 2 }]);
  const crossed = await telltale(
    'zones',
    'import',
    await write('bow.geojson', ring([0, 0], [1, 1], [1, 0], [0, 1], [0, 0])),
  );
  assert.equal(crossed.code, 1);
  assert.match(crossed.stderr, /"ward": Self-intersection at \[0\.5, 0\.5\]; redraw the border there/);
});

function device(id: string): Record<string, unknown> {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const pem = publicKey.export({ type: 'spki', format: 'pem' });
  return { id, lat: 47.5, lon: 19, api_key: createApiKey(randomBytes).text, keys: [{ id: '1', public_key: pem }] };
}

test('a corrected manifest changes what it corrects, and says what has changed', async () => {
  const [one, two] = [device('f-1'), device('f-2')];
  const bring = async (...devices: readonly object[]): Promise<CommandRun> =>
    telltale('fleet', 'import', await write('fleet.json', `\ufeff${JSON.stringify({ devices })}`));
  assert.match(
    (await bring({ ...one, site: 'a' }, two)).stderr,
    /^2 devices are registered: 2 new, 0 changed, 0 unchanged$/m,
  );
  const corrected = { ...one, class: 'mobile', site: 'b', owner: 'ben' };
  assert.match((await bring(corrected, two)).stderr, /: 0 new, 1 changed, 1 unchanged$/m);
  const describe = async (): Promise<unknown> =>
    (await stores.database.query(`SELECT class, site, owner FROM devices WHERE id = 'f-1'`)).rows;
  assert.deepEqual(await describe(), [{ class: 'mobile', site: 'b', owner: 'ben' }]);
  assert.match((await bring(one)).stderr, /: 0 new, 0 changed, 1 unchanged$/m, 'what a manifest does not say stays');
  const added = await telltale('devices', 'add', 'f-1', '--new-key', 'k.pem', '--key-id', '2', '--site', 'c');
  assert.equal(added.code, 0, added.stderr);
  assert.deepEqual(await describe(), [{ class: 'mobile', site: 'c', owner: 'ben' }]);

  for (const [devices, why] of [
    [[{ ...one, mobile: true }], /device 1 \("f-1"\): "mobile" is not a device field: the fields are id, class/],
    [[one, { ...two, id: 'f-1' }], /the device "f-1" twice: keep one/],
    [[{ ...one, lat: '47.5' }], /device 1 \("f-1"\): "lat" is a number of degrees from -90 to 90, and not "47\.5"/],
    [[{ ...one, lat: undefined }], /"lat" is missing: it is a number of degrees/],
  ] as const) {
    const refused = await bring(...devices);
    assert.deepEqual([refused.code, refused.stdout], [1, '']);
    assert.match(refused.stderr, why);
  }
});

test('logins are not written over those of another broker', async () => {
  await write('password', 'a password of sixteen');
  await write('passwords', 'ana:$7$101$hash\n');
  const args = ['broker-logins', folder, '--ingest-password-file', 'password'];
  const refused = await telltale(...args);
  assert.equal(refused.code, 1);
  assert.match(
    refused.stderr,
    /passwords was not generated by Telltale, and its logins would be lost: use a dedicated folder/,
  );
  await rm(join(folder, 'passwords'));
  assert.equal((await telltale(...args)).code, 0);
  assert.equal((await telltale(...args)).code, 0, 'again');
});
