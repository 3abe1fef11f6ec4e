/** The tests share one installation and one catalogue, and build on each other. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { earthquakeOfAlert } from '../../../contracts/api/alert-earthquake.ts';
import { publicStatusPageSchema } from '../../../contracts/api/public.ts';
import { earthquakeReportSchema } from '../../../contracts/api/track-record.ts';
import { newPublicDrillSchema } from '../../../contracts/operations/drills.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { startPublicDrill } from '../../../control/notifications/drills/public-drill.ts';
import { findStoredEarthquake, PublicHistoryCache } from '../../../control/notifications/subscribers/public-history.ts';
import { DataCentreClients } from '../../../control/seismic/data-centres/data-centre-clients.ts';
import { readEarthquakeReport } from '../../../control/seismic/report/read-report.ts';
import { CatalogueReader } from '../../../control/seismic/track-record/catalogue-reader.ts';
import { LEFT_OUT_AT_SQL, loadLeftOut } from '../../../control/seismic/track-record/left-out-row.ts';
import { readTrackRecord } from '../../../control/seismic/track-record/read-track-record.ts';
import { changeTrackRecordSettings } from '../../../control/seismic/track-record/settings.ts';
import { storeCounts } from '../../../control/seismic/track-record/store-counts.ts';
import { updateTrackRecord } from '../../../control/seismic/track-record/update-track-record.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { describeFinding } from '../../../core/health/describe-finding.ts';
import { pWaveArrivalMs } from '../../../core/track-record/match-alerts.ts';
import { comparePlace, originOfOfficial } from '../../../core/track-record/place-result.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { readMigration, splitMigration } from '../../../platform/postgres/migration-files.ts';
import { closePostgresPool, openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { claimTrackRecordUpdate } from '../../../platform/postgres/track-record-store.ts';
import { writeOfficialListings } from '../../../platform/redis/official-listings.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { NotifierRegistryCache } from '../../../services/notifier/directory/registry-cache.ts';
import { tellOfFailures } from '../../../services/notifier/health/track-record-notice.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { FdsnServer } from '../../../testbed/seismic/fdsn-server.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../support/shaking-of-sites.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { seededUuid } from '../../support/seeded.ts';

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const START_MS = Date.now();
const listed = (id: string, atMs: number, magnitude: number, lat = 16.7, lon = -98.4) => {
  return { id, time: new Date(atMs).toISOString().slice(0, -1), lat, lon, depthKm: 10, magnitude, place: 'Guerrero' };
};
const SMALL = listed('small', START_MS - 9 * DAY_MS, 3, 18, -100);

let platform: Notifying;
let origin: string;
let postgres: Awaited<ReturnType<typeof standBefore>>;
let alertId: string;
let quake: ReturnType<typeof listed>;
const catalogue = new FdsnServer();
const clients = new DataCentreClients();

before(async () => {
  platform = await openNotifying();
  const { database, redis, databaseUrl } = platform.stores;
  await Promise.all([projectQuorums(redis), storeQuorums(database), catalogue.start()]);
  await database.query(`
    INSERT INTO places (id, name, position, registry_version) VALUES ('town', 'Town', 'POINT(-98.8 16.9)', 1);
    INSERT INTO metrics (device_id, metric_id, name) SELECT id, 1, 'acc_z' FROM devices;
    UPDATE devices SET created_at = now() - interval '1 day';
    UPDATE rules SET created_at = now() - interval '1 day'`);
  postgres = await standBefore(databaseUrl);
  origin = await platform.startApi({ DATABASE_URL: postgres.url });
  const raised = quorumOf('earthquake', 'one');
  assert.ok(raised.evidence);
  const transition = await platform.tell('raised', {
    ...raised,
    evidence: {
      ...raised.evidence,
      shaking: { ...shakingOfMagnitude(EPICENTRE, 5.8), sites: shakingOfSites([{ lat: 17.3, lon: -97.7 }], 4).sites },
    },
  });
  await platform.untilStored(transition);
  [alertId, quake] = [transition.alert_id, listed('a', transition.at_us / 1000 - 500, 5.5)];
});
after(async () => {
  for (const each of [platform, postgres.server, catalogue, clients]) await each[Symbol.asyncDispose]();
});

async function update(afterMs = HOUR_MS): Promise<string[]> {
  await updateTrackRecord(platform.stores.database, clients, new AbortController().signal, START_MS + afterMs);
  return await readLines();
}

/** The record, a line for each entry. */
async function readLines(): Promise<string[]> {
  const { entries } = await readRecord();
  return entries.map(({ outcome, official, cause }) =>
    [outcome, official?.id, official?.magnitude, cause].filter(Boolean).join(' '),
  );
}
const readRecord = () => readTrackRecord(platform.stores.database, 365);
const readPage = async () => publicStatusPageSchema.parse(await (await fetch(`${origin}/v1/public`)).json());
const change = async (settings: Parameters<typeof changeTrackRecordSettings>[2]) =>
  valueOf(await changeTrackRecordSettings(platform.stores, ADMIN, settings));

