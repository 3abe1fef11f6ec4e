import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deviceSchema } from '../../../contracts/api/devices.ts';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { RejectionLog } from '../../../services/ingest/rejections/rejection-log.ts';
import { rejectedOutcome } from '../../../services/ingest/outcome.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { numberReading, type DevicePack } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';

interface Range {
  readonly from: string | number;
  readonly to: string | number;
}

async function ask(api: AskedApi, token: string, { from, to }: Range, more = ''): Promise<StatisticsResponse> {
  const range = `from=${new Date(from).toISOString()}&to=${new Date(to).toISOString()}`;
  const { status, body } = await api.ask({ path: `/v1/statistics?${range}${more}`, token });
  assert.equal(status, 200, JSON.stringify(body));
  return body as StatisticsResponse;
}

const packOfNow = (device: string, count: number): DevicePack => {
  const nowUs = Date.now() * 1000;
  return { device, readings: Array.from({ length: count }, (_, index) => numberReading('x', nowUs - index, index)) };
};

test('what was accepted is counted once, by zones, whatever is read again', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  await region.send(
    packOfNow('north-1', 10),
    packOfNow('north-1', 20),
    packOfNow('south-1', 5),
    packOfNow('nowhere-1', 1),
  );
  await region.sumUp();
  // Another worker takes the shards over and reads on from the checkpoint; the leader brings all to the database once more.
  const next = ObservedRegion.reopen(api.stores);
  await next.send(packOfNow('south-1', 7));
  await next.sumUp();

  const range = { from: Date.now() - HOUR_MS, to: Date.now() + 1000 };
  const everywhere = await ask(api, await api.grant({ role: 'viewer', zones: null }), range);
  assert.deepEqual([everywhere.totals.readings, everywhere.totals.packs], [43, 5]);
  assert.equal(
    everywhere.steps.reduce((sum, { readings }) => sum + readings, 0),
    43,
  );
  assert.deepEqual(
    everywhere.zones.map(({ zone, devices, availability }) => [zone?.id ?? null, devices, availability]),
    [
      ['north', 1, 1],
      ['south', 1, 1],
      [null, 1, 1],
    ],
  );
  const north = await ask(api, await api.grant({ role: 'viewer', zones: ['north'] }), range);
  assert.deepEqual([north.totals.readings, north.now.devices, north.zones.length], [30, 1, 1]);
  const nobody = await ask(api, await api.grant({ role: 'viewer', zones: [] }), range);
  assert.deepEqual([nobody.totals.readings, nobody.availability, nobody.zones], [0, null, []]);
});

test('the uptime of a device counts from its first reading', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  await region.sumUp();
  const next = ObservedRegion.reopen(api.stores);
  await next.send(packOfNow('north-1', 1));
  await next.sumUp();
  const token = await api.grant({ role: 'viewer', zones: null });
  const uptimeOf = async (id: string) =>
    deviceSchema.parse((await api.ask({ path: `/v1/devices/${id}`, token })).body).availability;
  assert.deepEqual([await uptimeOf('north-1'), await uptimeOf('south-1')], [1, null]);
});

test('the readings of a device are those of the days of a time zone, also where days begin within an hour of UTC', async () => {
  await using api = await openApi();
  await ObservedRegion.open(api.stores);
  const midnightMs = Date.parse('2026-12-09T18:30:00Z');
  const minutes = Array.from({ length: 10 * 24 * 6 }, (_, index) => midnightMs + index * 600_000);
  const readings = minutes.map((ms) => numberReading('x', ms * 1000, 1));
  for (let first = 0; first < readings.length; first += 500) {
    await createReadingsStore(api.stores.database).store([
      packOf({ device: 'north-1', readings: readings.slice(first, first + 500) }),
    ]);
  }
  const token = await api.grant({ role: 'viewer', zones: ['north'] });
  const days = { from: midnightMs, to: midnightMs + 10 * 24 * HOUR_MS };
  const { step, steps, totals } = await ask(api, token, days, '&device=north-1&time_zone=Asia/Kolkata');
  assert.equal(step, 'day');
  assert.deepEqual(
    steps.map((each) => each.readings),
    Array.from({ length: 10 }, () => 144),
  );
  assert.equal(totals.readings, 1440);
  const within = { from: midnightMs + 2 * HOUR_MS + 900_000, to: midnightMs + 4 * HOUR_MS };
  const part = await ask(api, token, within, '&device=north-1&time_zone=Asia/Kolkata');
  assert.deepEqual(
    part.steps.map((each) => each.readings),
    [4, 6],
  );
});

