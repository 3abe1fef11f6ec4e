import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { endActiveAlerts } from '../../../cli/system/backup/restore-live-state.ts';
import { reportSchema } from '../../../contracts/api/records.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { dropPartition, listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { rowPack } from '../../../testbed/readings/waveforms.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { seedProbes } from '../../../testbed/readings/probe-rollups.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApiOnScene, type RunningApi } from '../../support/running-api.ts';
import { COLD_STORE, usOf } from '../../support/scenes/cold-store.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';

let api: RunningApi;
let token: string;
before(async () => {
  api = await openApiOnScene(COLD_STORE);
  token = String((await api.signInByLink('ana')).body['access_token']);
});
after(async () => await api[Symbol.asyncDispose]());

async function report(id: string, from: string, to = from, options = 'time_zone=UTC') {
  const path = `/v1/readings/report?device=${id}&from=${from}&to=${to}&chart=true&${options}`;
  const whole = reportSchema.parse((await api.ask('GET', path, { token })).body);
  const [device] = whole.devices;
  assert.ok(device?.metrics[0] !== undefined);
  return { ...whole, device, metric: device.metrics[0] };
}

async function store(device: string, readings: Readonly<Record<string, number>>, metric = 'temperature') {
  const values = new Map(Object.entries(readings).map(([time, value]) => [usOf(time), value]));
  const pack = rowPack({ device, timesUs: [...values.keys()], metrics: { [metric]: (us) => values.get(us) ?? NaN } });
  await new ReadingsStore(api.stores.database, 1).store([{ ...pack, units: [metric === 'temperature' ? 'Cel' : 'V'] }]);
}

const addDevice = (id: string) => new Registry(api.stores.database).registerDevices([deviceRegistration(id)]);

test('the MKT of a sensor that reports on change is weighted by time, and a gap does not count', async () => {
  // The example of https://tooljolt.com/tools/warehouse-mkt-calculator, with minutes for its hours: 23 °C for 200,
  // 28 °C for 20, 30 °C for 8 and 21 °C for 300 give 22.36 °C. The last reading counts as long as the one before it.
  await addDevice('on-change');
  const at = (minute: number): string => new Date(Date.parse('2025-10-27T00:00:00Z') + minute * 60_000).toISOString();
  await store('on-change', { [at(0)]: 23, [at(200)]: 28, [at(220)]: 30, [at(228)]: 21, [at(378)]: 21 });
  const { metric } = await report('on-change', '2025-10-27', '2025-10-27', 'gap_minutes=240');
  assert.deepEqual([metric.mkt?.toFixed(2), metric.out_of_range_s, metric.gaps.length], ['22.36', 528 * 60, 1]);
  assert.deepEqual(metric.chart?.ranges.slice(105, 107), [[21, 21], null]);
});

test('days of 23 and 25 hours have all their hours, and no others', async () => {
  for (const [date, hours, start, end] of [
    ['2025-03-30', 23, '2025-03-29T23:00:00Z', '2025-03-30T22:00:00Z'],
    ['2025-10-26', 25, '2025-10-25T22:00:00Z', '2025-10-26T23:00:00Z'],
  ] as const) {
    // 10 °C in the day's last hour, 4 °C before it, and 30 °C on the days around it.
    const value = `CASE WHEN time < '${start}' OR time >= '${end}' THEN 30
      WHEN time >= timestamptz '${end}' - interval '1 hour' THEN 10 ELSE 4 END`;
    const around = (days: number): string => new Date(Date.parse(date) + days * 86_400_000).toISOString();
    await seedProbes(api.stores.database, [`day-${hours}`], around(-1), around(2), value);
    const { metric } = await report(`day-${hours}`, date, date, 'time_zone=Europe/Madrid');
    const mkt = -1e4 / Math.log(((hours - 1) * Math.exp(-1e4 / 277.15) + Math.exp(-1e4 / 283.15)) / hours) - 273.15;
    const wider = await report(
      `day-${hours}`,
      around(-1).slice(0, 10),
      around(1).slice(0, 10),
      'time_zone=Europe/Madrid',
    );
    for (const day of [metric, wider.metric.days[1]]) {
      assert.deepEqual(
        [day?.mean, day?.mkt?.toFixed(6), day?.out_of_range_s],
        [((hours - 1) * 4 + 10) / hours, mkt.toFixed(6), 3600],
      );
    }
    const highs = metric.chart?.ranges.map((range) => range?.[1]);
    assert.deepEqual(highs, [...Array<number>((hours - 1) * 12).fill(4), ...Array<number>(12).fill(10)]);
  }
});

