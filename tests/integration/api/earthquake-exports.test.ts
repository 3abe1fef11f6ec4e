import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { AlertLog, type TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { publishRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { compiledProgramPath } from '../../../runtime/settings/compiled.ts';
import { storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { runTelltale, runTelltaleAtTerminal } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { ORIGIN_US, QUAKE_EPICENTRE, quakeEvidence, storeStations } from '../../support/exported-earthquake.ts';
import { FENCE } from '../../support/held.ts';
import { findProgram, INSTALLATIONS } from '../../support/other-programs.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { shakingOfSites } from '../../support/shaking-of-sites.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

type Name = 'main' | 'pacific' | 'unlocated' | 'cancelled' | 'exercise' | 'gunshot' | 'recent';
type Changes = Partial<TransitionRequest['transition']>;

let api: RunningApi;
let storing: AsyncDisposable;
let tokens: Record<'all' | 'east' | 'warned' | 'far', string>;
const ids = {} as Record<Name, string>;
let cause = 0;

async function append(subject: Name, evidence: Evidence, changes: Changes = {}): Promise<void> {
  const request = transitionRequest(changes.kind ?? 'raised', (cause += 1), {
    rule: 'earthquake',
    rule_kind: 'quorum',
    subject,
    status: 'Actual',
    zones: ['east'],
    evidence,
    at_us: evidence.origin?.time_us ?? ORIGIN_US + 2 * DAY_US,
    position: QUAKE_EPICENTRE,
    ...changes,
  });
  ids[subject] = (await new AlertLog(api.stores.redis).append(request, FENCE))?.alert_id ?? '';
}

before(async () => {
  api = await openApi();
  const { database } = api.stores;
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version)
     SELECT id, id, ST_Multi(ST_MakeEnvelope(west, 16, west + 1, 17, 4326)), 1
     FROM (VALUES ('east', -98.5), ('warned', -97), ('far', 10)) zone (id, west);
     INSERT INTO places (id, registry_version, name, position) VALUES ('mill', 1, '<Mill> & "Co|x"', ST_MakePoint(-98.404, 16.684))`,
  );
  await storeQuorums(database);
  await storeStations(database);
  storing = await startStoringAlerts(api.stores);
  const main = quakeEvidence(6.1);
  assert.ok(main.shaking);
  await append('main', quakeEvidence(5, ORIGIN_US - 2e6));
  const shaking = { ...main.shaking, warned_zones: [{ zone: 'warned', intensity: 4 }] };
  await append('main', { ...main, shaking }, { kind: 'updated' });
  await append('pacific', quakeEvidence(7, ORIGIN_US + DAY_US, { lat: -17, lon: 179.5 }), { zones: [] });
  const { origin: _origin, ...votes } = quakeEvidence(5, ORIGIN_US + 2 * DAY_US);
  await append('unlocated', { ...votes, shaking: shakingOfSites([QUAKE_EPICENTRE], 4) });
  await append('cancelled', quakeEvidence(4.5, ORIGIN_US + 3 * DAY_US));
  await append('cancelled', { rule_version: 1, readings: [] }, { kind: 'cancelled' });
  await append('exercise', quakeEvidence(5), { status: 'Exercise' });
  const { shaking: _shaking, ...located } = main;
  await append('gunshot', located, { rule: 'gunshot' });
  const signIn = (zone: string) => api.signInAs({ handle: zone, zones: [zone] });
  const all = await api.signInAs({ handle: 'all', role: 'admin' });
  tokens = { all, east: await signIn('east'), warned: await signIn('warned'), far: await signIn('far') };
});
after(async () => {
  await storing[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

async function query(parameters: string, token = tokens.all) {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${api.url}/fdsnws/event/1/query?${parameters}`, { headers });
  return { status: response.status, text: await response.text() };
}

/** The names of the matching events, in order. */
async function search(parameters: string, token?: string): Promise<string> {
  const { status, text } = await query(`format=text&${parameters}`, token);
  assert.equal(status, text === '' ? 204 : 200, text);
  const lines = text.split('\n').slice(1, -1);
  return lines.map((line) => Object.entries(ids).find(([, id]) => line.startsWith(id))?.[0]).join(' ');
}

const valuesOf = (xml: string, pattern: RegExp): string[] => [...xml.matchAll(pattern)].map((match) => match[1] ?? '');
const stationsOf = (xml: string): string[] => valuesOf(xml, /stationCode="(\w+)"/g);

test('the catalogue has Actual earthquakes only, and every parameter selects from it', async () => {
  const expected = {
    '': 'cancelled unlocated pacific main',
    'orderby=time-asc&limit=2&offset=2': 'pacific unlocated',
    'orderby=magnitude': 'pacific main cancelled unlocated',
    'orderby=magnitude-asc': 'cancelled main pacific unlocated',
    'start=2025-10-29T12:00:00.123&end=2025-10-29T12:00:00.124': 'main',
    'end=2025-10-29T12:00:00': '',
    'starttime=2025-10-31': 'cancelled unlocated',
    'minlat=16&maxlat=17&minlon=-99&maxlon=-98': 'cancelled main',
    'minlon=179&maxlon=-179': 'pacific',
    'lat=-17&lon=-179.5&maxradius=1': 'pacific',
    'lat=-17&lon=-179.5&minradius=1': 'cancelled main',
    'mindepth=10&maxdepth=10&minmag=6.1&maxmag=6.1': 'main',
    'mindepth=10.1': '',
    'eventtype=earthquake': 'unlocated pacific main',
    'eventtype=not existing': 'cancelled',
    'updatedafter=2026-01-01&limit=1': 'cancelled',
    'updatedafter=2100-01-01': '',
    'catalog=Telltale&magnitudetype=M&limit=1': 'cancelled',
    'catalog=ISC': '',
    'eventid=1 OR true': '',
    [`eventid=smi:telltale/event/${ids.main}`]: 'main',
    [`eventid=${ids.exercise}`]: '',
    [`eventid=${ids.gunshot}`]: '',
  };
  const found: Record<string, string> = {};
  for (const parameters of Object.keys(expected)) found[parameters] = await search(parameters);
  assert.deepEqual(found, expected);
});

test('an event has its latest solution, and a pick with phase and residual for each vote', async () => {
  const { text } = await query(`eventid=${ids.main}&includearrivals=true`);
  assert.match(text, /<time><value>2025-10-29T12:00:00.123456Z<.*>16.684567<.*>-98.404567<.*<depth><value>10000</);
  assert.match(text, /<depthType>operator assigned<.*<horizontalUncertainty>2000<.*<mag><value>6.1</);
  assert.deepEqual(stationsOf(text), ['EAST1', 'EAST2', 'WEST']);
  assert.deepEqual(valuesOf(text, /channelCode="(\w+)"/g), ['BN3', 'BN3', 'BN3']);
  assert.deepEqual(valuesOf(text, /<phase>(\w)/g), ['P', 'P', 'S']);
  assert.deepEqual(valuesOf(text, /<timeResidual>([^<]+)/g), ['0.250', '0.250', '0.250']);
  assert.deepEqual(stationsOf((await query(`eventid=${ids.main}`)).text), []);
  assert.equal(
    (await query(`eventid=${ids.main}&format=text`)).text.split('\n')[1],
    `${ids.main}|2025-10-29T12:00:00.123456|16.684567|-98.404567|10|Telltale|Telltale|Telltale|${ids.main}|M|6.1|Telltale|<Mill> &  Co x |earthquake`,
  );
});

test('nothing is invented for an unlocated alert, and a cancelled one does not exist', async () => {
  const { text } = await query(`eventid=${ids.unlocated}&includearrivals=true`);
  assert.doesNotMatch(text, /<origin|<magnitude|preferred|phase/);
  assert.equal(stationsOf(text).length, 3);
  assert.match((await query(`eventid=${ids.cancelled}`)).text, /<type>not existing<.*<evaluationStatus>rejected</);
});

test('the cause "False alarm" withdraws an earthquake, and needs all of its zones', async () => {
  const explain = async (text: string, token = tokens.all) =>
    (await api.ask('PUT', `/v1/alerts/${ids.main}/cause`, { token, body: { text } })).status;
  const local = await api.signInAs({ handle: 'local', role: 'operator', zones: ['east'] });
  assert.equal(await explain('False alarm', local), 403);
  const since = new Date().toISOString();
  await explain('false alarm: a lorry');
  assert.equal(await search(`eventtype=not existing&updatedafter=${since}`), 'main');
  assert.match((await query(`eventid=${ids.main}`)).text, /<type>not existing</);
  assert.equal(await explain('Real', local), 403);
  await explain('False alarm? No, it was felt');
  assert.equal(await search('eventtype=earthquake'), 'unlocated pacific main');
  assert.match((await query(`eventid=${ids.main}`)).text, /<type>earthquake</);
});

test('a zone sees its own picks, and a zone that was only warned sees the rounded epicentre', async () => {
  assert.equal(await search('', tokens.east), 'cancelled unlocated main');
  assert.deepEqual(stationsOf((await query(`eventid=${ids.main}&includearrivals=true`, tokens.east)).text), [
    'EAST1',
    'EAST2',
  ]);
  assert.equal(await search('', tokens.far), '');
  assert.equal(await search('', tokens.warned), 'main');
  const { text } = await query('includearrivals=true', tokens.warned);
  assert.match(text, /<latitude><value>16.68</);
  assert.doesNotMatch(text, /<pick|<arrival|Mill/);
  // A search must not reveal what the response rounds away.
  assert.equal(await search('minlat=16.684', tokens.warned), '');
  assert.equal(await search('lat=16.68&lon=-98.4&maxradius=0.0001', tokens.warned), 'main');
});

const schemas = INSTALLATIONS.map((folder) => join(folder, 'lib'))
  .flatMap((lib) => (existsSync(lib) ? readdirSync(lib).map((python) => join(lib, python)) : []))
  .map((python) => join(python, 'site-packages/obspy/io/quakeml/data'))
  .find(existsSync);
const xmllint = findProgram('xmllint');
const skip = (schemas === undefined || xmllint === undefined) && 'needs ObsPy and xmllint';

test('every kind of event is valid against the XSD and the RELAX NG schema', { skip }, async () => {
  const { text: input } = await query('includearrivals=true');
  for (const [option, file] of Object.entries({ '--schema': 'QuakeML-1.2.xsd', '--relaxng': 'QuakeML-1.2.rng' }))
    execFileSync(xmllint ?? '', ['--noout', option, join(schemas ?? '', file), '-'], { input, stdio: 'pipe' });
});

const askFor = (name: Name, format: string, token: string) =>
  api.ask('POST', `/v1/alerts/${ids[name]}/export`, { token, body: { format } });
const settings = () => ({ DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url });
const exportWith = (...args: string[]) => runTelltale(['export', ...args], settings());

/** The stations of 512-byte miniSEED records, and their number of samples. */
function summarise(file: Buffer) {
  const records = Array.from({ length: file.length / 512 }, (_, index) => file.subarray(index * 512));
  const stations = new Set(records.map((record) => record.toString('latin1', 8, 13).trim()));
  return [[...stations].join(' '), records.reduce((sum, record) => sum + record.readUInt16BE(30), 0)];
}

test('the CLI writes the three formats, and leaves an existing file alone if there is nothing', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-export-'));
  t.after(() => rm(folder, { recursive: true }));
  const file = join(folder, 'out');
  assert.equal((await exportWith('--format', 'miniseed', '--alert', ids.main, '--output', file)).code, 0);
  assert.deepEqual(summarise(await readFile(file)), ['EAST1 EAST2 WEST', 9 * 500]);
  const period = ['--from', '2025-10-29', '--to', '2025-10-29T11:58:30.123Z'];
  await exportWith('west', '--format', 'miniseed', ...period, '--output', file);
  assert.deepEqual(summarise(await readFile(file)), ['WEST', 3 * 250]);
  await exportWith('west', ...period, '--output', file);
  assert.equal(await readFile(file, 'utf8'), (await exportWith('west', ...period)).stdout);

  const { stdout: stations } = await exportWith('--format', 'stationxml', '--alert', ids.main);
  assert.deepEqual(valuesOf(stations, /<Station code="(\w+)"/g), ['EAST1', 'EAST2', 'WEST']);
  assert.match(stations, /<Channel code="BN3"/);
  assert.equal((await exportWith('--format', 'quakeml')).stdout, (await query('includearrivals=true')).text);
  const exercise = await exportWith('--format', 'quakeml', '--alert', ids.exercise);
  assert.match(exercise.stdout, /EXERCISE: not a real earthquake.*<type>not existing</);
  assert.match(exercise.stderr, /status Exercise/);

  await writeFile(file, 'before');
  for (const [args, message] of [
    [`--format miniseed --alert ${ids.pacific}`, /no selected device has waveforms/],
    ['--format stationxml south-family', /no selected device has waveforms/],
    ['--format stationxml typo', /typo/],
    ['--format quakeml --to 2020-01-01', /no earthquake was detected/],
    [`--format quakeml --alert ${ids.gunshot}`, /not an earthquake alert/],
    ['--format quakeml --alert 7', /no alert has the id 7/],
    ['--format sac', /--format must be one of/],
    ['--format miniseed', /--from is missing/],
    ['--format miniseed --from 1h --separator comma', /--separator does not apply/],
    ['--format quakeml west', /a device does not apply/],
    [`--alert ${ids.main}`, /--alert does not apply to --format csv/],
    [`--format miniseed --alert ${ids.main} --from 1h`, /omit --from/],
    [`--from 1h --output ${folder}`, /must name a file/],
    [`--from 1h --output ${folder}/no/file`, /cannot write .*no such file/],
  ] as const) {
    const { code, stderr } = await exportWith('--output', file, ...args.split(' '));
    assert.notEqual(code, 0, args);
    assert.match(stderr, message);
  }
  assert.deepEqual([await readdir(folder), await readFile(file, 'utf8')], [['out'], 'before']);
});

test('an interrupted export leaves no file behind', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-export-'));
  const blocker = await api.stores.database.connect();
  const args = ['export', '--format', 'miniseed', '--alert', ids.main, '--output', join(folder, 'out')];
  await blocker.query('BEGIN; LOCK station_codes');
  const child = spawn(process.execPath, [compiledProgramPath('cli/main.js'), ...args], { env: settings() });
  t.after(async () => {
    child.kill('SIGKILL');
    blocker.release(true);
    await rm(folder, { recursive: true });
  });
  await eventually(async () => assert.match((await readdir(folder)).join(), /partial$/), 60_000);
  child.kill('SIGINT');
  assert.deepEqual([await once(child, 'exit'), await readdir(folder)], [[null, 'SIGINT'], []]);
});