test('refusals are counted by code, with their devices where those are known', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  const refusals = new RejectionLog(api.stores.redis, createLogger('test', 'silent'));
  for (let time = 0; time < 30; time += 1) refusals.record({ deviceId: 'north-1' }, rejectedOutcome('timestamp-skew'));
  refusals.record(undefined, rejectedOutcome('malformed-request'));
  await refusals.close();
  await region.sumUp();
  await region.sumUp();
  const range = { from: Date.now() - HOUR_MS, to: Date.now() + 1000 };
  const everywhere = await ask(api, await api.grant({ role: 'viewer', zones: null }), range);
  assert.deepEqual(everywhere.refusals, [
    { code: 'timestamp-skew', count: 30 },
    { code: 'malformed-request', count: 1 },
  ]);
  assert.deepEqual(
    everywhere.zones.map(({ refused }) => refused),
    [30, 0, 0],
  );
  const south = await ask(api, await api.grant({ role: 'viewer', zones: ['south'] }), range);
  assert.deepEqual([south.totals.refused, south.refusals], [0, []]);
  const north = await ask(api, await api.grant({ role: 'viewer', zones: ['north'] }), range, '&device=north-1');
  assert.equal(north.totals.refused, 30);
  const { from, ...why } = everywhere.notes.refused ?? {};
  assert.deepEqual(why, { code: 'timestamp-skew', devices: 1 });
  assert.ok(everywhere.steps.some((step) => step.from === from && step.refused === 31));
});

test('alerts are counted by severity, and how long it took until somebody was on them', async () => {
  await using api = await openApi();
  await ObservedRegion.open(api.stores);
  const raisedAt = new Date(Date.now() - 600_000);
  const insert = async (severity: string, status: string, acknowledgedAfterS: number | null): Promise<void> => {
    await api.stores.database.query(
      `INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, position, raised_at, updated_at, acknowledged_at)
       VALUES (gen_random_uuid(), 'r', 'north-1', 1, 'active', $1, $2, 'h', ST_SetSRID(ST_MakePoint(-99.1, 19.4), 4326), $3, $3,
               $3::timestamptz + $4 * interval '1 second')`,
      [severity, status, raisedAt, acknowledgedAfterS],
    );
  };
  await insert('Severe', 'Actual', 30);
  await insert('Severe', 'Actual', 90);
  await insert('Minor', 'Actual', null);
  await insert('Extreme', 'Exercise', 1);
  const range = { from: Date.now() - HOUR_MS, to: Date.now() };
  const { totals, acknowledged, zones } = await ask(api, await api.grant({ role: 'viewer', zones: ['north'] }), range);
  assert.deepEqual(totals.alerts, { Severe: 2, Minor: 1 });
  assert.deepEqual(acknowledged, { alerts: 2, median_s: 60, slowest_s: 90 });
  assert.equal(zones[0]?.alerts, 3);
  const south = await ask(api, await api.grant({ role: 'viewer', zones: ['south'] }), range);
  assert.deepEqual(south.totals.alerts, {});
});

test('of each alert it is known how soon half of the messages had arrived', async () => {
  await using api = await openApi();
  await ObservedRegion.open(api.stores);
  const siren = { kind: 'webhook', id: 'siren', name: 'Siren', url: 'https://siren.example.org' };
  valueOf(await addChannel(api.running.accounts, ADMIN, newChannelSchema.parse(siren)));
  const raisedAt = new Date(Date.now() - 600_000);
  for (const tookS of [[1, 9, 2], [4], []]) {
    const { rows } = await api.stores.database.query<{ id: string }>(
      `INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, raised_at, updated_at)
       VALUES (gen_random_uuid(), 'r', 'north-1', 1, 'active', 'Severe', 'Actual', 'h', $1, $1) RETURNING id`,
      [raisedAt],
    );
    await api.stores.database.query(
      `INSERT INTO deliveries (id, purpose, alert_id, alert_version, kind, channel_id, recipient, state, wanted_at, done_at)
       SELECT gen_random_uuid(), 'alert', $1, 1, 'raised', 'siren', 'channel', 'delivered', $2,
              $2::timestamptz + took * interval '1 second' FROM unnest($3::int[]) took`,
      [rows[0]?.id, raisedAt, tookS],
    );
  }
  const range = { from: Date.now() - HOUR_MS, to: Date.now() };
  const { told } = await ask(api, await api.grant({ role: 'viewer', zones: null }), range);
  assert.deepEqual(told.alerts.map(({ half_s: halfS }) => halfS).sort(), [2, 4]);
  assert.deepEqual([told.median_s, told.slowest_s], [2, 4]);
});

test('what Redis has counted is forgotten once its time is over', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  const closed = `${Math.floor(Date.now() / 900_000 - 40) * 900}`;
  await api.stores.redis.hset(redisKeys.ingestCounts(0), `${closed}|north`, '[5,50]');
  await api.stores.redis.hset(redisKeys.rejectionCounts, `${closed}|replay-detected|`, '5');
  await region.sumUp();
  assert.deepEqual(await api.stores.redis.hgetall(redisKeys.ingestCounts(0)), {});
  assert.deepEqual(await api.stores.redis.hgetall(redisKeys.rejectionCounts), {});
});