async function rollBackAndUpgrade(migration: string): Promise<void> {
  const { up, down = '' } = splitMigration(await readMigration(migration));
  await platform.stores.database.query(down + up);
}

async function collectNotices(isSent = true): Promise<string[]> {
  const notices: string[] = [];
  await tellOfFailures(platform.stores.database, '', (build) => {
    notices.push(`${build('en').title}. ${build('en').text}`);
    return Promise.resolve(isSent);
  });
  return notices;
}

test('no catalogue is asked until an admin chooses one, which starts an update at once', async () => {
  const { database } = platform.stores;
  assert.deepEqual([await claimTrackRecordUpdate(database), await claimTrackRecordUpdate(database)], [true, false]);
  assert.deepEqual([await update(), catalogue.requests], [['not-checked'], []]);
  assert.equal('unwarned' in (await readPage()), false);
  await change({ catalogue: { name: 'SSN', url: catalogue.url } });
  assert.equal(await claimTrackRecordUpdate(database), true);
});

test('a catalogue that is empty or down makes no alert false, however long', async () => {
  assert.deepEqual(await update(2 * DAY_MS), ['not-checked']);
  assert.match((await readRecord()).problem ?? '', /lists no earthquake/);
  catalogue.earthquakes = [SMALL];
  assert.deepEqual(await update(), ['unconfirmed']);
  catalogue.intercept = (_, response) => Boolean(response.writeHead(400).end('Maintenance'));
  assert.deepEqual(await update(2 * DAY_MS), ['unconfirmed']);
  assert.match((await readRecord()).problem ?? '', /answers 400: Maintenance/);
  catalogue.intercept = () => false;
  catalogue.earthquakes = [];
  for (let poll = 0; poll < 3; poll += 1) assert.deepEqual(await update(2 * DAY_MS), ['unconfirmed']);
});