test('a probe that suddenly reports more often loses no readings', async () => {
  const { database } = api.stores;
  await seedProbes(database, ['dense'], '2025-06-01T00:00:00Z', '2025-06-10T23:50:00Z', '4');
  await database.query(
    `INSERT INTO readings_minute SELECT 'dense', 1, time, 1, 1, 4, 4, 4
     FROM generate_series(timestamptz '2025-06-06T00:00Z', '2025-06-10T23:59Z', '1 minute') time ON CONFLICT DO NOTHING`,
  );
  assert.equal((await report('dense', '2025-06-01', '2025-06-10')).metric.readings, 5 * 144 + 5 * 1440);
});

test('time out of range agrees with the excursion', async () => {
  const { metric, device } = await report('fridge-1', '2025-10-25', '2025-10-27');
  assert.deepEqual(
    [metric.out_of_range_s, device.excursions[0]?.duration_s, metric.out_of_range_without_alert_s],
    [1800, 1800, 0],
  );
});

test('a review by 0.4.0 is unchanged beside a new field, and changed where a gap now starts later', async () => {
  // Release 0.4.0 computed these digests from the same scene.
  for (const [day, digest, changed] of [
    ['2025-10-26', '656ac094d7226b4a8603561bcb6c95618a6aded0903603e0c859e2e0cb60dd52', false],
    ['2025-10-27', 'cb7a779aa2ec8b18890f00b5c6e7a395f89273b45038c385fe65e4a77ccb45f5', true],
  ] as const) {
    const devices = [{ id: 'fridge-1', metrics: ['temperature'], digest }];
    const body = { from: day, to: day, time_zone: 'Etc/UTC', devices };
    await api.ask('POST', '/v1/readings/report/reviews', { token, body });
    const { reviews } = (await report('fridge-1', day, day, 'time_zone=Etc/UTC')).device;
    assert.deepEqual(
      reviews.map((review) => review.changed),
      [changed],
    );
  }
});

test('the 24-hour MKT of an excursion reaches back before the period', async () => {
  const { mkt_24h: mkt } = (await report('fridge-1', '2025-10-26')).device.excursions[0] ?? {};
  assert.deepEqual([mkt?.value?.toFixed(4), mkt?.from, mkt?.covered_s], ['4.1524', '2025-10-25T10:30:00.000Z', 86_400]);
});

test('a thermometer that reports hourly, and each minute while its value changes, has no gaps', async () => {
  await addDevice('bursts');
  const burst = [5, 6, 7, 7.5, 7.9, 7.6, 7.2, 6.8, 6.4, 6, 5.5, 5, 4.6, 4.3, 4];
  const readings = Array.from({ length: 24 }, (_, hour) =>
    [4, ...([8, 12, 17].includes(hour) ? burst : [])].map(
      (value, minute) => [new Date(Date.UTC(2025, 9, 27, hour, minute)).toISOString(), value] as const,
    ),
  );
  await store('bursts', Object.fromEntries(readings.flat()));
  const { metric } = await report('bursts', '2025-10-27');
  assert.deepEqual([metric.mean?.toFixed(2), metric.gaps, metric.days[0]?.coverage], ['4.06', [], 'complete']);
});

/** A report every hour at five past, from the 25th to the 27th, of 5 °C or the latest of `changes`. */
async function storeChanges(device: string, changes: Readonly<Record<string, number>>) {
  await addDevice(device);
  const heartbeats = Array.from({ length: 72 }, (_, hour) => {
    const time = new Date(Date.UTC(2025, 9, 25, hour, 5)).toISOString();
    return [time, Object.entries(changes).findLast(([at]) => at < time)?.[1] ?? 5] as const;
  });
  await store(device, Object.fromEntries([...heartbeats, ...Object.entries(changes)].sort()));
}

