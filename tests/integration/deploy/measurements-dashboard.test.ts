import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import pg from 'pg';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { DASHBOARDS } from '../../../generate/monitoring/grafana/dashboard-files.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { dashboardSchema, bindStatement } from '../../support/panel-queries.ts';
import { becomeReader } from '../../support/reader-role.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { countTableRows } from '../../support/waveforms.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const START_MS = Date.parse('2026-03-01T12:00:00Z');
const VALUES = [-3, 1.5, 4, 5.5];
const { panels, templating, annotations } = dashboardSchema.parse(DASHBOARDS['measurements']);
const sqlOf = (title: string, from = panels) => from.find((panel) => panel.title === title)?.targets[0]?.rawSql;

let stores: WorkerStores;
let reader: pg.Client;
before(async () => {
  stores = await openWorkerStores();
  const { database } = stores;
  await new Registry(database).registerDevices(['rows', 'chunks', 'door'].map((id) => deviceRegistration(id)));
  const waveform = {
    timesUs: evenTimes(START_MS * 1000, VALUES.length, 10e6),
    metrics: { level: (_: number, index: number) => VALUES[index] ?? 0, other: () => 99 },
  };
  await new ReadingsStore(database, 1).store([
    rowPack({ device: 'rows', ...waveform }),
    chunkPack({ device: 'chunks', ...waveform }),
    rowPack({ device: 'door', timesUs: [START_MS * 1000], metrics: { state: () => 'open' } }),
  ]);
  assert.equal(await countTableRows(database, 'readings', 'chunks'), 0);
  await database.query(
    `INSERT INTO alerts (id, rule_id, rule_kind, subject, version, state, severity, status, headline, raised_at, ended_at, updated_at)
     SELECT gen_random_uuid(), 'r', kind, subject, 1, CASE WHEN ended IS NULL THEN 'active' ELSE 'cleared' END, 'Minor', status,
            headline, $1::timestamptz + raised * interval '1 minute', $1::timestamptz + ended * interval '1 minute', $1
       FROM (VALUES ('threshold', 'rows', 'Actual', 'Old', -90, -80), ('threshold', 'rows', 'Actual', 'High', -5, 1),
                    ('threshold', 'door', 'Actual', 'Open', 0, NULL), ('quorum', 'event', 'Exercise', 'Quake', 2, NULL))
         AS each (kind, subject, status, headline, raised, ended)`,
    [new Date(START_MS)],
  );
  reader = new pg.Client({ connectionString: stores.databaseUrl });
  await reader.connect();
  await becomeReader(reader);
});
after(async () => {
  await reader.end();
  await stores[Symbol.asyncDispose]();
});

async function query(sql: unknown, variables: Record<string, string[]>, minutes: number): Promise<unknown[][]> {
  assert.ok(typeof sql === 'string');
  const statement = bindStatement(sql, new Map(Object.entries(variables)), START_MS, START_MS + minutes * MINUTE_MS);
  return (await reader.query<unknown[]>({ ...statement, rowMode: 'array' })).rows;
}

test('the variables offer the devices, and the metrics of those that are selected', async () => {
  const [device, metric] = templating.list;
  assert.deepEqual((await query(device?.query, {}, 5)).flat(), ['chunks', 'door', 'rows']);
  assert.deepEqual((await query(metric?.query, { device: ['chunks'] }, 5)).flat(), ['level', 'other']);
});

for (const device of ['rows', 'chunks']) {
  const plot = async (minutes: number, line: string): Promise<unknown[]> => {
    const points = await query(sqlOf('$metric'), { device: [device], metric: ['level'] }, minutes);
    return points.filter(([, name]) => name === `${device} level ${line} (m/s2)`).map(([, , value]) => value);
  };

  test(`${device}: a short range plots every reading, and longer ones keep the mean and the extremes`, async () => {
    assert.deepEqual(await plot(15, 'mean'), VALUES);
    for (const minutes of [16, 3 * 24 * 60, 30 * 24 * 60]) {
      const lines = [await plot(minutes, 'mean'), await plot(minutes, 'min'), await plot(minutes, 'max')];
      assert.deepEqual(lines, [[2], [-3], [5.5]], `${minutes} minutes`);
    }
  });
}

test('the table has the newest value in the range, be it a number or text', async () => {
  const variables = { device: ['rows', 'chunks', 'door'], metric: ['level', 'state'] };
  const latest = async (minutes: number) =>
    (await query(sqlOf('Latest values'), variables, minutes)).map(([device, , , value]) => [device, value].join());
  assert.deepEqual(await latest(360), ['chunks,5.5', 'door,open', 'rows,5.5']);
  assert.deepEqual(await latest(0.25), ['chunks,1.5', 'door,open', 'rows,1.5']);
});

test('earthquakes and alerts of the selected devices are annotations while they overlap the range', async () => {
  const at = (minutes: number) => new Date(START_MS + minutes * MINUTE_MS);
  assert.deepEqual(await query(annotations.list[0]?.target.rawSql, { device: ['rows'] }, 10), [
    [at(2), at(10), 'Quake (event)', 'r,Minor,Exercise'],
    [at(-5), at(1), 'High (rows)', 'r,Minor,Actual'],
  ]);
});

test('the Alerts dashboard counts exercises neither as active nor as unacknowledged', async () => {
  const alerts = dashboardSchema.parse(DASHBOARDS['alerts']).panels;
  for (const title of ['Active', 'Unacknowledged'])
    assert.deepEqual(await query(sqlOf(title, alerts), { rule: ['r'] }, 10), [['1']], title);
});