test('an export says when it has only the stations that triggered', async () => {
  const notices = async (format: string) => [
    (await exportWith('--format', format, '--alert', ids.main)).stderr.includes('only the stations that triggered'),
    (await askFor('main', format, tokens.all)).body['stations_pending'],
  ];
  assert.deepEqual(await notices('stationxml'), [true, true]);
  assert.deepEqual(await notices('quakeml'), [false, false]);
  await api.stores.database.query(`UPDATE alerts SET evidence = 'begun' WHERE id = $1`, [ids.main]);
  assert.deepEqual(await notices('stationxml'), [false, false]);
});

test('the CLI does not print miniSEED to a terminal', async () => {
  const args = ['export', '--format', 'miniseed', '--alert', ids.main];
  const { code, shown } = await runTelltaleAtTerminal(args, settings(), { prompt: /never asked/, answer: '' });
  assert.notEqual(code, 0);
  assert.match(shown, /^[^\0]*miniSEED is binary[^\0]*$/);
});

test("an alert's download has the caller's stations only, or says why it would be empty", async () => {
  const fetchFile = async (...args: Parameters<typeof askFor>) =>
    await fetch(`${api.url}${String((await askFor(...args)).body['url'])}`);
  const codeOf = async (...args: Parameters<typeof askFor>) => (await askFor(...args)).body['code'];

  const waveforms = await fetchFile('main', 'miniseed', tokens.east);
  assert.match(waveforms.headers.get('content-disposition') ?? '', /"earthquake-20251029T120000Z.mseed"/);
  assert.deepEqual(summarise(Buffer.from(await waveforms.arrayBuffer())), ['EAST1 EAST2', 6 * 500]);
  assert.doesNotMatch(await (await fetchFile('main', 'stationxml', tokens.east)).text(), /WEST/);
  assert.match(await (await fetchFile('main', 'quakeml', tokens.warned)).text(), /<latitude><value>16.68</);
  assert.equal(await codeOf('main', 'miniseed', tokens.warned), 'nothing-to-export');
  assert.equal(await codeOf('main', 'quakeml', tokens.far), 'not-found');
  await append('recent', quakeEvidence(5, Date.now() * 1000), { status: 'Test' });
  assert.equal(await codeOf('recent', 'miniseed', tokens.all), 'readings-pending');
  await publishRetentionSettings(api.stores.redis, { readings: 1 });
  assert.equal(await codeOf('pacific', 'miniseed', tokens.all), 'readings-deleted');
});

test('more events than the limit get 413, and can be fetched in pages', async () => {
  await api.stores.database.query(
    `WITH copies AS (
       INSERT INTO alerts (id, rule_id, rule_kind, subject, version, state, severity, status, headline, zones, raised_at, updated_at)
       SELECT gen_random_uuid(), 'earthquake', 'quorum', n, 1, 'cleared', 'Minor', 'Actual', '', '{}',
         timestamptz '2020-01-01' + n * interval '1 minute', now()
       FROM generate_series(1, 10001) n RETURNING id, raised_at)
     INSERT INTO alert_transitions (alert_id, version, cursor, kind, actor, at, decided_at, evidence)
     SELECT id, 1, id, 'raised', 'detection', raised_at, raised_at, $1 FROM copies`,
    [{ rule_version: 1, readings: [], shaking: { sites: [], warned: [], s_wave_m_s: 3500 } }],
  );
  const refused = await query('end=2021-01-01');
  assert.equal(refused.status, 413);
  assert.match(refused.text, /limit of 10000 events/);
  const times = valuesOf((await query('end=2021-01-01&format=text&offset=9752')).text, /\|(2020-[^|]+)/g);
  assert.deepEqual([new Set(times).size, times], [250, times.toSorted().reverse()]);
});