test('hits and misses follow revisions and new ids, and admins hear of a miss once', async () => {
  const missed = listed('m', START_MS - 5 * HOUR_MS, 5);
  // Each station fell silent just before its P wave.
  const { rows: stations } = await platform.stores.database.query<{ id: string; lat: number; lon: number }>(
    'SELECT id, ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM devices WHERE position IS NOT NULL',
  );
  const source = { ...missed, depth_m: 10_000, time_us: (START_MS - 5 * HOUR_MS) * 1000 };
  const packs = stations.map((station) => {
    const timesUs = [Math.round(pWaveArrivalMs(source, station) - 1000) * 1000];
    return { ...rowPack({ device: station.id, timesUs, metrics: { acc_z: () => 0 } }), units: [null] };
  });
  assert.equal((await new ReadingsStore(platform.stores.database, 1).store(packs)).stored, 2);
  const beforeTheRule = listed('old', START_MS - 3 * DAY_MS, 5.1);
  const far = listed('far', START_MS - 6 * HOUR_MS, 4.2, 19, -96);
  catalogue.earthquakes = [SMALL, quake, missed, beforeTheRule, far, { ...missed, id: 'bad', magnitude: NaN }];
  assert.deepEqual(await update(2 * DAY_MS), ['hit a 5.5', 'miss m 5 offline']);
  assert.equal((await collectNotices(false)).length, 1);
  assert.match(
    (await collectNotices()).join(),
    /an earthquake was missed\. .* M5\.0, Guerrero \(SSN\)\. Likely cause: too few stations were online/,
  );

  const renamed = { ...listed('m2', START_MS - 5 * HOUR_MS + 4000, 5.2, 16.9, -99.2), place: '<i>\u001b[2J' };
  catalogue.earthquakes = [SMALL, { ...quake, magnitude: 5.7 }, renamed, beforeTheRule, far];
  assert.deepEqual(await update(), ['hit a 5.7', 'miss m2 5.2 few-stations']);
  assert.deepEqual(await collectNotices(), []);
  await eventually(async () => {
    const { alerts, unwarned = [] } = await readPage();
    assert.deepEqual([alerts[0]?.official?.magnitude, alerts[0]?.official?.source], [5.7, 'SSN']);
    assert.deepEqual(
      unwarned.map(({ id, region }) => `${id} ${region}`),
      ['m2 <i> [2J', 'old Guerrero', 'far Guerrero', 'small Guerrero'],
    );
  });
});

test('the record and the reports are private until they are published, and then show no station', async () => {
  const paths = ['/v1/public/track-record', `/v1/public/earthquakes/${alertId}/report`];
  for (const path of paths) assert.equal((await fetch(origin + path)).status, 404);
  await change({ public: true });
  const other = await platform.startApi();
  const [record = '', report = ''] = await Promise.all(
    paths.map(async (path) => await (await fetch(other + path)).text()),
  );
  assert.match(record, /"hits":1,"misses":1/);
  assert.equal(earthquakeReportSchema.parse(JSON.parse(report)).official?.id, 'a');
  assert.doesNotMatch(record + report, DEVICE_DATA);
  assert.doesNotMatch(report, /-97\.7/);
  assert.doesNotMatch(record, /backtest|127\.0\.0\.1/);
});

test("residents get the report's measured intensities, but only while it is published", async () => {
  const { database } = platform.stores;
  const readMeasured = async () => (await findStoredEarthquake(database, 'on', alertId))?.measured;
  await database.query(`INSERT INTO alert_tallies VALUES ($1, 'measured|town', 0), ($1, 'measured|gone', 5)`, [
    alertId,
  ]);
  assert.equal(await readMeasured(), undefined);
  await database.query(`UPDATE alert_tallies SET value = -3.8 WHERE name = 'measured|town'`);
  const measured = { intensity: 3, lower_bound: true };
  assert.deepEqual((await readEarthquakeReport(platform.stores, alertId))?.places[0]?.measured, measured);
  assert.deepEqual(await readMeasured(), [{ lat: 16.9, lon: -98.8, ...measured }]);
  await eventually(async () => assert.deepEqual((await readPage()).alerts[0]?.measured, await readMeasured()));
  await change({ public: false });
  assert.equal(await readMeasured(), undefined);
  await change({ public: true });
});

test('the notifier can read the official magnitudes that the page shows', async () => {
  const { database, redis } = platform.stores;
  const { magnitude, region } = (await findStoredEarthquake(database, 'on', alertId))?.official ?? assert.fail();
  await writeOfficialListings(redis, (await readRecord()).entries);
  const notifier = new NotifierRegistryCache(redis, createLogger('test', 'silent'));
  await notifier.refresh();
  assert.deepEqual([...notifier.listings], [[alertId, { magnitude, region }]]);
});

