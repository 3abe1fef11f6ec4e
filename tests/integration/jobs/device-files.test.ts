import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { DeviceImportResult } from '../../../contracts/api/device-files.ts';
import type { JobDetails } from '../../../contracts/api/jobs.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { sweep } from '../../support/sweeps.ts';

/** The sample is just over the 1,000 devices of a batch. */
const DEVICES = sweep({ sample: 1100, whole: 10_000 });
const LINES_PER_MISTAKE = DEVICES / 50;

let api: RunningApi;
let jobs: AsyncDisposable;
let admin: string;

before(async () => {
  api = await openApi();
  jobs = await runJobs(api);
  admin = await api.signInAs({ handle: 'ana', role: 'admin' });
});
after(async () => {
  await jobs[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

async function runImport(text: string | Buffer, token = admin, isDryRun = false): Promise<JobDetails> {
  const body = { name: 'devices.csv', content: Buffer.from(text).toString('base64'), dry_run: isDryRun };
  const started = await api.ask('POST', '/v1/devices/imports', { token, body });
  assert.equal(started.status, 202, JSON.stringify(started.body));
  const path = `/v1/jobs/${String(started.body['id'])}`;
  const ended = await eventually(async () => {
    const answer = await api.ask('GET', path, { token });
    // The job shares this process with the API, which may say meanwhile that it is busy.
    assert.ok(![429, 503].includes(answer.status) && answer.body['ended_at'] !== null, JSON.stringify(answer.body));
    return answer;
  }, 120_000);
  assert.equal(ended.status, 200, JSON.stringify(ended.body));
  return ended.body as unknown as JobDetails;
}

async function importText(...args: Parameters<typeof runImport>): Promise<DeviceImportResult> {
  const { state, problem, result } = await runImport(...args);
  assert.deepEqual([state, problem], ['done', null]);
  assert.ok(result?.kind === 'device-import');
  return result;
}

async function exportText(token = admin): Promise<string> {
  const response = await fetch(`${api.url}/v1/devices/export`, { headers: { authorization: `Bearer ${token}` } });
  assert.match(response.headers.get('content-type') ?? '', /^text\/csv/);
  return await response.text();
}

async function countDevices(): Promise<number> {
  const { rows } = await api.stores.database.query<{ count: number }>('SELECT count(*)::int FROM devices');
  return rows[0]?.count ?? 0;
}

test(`${DEVICES} devices: each of 50 mistakes is named and nothing registered; mended, all are there`, async () => {
  const mistakes: readonly (readonly [cells: string, column: string])[] = [
    ['dev-x/,Roof,19.4,-99.1', 'id'],
    ['dev-x,Roof,91,-99.1', 'lat'],
    ['dev-x,Roof,"19,4X",-99.1', 'lat'],
    ['dev-x,Roof,19.4,', 'lat'],
    ['dev-x,Roof,19.4,west', 'lon'],
  ];
  const wrongAt = (index: number) =>
    index % LINES_PER_MISTAKE === 7 ? mistakes[((index - 7) / LINES_PER_MISTAKE) % mistakes.length] : undefined;
  const tableOf = (isMended: boolean): string =>
    ['id,name,lat,lon']
      .concat(
        Array.from({ length: DEVICES }, (_, index) => {
          const wrong = isMended ? undefined : wrongAt(index)?.[0].replace('dev-x', `dev-${index}`);
          return wrong ?? `dev-${index},Roof ${index},${19 + index / 1e5},-99.1`;
        }),
      )
      .join('\r\n');

  const refused = await importText(tableOf(false));
  assert.deepEqual([refused.devices + refused.mistake_count, refused.added], [DEVICES, 0]);
  assert.deepEqual(
    refused.mistakes.map(({ line, column }) => [line, column]),
    Array.from({ length: DEVICES }, (_, index) => [index + 2, wrongAt(index)?.[1]]).filter(([, column]) => column),
  );
  assert.equal(refused.mistake_count, 50);
  assert.equal(await countDevices(), 0);

  const done = await importText(tableOf(true));
  assert.deepEqual([done.added, done.changed, done.tokens.length], [DEVICES, 0, DEVICES]);
  assert.equal(await countDevices(), DEVICES);
});

test('what is exported can be imported, and is exported as the same bytes; a spreadsheet runs nothing of it', async () => {
  const names = ['=1+1', '+x', '@x', '-2+3', "'=1", 'A "wide" roof, south', 'Tűztorony'];
  const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;
  const rows = names.map((name, index) => `name-${index};${quote(name)};-12,5;3,25;roof tower`);
  const { added } = await importText(['\ufeffID;Name;Latitude;Longitude;Tags', ...rows].join('\r\n'));
  assert.equal(added, names.length);
  const { rows: stored } = await api.stores.database.query<{ name: string }>(
    `SELECT name FROM devices WHERE id LIKE 'name-%' ORDER BY id`,
  );
  assert.deepEqual(stored.map(({ name }) => name).slice(0, 4), names.slice(0, 4));

  const exported = await exportText();
  const line = (id: string) => exported.split('\r\n').find((each) => each.startsWith(`${id},`));
  assert.equal(line('name-0'), `name-0,'=1+1,fixed,Actual,,,roof tower,-12.5,3.25,`);
  const again = await importText(exported);
  assert.deepEqual([again.added, again.changed, again.mistakes], [0, 0, []]);
  assert.equal(await exportText(), exported);
});

test('whoever has some zones imports into them alone, and exports those alone', async () => {
  await api.stores.database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES ('north', 'North', ST_Multi(ST_MakeEnvelope(10, 50, 12, 52, 4326)), 1)`,
  );
  const north = await api.signInAs({ handle: 'ben', role: 'operator', zones: ['north'] });
  const table = (lon: number): string => `id,lat,lon\nnorth-1,51,11\nnorth-2,51,${lon}\ndev-1,51,11`;
  const refused = await importText(table(20), north);
  assert.deepEqual(
    refused.mistakes.map(({ line, detail }) => [line, detail]),
    [
      [3, 'north-2 would be outside the zones of operator:ben'],
      [4, 'the device dev-1 already exists'],
    ],
  );
  const done = await importText('id,lat,lon\nnorth-1,51,11\n', north);
  assert.equal(done.added, 1);
  assert.equal((await exportText(north)).trim().split('\r\n').length, 2);
});

test('a dry run says what would change, warns of doubtful positions, and stores nothing', async () => {
  await importText('id,name,lat,lon\nplan-1,Old,19.4,-99.1\nplan-2,Same,19.5,-99.2');
  const stored = await exportText();
  const table = 'id,name,lat,lon,notes\nplan-1,New,19.4,-99.1,\nplan-2,Same,,,\nplan-3,,19.4,99.1,\nplan-4,,0,0,';
  const preview = await importText(table, admin, true);
  assert.deepEqual([preview.added, preview.changed, preview.unchanged, preview.tokens], [2, 1, 1, []]);
  assert.deepEqual(preview.changes?.[0], {
    line: 2,
    device: 'plan-1',
    before: { name: 'Old' },
    after: { name: 'New' },
  });
  assert.deepEqual(preview.ignored_columns, ['notes']);
  assert.match(JSON.stringify(preview.line_warnings), /"line":4,[^}]*sign of lon wrong.*"line":5,[^}]*is at 0, 0/);
  assert.equal(await exportText(), stored);
  const done = await importText(table);
  assert.deepEqual([done.added, done.changed, done.unchanged], [2, 1, 1]);
});

test('a dry run warns of tags and sites that differ only in case, but not of their correction', async () => {
  await importText('id,tags,site\ncase-1,nevera,Almacén');
  const preview = await importText('id,tags,site\ncase-2,Nevera,almacén\ncase-3,puerta,\ncase-4,Puerta,', admin, true);
  assert.deepEqual(
    preview.line_warnings?.map(({ line, detail }) => [line, detail.split(':')[0]]),
    [
      [2, 'case-2 has the tag "Nevera", but "nevera" is also in use'],
      [2, 'case-2 has the site "almacén", but "Almacén" is also in use'],
      [4, 'case-4 has the tag "Puerta", but "puerta" is also in use'],
    ],
  );
  assert.deepEqual((await importText('id,site\ncase-1,almacén', admin, true)).line_warnings, []);
  const scope = await api.ask('GET', '/v1/device-scope?device=case-1', { token: admin });
  assert.deepEqual(scope.body['sites'], [{ name: 'Almacén', devices: 1 }]);
});

test('a dry run warns of a second device whose name differs only in case, and of a removed tag', async () => {
  await importText('name,tags\nCooler 1,cooler\nCooler 2,cooler');
  const preview = await importText('name,tags\nCooler 1,\ncooler 2,cooler', admin, true);
  assert.deepEqual(
    preview.line_warnings?.map(({ detail }) => detail.split(':')[0]),
    ['cooler-1 loses the tag "cooler"', 'cooler-2-2 would be added beside "Cooler 2" (cooler-2)'],
  );
});

test('a dry run refuses a reserved id', async () => {
  const { mistakes } = await importText('id\nexport', admin, true);
  assert.match(mistakes[0]?.detail ?? '', /the id export is reserved/);
});

test('a Windows-1252 file of names adds its devices once, under free ids', async () => {
  await importText('id,name\nestacion-1,Another');
  const file = Buffer.from('nombre;sitio\r\nEstaci\xf3n 1;\x93Sur\x94\r\nEstacion 1;\r\n', 'latin1');
  const first = await importText(file);
  assert.deepEqual(
    first.tokens.map(({ device }) => device),
    ['estacion-1-2', 'estacion-1-3'],
  );
  assert.match(first.line_warnings?.[0]?.detail ?? '', /Windows-1252: if "Estación" is wrong/);
  assert.match(await exportText(), /estacion-1-2,Estación 1,fixed,Actual,“Sur”,/);
  const again = await importText(file);
  assert.deepEqual([again.added, again.changed, again.unchanged], [0, 0, 2]);
});

test('an import keeps its result and its tokens if its lock in the queue expires, as on a busy machine', async () => {
  const { database, redis } = api.stores;
  const blocker = await database.connect();
  await blocker.query('BEGIN; LOCK TABLE enrolment_tokens');
  const importing = importText('id,name\nslow-1,Slow');
  try {
    await eventually(async () => {
      const [id] = await redis.lrange('{tt:jobs}:people:active', 0, 0);
      assert.equal(await redis.del(`{tt:jobs}:people:${id}:lock`), 1);
    });
  } finally {
    await blocker.query('COMMIT');
    blocker.release();
  }

  const { added, tokens } = await importing;
  assert.deepEqual([added, tokens.map(({ device }) => device)], [1, ['slow-1']]);
});

test('a workbook and an oversized file are refused with the remedy', async () => {
  const { state, problem } = await runImport(Buffer.from('PK\x03\x04\0\0', 'latin1'));
  assert.deepEqual(
    [state, problem],
    ['failed', 'the file is a workbook: open it in the spreadsheet and save as CSV UTF-8'],
  );
  const body = { name: 'large.csv', content: 'A'.repeat(12 * 1024 * 1024) };
  const refused = await api.ask('POST', '/v1/devices/imports', { token: admin, body }).catch(() => undefined);
  assert.match(String(refused?.body['detail']), /larger than the limit of \d+ bytes/);
});