test('a value that holds past midnight counts on both days, whichever period is reported', async () => {
  await storeChanges('midnight', { '2025-10-25T23:45:00Z': 12, '2025-10-26T00:04:00Z': 5 });
  const { days } = (await report('midnight', '2025-10-25', '2025-10-27')).metric;
  assert.deepEqual(
    days.map(({ max, mean, out_of_range_s: outsideS }) => [max, mean?.toFixed(3), outsideS]),
    [
      [12, (5 + (7 * 15) / 1435).toFixed(3), 15 * 60],
      [12, (5 + (7 * 4) / 1440).toFixed(3), 4 * 60],
      [5, '5.000', 0],
    ],
  );
  for (const day of days) assert.deepEqual((await report('midnight', day.date)).metric.days, [day]);
});

test('after several changes in one minute, the value at which they stopped decides the time out of range', async () => {
  await storeChanges('ramps', {
    '2025-10-26T10:10:00Z': 7,
    '2025-10-26T10:10:50Z': 8.5,
    '2025-10-26T10:50:00Z': 9.5,
    '2025-10-26T10:55:00Z': 9.2,
    '2025-10-26T10:55:50Z': 7.7,
  });
  assert.equal((await report('ramps', '2025-10-26')).metric.out_of_range_s, 46 * 60);
});

test('each reading gets the limits and the offset of its time', async () => {
  const { database } = api.stores;
  const id = 'changed';
  await seedProbes(database, [id], '2025-10-27T00:00:00Z', '2025-10-27T23:50:00Z', '7');
  const rule = { id: 'strict', scope: { metrics: ['temperature'], devices: [id] } };
  for (const limit of [6, 7.5]) {
    await new Registry(database).applyRules([thresholdRule({ ...rule, limit, clear_limit: limit })]);
  }
  await database.query(
    `UPDATE rules SET created_at = timestamptz '2025-10-27T00:00Z' + version * interval '6 hours' WHERE id = 'strict'`,
  );
  await database.query(
    `INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, in_force_from, recorded_at, recorded_by)
     VALUES ($1, 1, 0, '2024-01-01', 'A', '2025-01-01', '2024-01-01Z', now(), 'operator:ana'),
       ($1, 1, 1, '2025-10-27', 'B', '2025-10-27', '2025-10-27T22:00Z', now(), 'operator:ana'),
       ($1, 1, 5, '2025-10-28', 'C', '2026-10-28', '2025-10-28T00:00Z', now(), 'operator:ana')`,
    [id],
  );
  const { metric } = await report(id, '2025-10-27');
  assert.deepEqual(
    metric.limits.map(({ from, max, assumed }) => [from.slice(11, 16), max, assumed]),
    [
      ['00:00', 6, true],
      ['06:00', 6, false],
      ['12:00', 7.5, false],
    ],
  );
  assert.deepEqual(
    metric.calibrations.map(({ certificate, overdue }) => [certificate, overdue]),
    [
      ['A', true],
      ['B', false],
    ],
  );
  assert.deepEqual(
    [metric.max, metric.mean, metric.out_of_range_s, metric.out_of_range_without_alert_s, metric.chart?.ranges.at(-1)],
    [8, (22 * 7 + 2 * 8) / 24, 14 * 3600, 14 * 3600, [8, 8]],
  );
});