test("the public alert gives the report's warning time", async () => {
  const alert = (await findStoredEarthquake(platform.stores.database, 'on', alertId)) ?? assert.fail();
  const official = alert.official && { ...alert.official, origin: originOfOfficial(alert.official) };
  const onPage = comparePlace(
    { earthquake: earthquakeOfAlert(alert, 'actual'), official },
    { name: 'Town', position: { lat: 16.9, lon: -98.8 } },
  );
  const inReport = (await readEarthquakeReport(platform.stores, alertId))?.places[0];
  assert.notEqual(onPage.warning_s, null);
  assert.deepEqual({ ...inReport, ...onPage }, inReport);
});

test('an earthquake that was found too late is one miss, for residents and in its report', async () => {
  const setPast = (isPast: boolean) => platform.stores.database.query('UPDATE alerts SET past = $1', [isPast]);
  await setPast(true);
  assert.deepEqual(await update(), ['miss a 5.7 late', 'miss m2 5.2 few-stations']);
  const report = await readEarthquakeReport(platform.stores, alertId);
  assert.deepEqual([report?.outcome, report?.official?.id], ['miss', 'a']);
  const history = new PublicHistoryCache(platform.stores, 'on', assert.ifError);
  await eventually(async () => {
    const { alerts, unwarned } = await history.read();
    assert.deepEqual([alerts, unwarned?.[0]?.id], [[], 'a']);
  });
  await setPast(false);
});

test('an earthquake is deleted after two replies without it and a lookup, and its alert is false a day later', async () => {
  catalogue.earthquakes = [SMALL, listed('today', START_MS - HOUR_MS, 3, 18, -100)];
  catalogue.intercept = ({ searchParams }, response) =>
    searchParams.has('eventid') && Boolean(response.writeHead(409).end());
  assert.deepEqual(await update(), ['hit a 5.7', 'miss m2 5.2 few-stations']);
  assert.deepEqual(await update(), ['unconfirmed']);
  assert.deepEqual(await update(1.1 * DAY_MS), ['false-alert']);
  assert.match((await collectNotices()).join(), /an alert was false/);
  const { rows } = await platform.stores.database.query('SELECT version, state FROM alerts');
  assert.deepEqual(rows, [{ version: 1, state: 'active' }]);
});

/** Serves these rows whatever the period. As a real service does, it hides one without a magnitude from a search by magnitude. */
function serveRows(...rows: readonly string[]): void {
  catalogue.intercept = ({ searchParams }, response) => {
    const id = searchParams.get('eventid');
    const served = [rowOf(SMALL), ...rows]
      .filter((row) => id === null || row.startsWith(`${id}|`))
      .filter((row) => !searchParams.has('minmagnitude') || row.split('|')[5] !== '');
    return Boolean(
      response.end(['#EventID|Time|Latitude|Longitude|Depth/km|Magnitude|EventType', ...served].join('\n')),
    );
  };
}

function rowOf(event: typeof SMALL, change: Readonly<Record<string, string>> = {}): string {
  const { id, time, lat, lon, depthKm, magnitude, type } = { type: 'unknown', ...event, ...change };
  return [id, time, lat, lon, depthKm, magnitude, type].join('|');
}

async function readCatalogueFindings(): Promise<string[]> {
  const { findings } = await new HealthMonitor(platform.stores).report();
  return findings.filter(({ code }) => code.startsWith('catalogue-')).map((each) => describeFinding(each).cause);
}

test('an alert near an unusable entry is not false, and the record and health say what was left out', async () => {
  for (const change of [{ magnitude: '' }, { lat: '' }, { time: 'noon' }]) {
    serveRows(rowOf(quake, change));
    assert.deepEqual(await update(1.1 * DAY_MS), ['unconfirmed']);
    const { problem, entries } = await readRecord();
    assert.match(problem ?? '', /left out 1 entry that cannot be used: a /);
    assert.equal(entries[0]?.near_incomplete_entry, true);
  }
  assert.match((await readCatalogueFindings()).join(), /1 entry of SSN cannot be used \(no valid time\)/);
  serveRows(rowOf(quake, { type: 'quarry blast' }));
  assert.deepEqual(await update(1.1 * DAY_MS), ['false-alert']);
  assert.deepEqual([(await readRecord()).problem, await readCatalogueFindings()], [null, []]);
});

