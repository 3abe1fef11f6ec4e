import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import pg from 'pg';
import { readLedger, type AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { scrapeMetricsText, sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { says } from '../../testbed/browser/console-browser.ts';
import { connectSubscriber } from '../support/alert-subscriber.ts';
import { runTelltale } from '../support/command-line.ts';
import { openConsoleBrowser } from '../support/console-browser.ts';
import { eventually } from '../support/eventually.ts';
import { findRecording } from '../support/find-recording.ts';
import { createSignInLink } from '../../testbed/stack/local-run.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { createEmptyDatabase } from '../support/postgres.ts';
import { startProgram, type ServiceSettings } from '../support/process.ts';
import { SimulatedFleet } from '../support/simulated-fleet.ts';
import { openExpected } from '../support/stored-as-expected.ts';
import { openWorkerStores } from '../support/worker-stores.ts';

const RECORDING = 'openeew/2020_1_29';
/** The recording lasts 300 s, with the origin at 168 s. The excerpt begins early enough to fill the 20 s long-term average. */
const EXCERPT = process.env['TELLTALE_TEST_FULL_REPLAY'] === 'true' ? [] : ['--skip', '143', '--duration', '45'];
const DEADLINE_MS = 120_000;

async function telltale(settings: ServiceSettings, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runTelltale(args, settings);
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

/** Runs the simulator at real-time speed, and returns the distinct readings that were acknowledged. */
async function replay(program: readonly [string, ...string[]], settings: ServiceSettings, ledgerPath: string) {
  const [path, ...args] = program;
  const common = ['--replay', findRecording(RECORDING), '--ledger', ledgerPath, '--json'];
  const { running } = await startProgram(path, [...args, ...common], settings);
  await using fleet = new SimulatedFleet(running, ledgerPath);
  const { summary, exitCode, lines } = await fleet.outcome();
  assert.deepEqual([exitCode, summary.rejected], [0, 0], lines.join('\n'));
  assert.ok(summary.accepted > 0);
  // The recording contains a duplicate record, which is acknowledged twice and stored once.
  const readings = new Map<string, AcknowledgedReading>();
  for await (const each of readLedger(ledgerPath)) readings.set(`${each.device} ${each.metric} ${each.timeUs}`, each);
  return [...readings.values()];
}

/** PGlite has no autovacuum, so statistics prove that `npm start` runs the maintenance loop. */
async function assertReadingsAreAnalyzed(port: number): Promise<void> {
  const database = new pg.Client({ host: '127.0.0.1', port, user: 'postgres', database: 'postgres' });
  await database.connect();
  await eventually(async () => {
    const { rowCount } = await database.query(`SELECT FROM pg_stats WHERE tablename LIKE 'readings%'`);
    assert.notEqual(rowCount, 0, 'the readings were never analyzed');
  }, DEADLINE_MS).finally(() => database.end());
}

async function assertConsoleListsOnly(link: string, alertId: string): Promise<void> {
  await using browser = await openConsoleBrowser(new URL(link).origin);
  const page = await browser.open(link);
  await page.waitForSelector('header.top');
  await browser.go(page, '/alerts?view=list&status=practice');
  await says(page, 'Earthquake near');
  // The page can name the earthquake before the table has loaded.
  const links = `[...document.querySelectorAll('table a[href^="/alerts/"]')].map((a) => a.pathname)`;
  await eventually(async () => assert.deepEqual(await page.evaluate(links), [`/alerts/${alertId}`]));
}

test('after the demo is removed, a recorded earthquake raises one alert, which survives the move to PostgreSQL', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-demo-to-production-'));
  context.after(() => rm(folder, { recursive: true }));
  const ports = await findPlatformPorts();
  const settings = { ...ports, TELLTALE_DEV_DIR: folder };
  const ledgers = [join(folder, 'before.ndjson'), join(folder, 'after.ndjson')] as const;
  const storedRows = async () =>
    sumMetric(await scrapeMetricsText(Number(ports['TELLTALE_WORKER_ADMIN_PORT'])), 'persist_rows_total');

  await using embedded = await npmStart([], settings);
  await eventually(async () => assert.ok((await storedRows()) > 0, 'the demo has stored nothing'), DEADLINE_MS);
  await telltale(settings, 'demo', 'remove', '--yes');
  await telltale(settings, 'rules', 'apply', 'deploy/rules/earthquake-sparse.json');

  using subscriber = await connectSubscriber(`ws://127.0.0.1:${ports['TELLTALE_BROADCASTER_PORT']}/ws/alerts`, () =>
    telltale(settings, 'token'),
  );
  const acceptedBefore = await replay(['scripts/sim.js', ...EXCERPT], settings, ledgers[0]);
  const { alert_id: alertId } = await eventually(
    () => subscriber.alerts.find(({ kind }) => kind === 'raised') ?? assert.fail('no alert was raised'),
    DEADLINE_MS,
  );
  await assertConsoleListsOnly(embedded.link, alertId);
  await assertReadingsAreAnalyzed(Number(ports['TELLTALE_DEV_POSTGRES_PORT']));
  await embedded.stop();
  assert.deepEqual(
    subscriber.alerts.filter(({ kind }) => kind === 'raised').map(({ rule }) => rule),
    ['earthquake'],
  );

  await using database = await createEmptyDatabase();
  await using stores = await openWorkerStores(database.url);
  const moved = { ...settings, DATABASE_URL: database.url, REDIS_URL: stores.server.url };
  const move = await runTelltale(['move'], moved, { program: compiledProgramPath('scripts/move.js') });
  assert.equal(move.code, 0, move.stderr);

  await using production = await npmStart([], moved);
  assert.match(production.output(), /demo +off \(it was removed/);
  // The simulator itself, because `npm run sim` would register the devices again.
  const target = ['--url', `http://127.0.0.1:${ports['TELLTALE_INGEST_PORT']}`, '--fleet', join(folder, 'fleets')];
  const acceptedAfter = await replay(['firmware-sim/main.js', 'run', ...target, '--duration', '3'], {}, ledgers[1]);
  // An exact comparison, so it also fails if a demo reading is left.
  await using expected = await openExpected(database.url);
  await expected.add([...acceptedBefore, ...acceptedAfter]);
  await expected.assertStored(acceptedBefore.length + acceptedAfter.length);
  assert.deepEqual((await stores.database.query('SELECT id FROM alerts')).rows, [{ id: alertId }]);
  await assertConsoleListsOnly(await createSignInLink(folder), alertId);
  await production.stop();
});