test('exempt time is listed as such, is not out of range, and leaves the digest of release 0.7.0', async () => {
  const { database } = api.stores;
  const id = 'exempt';
  await seedProbes(database, [id], '2025-10-26T00:00:00Z', '2025-10-27T23:50:00Z', '20');
  const registry = new Registry(database);
  await database.query(`DELETE FROM rules WHERE id = 'warm-exempt'`);
  const limit = {
    id: 'own',
    status: 'Actual',
    limit_for: 'device',
    scope: { metrics: ['temperature'], devices: [id] },
  };
  for (const exempt of [true, undefined, true]) {
    await registry.applyRules([thresholdRule({ ...limit, limit: 8, clear_limit: 8, ...(exempt && { exempt }) })]);
  }
  await database.query(
    `UPDATE rules SET created_at = (ARRAY['2025-10-26T00:00Z', '2025-10-27T06:00Z', '2025-10-27T08:00Z'])[version]::timestamptz
     WHERE id = 'own'`,
  );
  const { metric, device } = await report(id, '2025-10-26', '2025-10-27');
  assert.equal(device.digest, '233df4ebae3578288d94c9d784ac027d9bdd0bc722f179fbaa62b0b82b6c7597');
  assert.deepEqual(
    [metric.limits, metric.exemptions],
    [
      [{ from: '2025-10-27T06:00:00.000Z', to: '2025-10-27T08:00:00.000Z', min: null, max: 8, assumed: false }],
      [
        { from: '2025-10-26T00:00:00.000Z', to: '2025-10-27T06:00:00.000Z' },
        { from: '2025-10-27T08:00:00.000Z', to: '2025-10-28T00:00:00.000Z' },
      ],
    ],
  );
  assert.deepEqual(
    [...metric.days.map((day) => day.out_of_range_s), metric.out_of_range_without_alert_s],
    [null, 7200, 7200],
  );
});

test('a device is in service from a reading that is older than the device, also one before the period', async () => {
  await addDevice('history');
  await store('history', { '2025-10-24T20:50:00Z': 4, '2025-10-27T08:00:00Z': 4 });
  const { metric, device } = await report('history', '2025-10-26', '2025-10-27');
  assert.deepEqual(
    [metric.gaps[0], metric.days.map(({ coverage }) => coverage), device.before_service],
    [{ from: '2025-10-26T00:00:00.000Z', to: '2025-10-27T08:00:00.000Z' }, ['none', 'partial'], false],
  );
  assert.equal((await report('history', '2025-10-24')).metric.gaps[0]?.from, '2025-10-24T20:51:00.000Z');
  assert.equal((await report('history', '2025-10-23')).device.before_service, true);
});

test('a certificate that was recorded later is named for its dates and hardware, and corrects nothing', async () => {
  const id = 'certified';
  await seedProbes(api.stores.database, [id], '2025-10-25T00:00:00Z', '2025-10-27T23:50:00Z', '4');
  const admin = await api.signInAs({ handle: 'dora', role: 'admin' });
  const record = (certificate: string, day: string) =>
    recordCalibration(api.stores, ADMIN, id, {
      metric: 'temperature',
      offset: 1,
      certificate,
      calibrated_on: day,
      due_on: day,
    });
  valueOf(await record('old', '2025-10-26'));
  await api.ask('POST', `/v1/devices/${id}/replacements`, { token: admin, body: {} });
  valueOf(await record('new hardware', '2025-10-27'));
  for (const [day, certificate] of [['2025-10-25'], ['2025-10-26', 'old'], ['2025-10-27']] as const) {
    const { metric } = await report(id, day);
    assert.deepEqual([metric.later_calibration?.certificate, metric.calibrations, metric.max], [certificate, [], 4]);
  }
});

test('only a report of watched metrics leaves out the others', async () => {
  await store('fridge-1', { '2025-10-25T12:00:00Z': 3 }, 'voltage');
  const namesOf = async (options: string) =>
    (await report('fridge-1', '2025-10-25', '2025-10-25', options)).device.metrics.map(({ metric }) => metric);
  assert.deepEqual(await namesOf('time_zone=UTC'), ['temperature', 'voltage']);
  assert.deepEqual(await namesOf('watched=true'), ['temperature']);
});