test('what was left out is read from the settings, unless an earlier release has stored it in its row', async () => {
  const { database } = platform.stores;
  const deleteRow = () => database.query(`DELETE FROM track_record WHERE at = ${LEFT_OUT_AT_SQL}`);
  serveRows(rowOf(quake, { time: 'noon' }));
  await update(1.1 * DAY_MS);
  const { entries, readMs } = await loadLeftOut(database);
  const assertLeftOut = async (expected: typeof entries) => {
    const leftOut = await loadLeftOut(database);
    assert.deepEqual([leftOut.entries, leftOut.readMs], [expected, readMs]);
    assert.equal((await readCatalogueFindings()).length, expected.length);
  };
  assert.equal(entries.length, 1);
  await database.query(`UPDATE track_record SET entry = entry || '{"entries": []}' WHERE at = ${LEFT_OUT_AT_SQL}`);
  await assertLeftOut([]);
  // As release 0.9.0 stores it.
  await deleteRow();
  await assertLeftOut(entries);
  await rollBackAndUpgrade('0093_left_out_entries');
  await assertLeftOut(entries);
});

test('an earthquake is not withdrawn by an entry that has become unusable, or by a reply that is cut off', async () => {
  const missed = listed('m', START_MS - 5 * HOUR_MS, 5);
  const expected = ['hit a 5.5', 'miss m 5 offline'];
  serveRows(rowOf(quake), rowOf(missed));
  assert.deepEqual(await update(1.1 * DAY_MS), expected);
  serveRows(rowOf(quake, { time: 'noon' }), rowOf(missed, { magnitude: '' }));
  for (let poll = 0; poll < 3; poll += 1) assert.deepEqual(await update(1.1 * DAY_MS), expected);
  assert.match((await readRecord()).problem ?? '', /left out 2 entries/);

  const { checked_at: checkedAt } = await readRecord();
  serveRows('x|2020');
  for (let poll = 0; poll < 2; poll += 1) assert.deepEqual(await update(1.2 * DAY_MS), expected);
  assert.equal((await readRecord()).checked_at, checkedAt);
  assert.match((await readCatalogueFindings()).join(), /reply of SSN was cut off/);

  serveRows(rowOf(quake, { type: 'not existing' }), rowOf(missed, { type: 'duplicate' }));
  assert.deepEqual(await update(1.2 * DAY_MS), ['false-alert']);
});

test('a false alert whose earthquake release 0.5 dropped is corrected at once, at any age', async () => {
  const { database } = platform.stores;
  const [wrong = assert.fail()] = (await readRecord()).entries;
  catalogue.intercept = () => false;
  catalogue.earthquakes = [SMALL, quake, listed('later', START_MS + 4 * DAY_MS, 2, 20, -100)];
  await database.query('UPDATE track_record_settings SET read_at = $1, month_read_at = $1', [
    new Date(START_MS + 5 * DAY_MS),
  ]);
  assert.deepEqual(await update(5 * DAY_MS), ['hit a 5.5']);
  catalogue.requests.length = 0;
  await update(5 * DAY_MS);
  const starts = catalogue.requests.map(({ searchParams }) => Date.parse(`${searchParams.get('starttime')}Z`));
  assert.ok(Math.min(...starts) > START_MS, 'the month is read again only once');

  const deleted = { ...wrong, alert: { ...wrong.alert, id: seededUuid() } };
  const cases = [
    { stored: wrong, served: [SMALL], expected: 'false-alert' },
    { stored: deleted, served: [quake], expected: 'unconfirmed' },
    { stored: wrong, served: [quake], expected: 'hit a 5.5' },
  ];
  for (const { stored, served, expected } of cases) {
    await database.query('DELETE FROM track_record');
    const entry = { ...stored, shaking_checked: true };
    await database.query('INSERT INTO track_record VALUES ($1, $2, $3, true, true)', [
      entry.at,
      entry.alert?.id,
      entry,
    ]);
    catalogue.earthquakes = served;
    assert.deepEqual(await update(40 * DAY_MS), [expected]);
    catalogue.earthquakes = [quake];
    assert.deepEqual(await update(40 * DAY_MS), [expected]);
  }
});

