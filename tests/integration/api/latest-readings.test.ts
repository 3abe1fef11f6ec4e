import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { z } from 'zod';
import { latestReadingsSchema } from '../../../contracts/api/latest-readings.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERIES_POSITION_FIELD, SERIES_PREFIX } from '../../../contracts/redis/series-checkpoint.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { startPrometheusWithJobs } from '../../support/prometheus.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

const PATH = '/v1/readings/latest';
const NOW_US = Date.now() * 1000;
const MINUTE_US = 60e6;
/** With 64 metrics each, these have more series than one batch of a scrape. */
const WIDE = Array.from({ length: 17 }, (_, index) => `wide-${index}`);
const MANUAL_JOB = /```yaml\n(- job_name: telltale-readings[^`]*)```/;

let api: AskedApi;
let token: string;

const other = (name: string, timeUs: number, value: boolean | string) => ({ metric: metricName(name), timeUs, value });
const temperature = (timeUs: number, value: number) => numberReading('temperature', timeUs, value, 'Cel');
const list = async (query: string, by = token) =>
  latestReadingsSchema.parse((await api.ask({ path: `${PATH}?${query}`, token: by })).body);
const names = async (query: string, by = token) =>
  (await list(query, by)).items.map(({ device, metric }) => `${device} ${metric}`);

async function scrape(query: string, by = token): Promise<string> {
  const headers = { authorization: `Bearer ${by}` };
  const response = await fetch(`${api.running.url}${PATH}?format=prometheus&${query}`, { headers });
  assert.equal(response.headers.get('content-type'), 'text/plain; version=0.0.4; charset=utf-8');
  return await response.text();
}

const samples = async (query: string, by = token) =>
  (await scrape(query, by)).split('\n').filter((line) => line.startsWith('telltale_reading'));

before(async () => {
  api = await openApi();
  token = await api.grant({ role: 'viewer', zones: null });
  const { database } = api.stores;
  const region = await ObservedRegion.open(api.stores, [
    thresholdRule({ scope: { metrics: ['temperature'] }, limit: 8, clear_limit: 8 }),
  ]);
  const more = ['offline', 'dead-probe', 'disabled', 'retired', ...WIDE];
  await new Registry(database).registerDevices(more.map((id) => deviceRegistration(id, { position: PLACES.nowhere })));
  await database.query(`UPDATE devices SET tags = '{fridge}' WHERE id IN ('north-1', 'south-1')`);
  await database.query(`UPDATE devices SET tags = '{wide}' WHERE id = ANY($1)`, [WIDE]);
  await database.query('UPDATE devices SET report_interval_s = 600');
  await database.query('UPDATE registry_state SET version = version + 1');
  await database.query('UPDATE devices SET registry_version = (SELECT version FROM registry_state)');
  await region.project();

  const longAgoUs = NOW_US - 2 * DAY_US;
  const sentAt = (atUs: number) => ({ receivedUs: atUs });
  await region.send(
    { device: 'offline', readings: [temperature(NOW_US - 60 * MINUTE_US, 3)], ...sentAt(NOW_US - 60 * MINUTE_US) },
    ...Array.from({ length: 13 }, (_, step) => {
      const atUs = NOW_US - (12 - step) * MINUTE_US;
      const battery = numberReading('battery', atUs, 90, '%');
      return {
        device: 'dead-probe',
        readings: step < 7 ? [battery, temperature(atUs, 4)] : [battery],
        ...sentAt(atUs),
      };
    }),
    {
      device: 'north-1',
      readings: [
        other('door', longAgoUs, true),
        numberReading('renamed', longAgoUs, 1, 'V'),
        temperature(NOW_US - 1e6, 4),
        temperature(NOW_US, 4.5),
        other('mode', NOW_US, 'cooling'),
        numberReading('acc_z', NOW_US, 9.81),
        { metric: metricName('energy'), timeUs: NOW_US, unit: 'J', sum: 1200 },
        numberReading('size', NOW_US, 1e-7, 'in"\\'),
      ],
    },
    ...['south-1', 'disabled', 'retired'].map((device) => ({ device, readings: [temperature(NOW_US, 6)] })),
    ...WIDE.map((device) => ({
      device,
      readings: Array.from({ length: 64 }, (_, index) => numberReading(`m${index}`, NOW_US, index, 'V')),
    })),
  );
  await database.query(`UPDATE devices SET disabled = true WHERE id IN ('disabled', 'retired')`);
  await database.query(`UPDATE devices SET retired_at = now() WHERE id = 'retired'`);
});
after(async () => await api[Symbol.asyncDispose]());

test('lists the newest value of every type and age', async () => {
  const { items, next } = await list('device=north-1');
  assert.equal(next, null);
  assert.deepEqual(
    Object.fromEntries(items.map(({ metric, value, unit, time }) => [metric, [value, unit, Date.parse(time) * 1000]])),
    {
      door: [true, null, NOW_US - 2 * DAY_US],
      renamed: [1, 'V', NOW_US - 2 * DAY_US],
      temperature: [4.5, 'Cel', NOW_US],
      mode: ['cooling', null, NOW_US],
      acc_z: [9.81, 'm/s2', NOW_US],
      energy: [1200, 'J', NOW_US],
      size: [1e-7, 'in"\\', NOW_US],
    },
  );
});

test('the values of one filter are alternatives, and different filters must all match', async () => {
  const both = ['north-1 temperature', 'south-1 temperature'];
  assert.deepEqual(await names('tag=fridge&metric=temperature'), both);
  assert.deepEqual(await names('zone=north&zone=south&metric=temperature'), both);
  assert.deepEqual(await names('device=south-1&device=retired&device=no-such'), ['south-1 temperature']);
  assert.deepEqual(await names('zone=north&device=south-1'), []);
});

test('no filter and no format reaches beyond the zones of the caller', async () => {
  const south = await api.grant({ role: 'viewer', zones: ['south'] });
  assert.deepEqual(await names('', south), ['south-1 temperature']);
  assert.deepEqual(await samples('', south), ['telltale_reading{device="south-1",metric="temperature",unit="Cel"} 6']);
  for (const query of ['zone=north', 'device=north-1']) {
    assert.deepEqual([await names(query, south), await samples(query, south)], [[], []]);
  }
});

test('pages, and the batches of a scrape, have each series once', async () => {
  const paged: string[] = [];
  for (let after: string | null = ''; after !== null;) {
    const page = await list(`tag=wide&limit=500${after && `&after=${after}`}`);
    paged.push(...page.items.map(({ device, metric }) => `${device} ${metric}`));
    after = page.next;
  }
  for (const all of [paged, await samples('tag=wide')]) {
    assert.deepEqual([all.length, new Set(all).size], [WIDE.length * 64, WIDE.length * 64]);
  }
});

test('a scrape leaves out texts, and what is offline, disabled, stopped or long outdated', async () => {
  const query = ['north-1', 'offline', 'dead-probe', 'disabled'].map((id) => `device=${id}`).join('&');
  assert.deepEqual((await samples(query)).sort(), [
    'telltale_reading{device="dead-probe",metric="battery",unit="%"} 90',
    'telltale_reading{device="north-1",metric="acc_z",unit="m/s2"} 9.81',
    'telltale_reading{device="north-1",metric="door",unit=""} 1',
    'telltale_reading{device="north-1",metric="energy",unit="J"} 1200',
    'telltale_reading{device="north-1",metric="size",unit="in\\"\\\\"} 1e-7',
    'telltale_reading{device="north-1",metric="temperature",unit="Cel"} 4.5',
  ]);
  const checked = spawnSync('promtool', ['check', 'metrics'], { input: await scrape(query), encoding: 'utf8' });
  assert.deepEqual([checked.status, checked.stderr], [0, '']);
});

test("Prometheus scrapes it with the manual's job and an API token", async () => {
  const created = await api.ask({ method: 'POST', path: '/v1/tokens', token, body: { name: 'prometheus' } });
  const { secret } = z.object({ secret: z.string() }).parse(created.body);
  const [job] = parse(MANUAL_JOB.exec(readFileSync('docs/monitoring.md', 'utf8'))?.[1] ?? '') as object[];
  const targets = [new URL(api.running.url).host];
  await using prometheus = await startPrometheusWithJobs([
    { ...job, authorization: { credentials: secret }, static_configs: [{ targets }] },
  ]);
  const series = 'last_over_time(telltale_reading{device="north-1",metric="temperature",unit="Cel"}[1m])';
  await eventually(async () => assert.deepEqual(await prometheus.instant(series, Date.now() / 1000), [[4.5]]));
});

test('a value that a worker of release 0.5.0 has left behind in the checkpoint is not served', async () => {
  await api.stores.redis.hset(redisKeys.detect(shardOf('south-1', SHARD_COUNT)), {
    [SERIES_POSITION_FIELD]: '1-0',
    [`${SERIES_PREFIX}south-1`]: JSON.stringify({ values: [['temperature', NOW_US - MINUTE_US, 0, 0, 2, 'Cel']] }),
  });
  assert.deepEqual(await samples('device=south-1'), [
    'telltale_reading{device="south-1",metric="temperature",unit="Cel"} 6',
  ]);
});

test('a value in a checkpoint whose series are always current is served', async () => {
  await api.stores.redis.hset(redisKeys.detect(shardOf('south-1', SHARD_COUNT)), {
    [SERIES_POSITION_FIELD]: 'current',
    [`${SERIES_PREFIX}south-1`]: JSON.stringify({ values: [['temperature', NOW_US - MINUTE_US, 0, 0, 2, 'Cel']] }),
  });
  assert.deepEqual(await samples('device=south-1'), [
    'telltale_reading{device="south-1",metric="temperature",unit="Cel"} 2',
  ]);
});