test('a review is in the audit log and in the report of its days, which tells when late readings change it', async () => {
  const admin = await api.signInAs({ handle: 'carla', role: 'admin' });
  const premises = { name: 'Farmacia Sol', address: 'Calle Mayor 1' };
  await api.ask('PUT', '/v1/readings/report/premises', { token: admin, body: premises });
  const day = '2025-10-27';
  const seen = await report('fridge-1', day, day, 'watched=true');
  assert.deepEqual(seen.premises, premises);
  const figures = { metrics: ['temperature'], digest: seen.device.digest };
  const review = { from: day, to: day, time_zone: 'UTC', note: 'Checked' };
  const body = { ...review, devices: [{ id: 'fridge-1', ...figures }] };
  assert.equal((await api.ask('POST', '/v1/readings/report/reviews', { token, body })).status, 204);
  const { rows } = await api.stores.database.query(
    `SELECT actor, subject, entry::json->'after' AS after FROM audit_entries WHERE action = 'report.review' AND entry LIKE '%Checked%'`,
  );
  assert.deepEqual(rows, [{ actor: 'operator:ana', subject: 'device:fridge-1', after: { ...review, ...figures } }]);
  const reviewsFrom = async (from: string) =>
    (await report('fridge-1', from, day)).device.reviews.map(({ name, note, changed }) => [name, note, changed]);
  assert.deepEqual(await reviewsFrom(day), [['Ana Ruiz', 'Checked', false]]);
  assert.deepEqual(await reviewsFrom('2025-10-26'), []);
  await store('fridge-1', { '2025-10-27T07:00:00Z': 4 });
  assert.deepEqual(await reviewsFrom(day), [['Ana Ruiz', 'Checked', true]]);

  const machine = await api.ask('POST', '/v1/tokens', {
    token: admin,
    body: { name: 'robot', scopes: ['read', 'operate'] },
  });
  const refused = await api.ask('POST', '/v1/readings/report/reviews', { token: String(machine.body['secret']), body });
  assert.match(String(refused.body['detail']), /needs a person/);
});

test('an excursion that outlasts a restore is listed once, and one that follows a recovery separately', async () => {
  const { database, redis } = api.stores;
  await using _storing = await startStoringAlerts(api.stores);
  const at = (time: string): string => `2025-10-27T${time}:00.000Z`;
  const raise = async (device: string, time: string, value: number): Promise<void> => {
    const readings = [{ device, metric: 'temperature', time_us: usOf(at(time)), value }];
    const request = transitionRequest('raised', value, {
      rule: 'warm',
      subject: device,
      status: 'Actual',
      at_us: usOf(at(time)),
      evidence: { rule_version: 1, limit: 8, readings },
    });
    const id = (await new AlertLog(redis).append(request, FENCE))?.alert_id;
    await eventually(async () =>
      assert.ok((await database.query('SELECT FROM alerts WHERE id = $1', [id])).rowCount, 'not stored'),
    );
  };
  const restore = async (time: string): Promise<void> => {
    // The scene's alerts are in the past, and were last updated when they were raised.
    await database.query(`UPDATE alerts SET updated_at = raised_at WHERE state = 'active'`);
    await endActiveAlerts(database, Date.parse(at(time)));
    await redis.del(redisKeys.alertState, redisKeys.alertRecords);
  };
  for (const [device, between] of [['still-warm', 9] as const, ['recovered', 4] as const]) {
    await addDevice(device);
    const values = {
      '09:50': 4,
      '10:00': 9,
      '10:10': 12,
      '10:20': between,
      '10:30': 9,
      '10:40': 10,
      '10:50': 9,
      '11:00': 11,
    };
    await store(device, Object.fromEntries(Object.entries(values).map(([time, value]) => [at(time), value])));
    await raise(device, '10:10', 12);
    await restore('10:15');
    await raise(device, '10:40', 10);
    await restore('10:45');
    await raise(device, '11:00', 11);
    const listed = (await report(device, '2025-10-27')).device.excursions;
    assert.deepEqual(
      listed.map((each) => [each.started_at, each.state, each.peak?.value, each.actions.length]),
      between === 9
        ? [[at('10:00'), 'active', 12, 2]]
        : [
            [at('10:00'), 'cancelled', 12, 1],
            [at('10:30'), 'active', 11, 1],
          ],
    );
  }
});

test('where only hourly statistics remain, an hour with a reading out of range counts whole', async () => {
  const { database } = api.stores;
  for (const partition of await listPartitions(database, 'readings_minute')) {
    if (partition.name < 'readings_minute_p20251027') await dropPartition(database, partition);
  }
  const { metric, retained_from: retained } = await report('fridge-1', '2025-10-26');
  assert.deepEqual([metric.out_of_range_s, retained.minutes], [3600, '2025-10-27T00:00:00.000Z']);
});