test('only USGS is asked for earthquakes alone, and what that hides near an alert has an uncertain type', async () => {
  assert.ok(catalogue.requests.every(({ searchParams }) => !searchParams.has('eventtype')));
  catalogue.intercept = ({ searchParams }, response) =>
    searchParams.get('eventtype') === 'earthquake' && Boolean(response.writeHead(204).end());
  const region = { lat: 17, lon: -99, radiusKm: 300 };
  const { signal } = new AbortController();
  // The client talks to the local server; the address only selects the dialect.
  const reader = new CatalogueReader(clients.of(catalogue.url), 'https://earthquake.usgs.gov', region, signal);
  const listing = await reader.list({ fromMs: START_MS - DAY_MS, toMs: START_MS + DAY_MS });
  const { earthquakes, unusable } = await reader.addHiddenEntries(listing, START_MS);
  assert.deepEqual([earthquakes, unusable.map(({ id, defects }) => [id, defects])], [[], [['a', ['type']]]]);
  assert.equal((await reader.lookUp('a'))?.dismissed[0]?.id, 'a');
  catalogue.intercept = () => false;
});

test("a match must explain the amplitudes in the alert's evidence", async () => {
  // The alert's estimate alone would allow an M3.2 here.
  catalogue.earthquakes = [SMALL, { ...quake, magnitude: 3.2 }];
  const setPeak = (ms2: number) =>
    platform.stores.database.query(
      `UPDATE alert_transitions SET evidence = jsonb_set(evidence, '{readings,1,value}', $1)`,
      [ms2],
    );
  await setPeak(4.5);
  assert.deepEqual(await update(), ['unconfirmed']);
  await setPeak(1);
  assert.deepEqual(await update(), ['hit a 3.2']);
});

test('matches that were stored by time alone are corrected, at any age and without a catalogue', async () => {
  const { database } = platform.stores;
  const [right = assert.fail()] = (await readRecord()).entries;
  const time = new Date(START_MS - HOUR_MS / 2).toISOString();
  const official = { ...right.official, id: 'japan', time, lat: 38, lon: 142, magnitude: 7.6 };
  const wrong = { ...right, at: time, official };
  const deleted = { ...right.alert, id: seededUuid() };
  const cases = [
    { stored: [right], expected: ['hit a 3.2'] },
    { stored: [wrong], expected: ['unconfirmed'] },
    { stored: [{ ...wrong, outcome: 'duplicate' }], expected: ['unconfirmed'] },
    { stored: [right, wrong], expected: ['hit a 3.2'] },
    { stored: [{ ...right, outcome: 'miss', alert: null }, wrong], expected: ['hit a 3.2'] },
    { stored: [{ ...right, alert: deleted }], expected: ['hit a 3.2'] },
    { stored: [{ ...wrong, alert: deleted }], expected: ['unconfirmed'] },
  ];
  const { up: upgrade } = splitMigration(await readMigration('0094_doubted_alerts'));
  await change({ catalogue: null });
  for (const { stored, expected } of cases) {
    await database.query('DELETE FROM track_record');
    for (const entry of stored)
      await database.query('INSERT INTO track_record VALUES ($1, $2, $3, true, false)', [
        entry.at,
        entry.alert?.id,
        entry,
      ]);
    await database.query(`DROP TABLE doubted_alerts; ${upgrade}`);
    assert.deepEqual(await readLines(), expected);
    assert.notEqual((await findStoredEarthquake(database, 'on', alertId))?.official?.id, 'japan');
    assert.notEqual((await readEarthquakeReport(platform.stores, alertId))?.official?.id, 'japan');
    assert.deepEqual(await update(100 * DAY_MS), expected);
    const { rows } = await database.query('SELECT entry FROM track_record');
    assert.doesNotMatch(JSON.stringify(rows), /japan/);
  }
  // The town had been measured at the time of the wrong earthquake's S wave.
  assert.equal((await findStoredEarthquake(database, 'on', alertId))?.measured, undefined);
});

test('an entry without a mark is doubted only if the upgrade found it, and no earlier release has checked it', async () => {
  const { database } = platform.stores;
  const [last = assert.fail()] = (await readRecord()).entries;
  const origin = { time: last.at, lat: 38, lon: 142, depth_m: 10_000 };
  const official = { ...origin, id: 'japan', source: 'SSN', magnitude: 7.6, region: 'Honshu', felt_km: 900 };
  // A check would take this match away.
  const entry = { ...last, outcome: 'hit', official };
  const store = (json: object) => database.query('UPDATE track_record SET entry = $1', [json]);
  const trusted = ['hit japan 7.6'];

  // As release 0.9.0 stores it.
  await store(entry);
  assert.deepEqual([await readLines(), await update(100 * DAY_MS)], [trusted, trusted]);
  await rollBackAndUpgrade('0094_doubted_alerts');
  assert.deepEqual(await readLines(), trusted);

  await store(entry);
  await database.query('INSERT INTO doubted_alerts VALUES ($1)', [entry.alert?.id]);
  await rollBackAndUpgrade('0094_doubted_alerts');
  assert.deepEqual(await readLines(), ['unconfirmed']);
  // As release 0.7.0 stores it after its check.
  await store({ ...entry, shaking_checked: true });
  assert.deepEqual([await readLines(), await update(100 * DAY_MS)], [trusted, trusted]);
  assert.equal((await database.query('TABLE doubted_alerts')).rowCount, 0);
});

test('"I heard it" is counted while PostgreSQL is down, and is stored afterwards', async (t) => {
  const { stores } = platform;
  await platform.tell('cleared', quorumOf('earthquake', 'one'));
  await stores.redis.hdel(redisKeys.alertRecords, 'earthquake|one');
  const drill = newPublicDrillSchema.parse({ place: 'town', time_zone: 'UTC', at_night: true });
  const { id } = valueOf(await startPublicDrill(stores, ADMIN, drill));
  await eventually(async () => assert.equal((await readPage()).exercises?.[0]?.id, id));
  postgres.server.cutOff = true;
  const tap = async (alert: string) =>
    (await fetch(`${origin}/v1/public/earthquakes/${alert}/heard`, { method: 'POST' })).status;
  assert.deepEqual([await tap(id), await tap(id), await tap(alertId)], [204, 204, 404]);
  await eventually(async () => assert.deepEqual(await stores.redis.hvals(redisKeys.tallies), ['2']));
  const url = `postgres://nobody@127.0.0.1:${await findFreePort()}/none`;
  const down = openPostgresPool({ url, name: 'test', maxConnections: 1 }, createLogger('test', 'silent'));
  t.after(() => closePostgresPool(down));
  await assert.rejects(storeCounts({ redis: stores.redis, database: down }));
  postgres.server.cutOff = false;

  await storeCounts(stores);
  await stores.redis.del(redisKeys.tallies);
  const report = await eventually(async () => (await readEarthquakeReport(stores, id)) ?? assert.fail());
  assert.deepEqual(
    [report.purpose, report.outcome, report.counts?.heard, report.places[0]?.told],
    ['drill', null, 2, 6],
  );
});

test('time without a confirmed health check counts against the share of detection', async () => {
  const { database, redis } = platform.stores;
  const at = (hours: number): number => START_MS - hours * HOUR_MS;
  // Two notifiers overlap, and then nothing runs for an hour.
  await redis.hset(redisKeys.detectionPeriods, at(4), at(2.5), at(3), at(2), at(1), at(0));
  await storeCounts(platform.stores);
  assert.equal((await readTrackRecord(database, 365, START_MS)).detecting_share, 0.75);
  assert.equal(await redis.hlen(redisKeys.detectionPeriods), 1);
});
