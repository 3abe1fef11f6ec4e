import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AlertDetails, Waveforms } from '../../../contracts/api/alerts.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { serialiseSensorState } from '../../../contracts/redis/sensor-health.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { findAlert } from '../../../control/alerting/alerts/find-alert.ts';
import { waitUntilAlertsPersisted } from '../../../control/alerting/alerts/wait-for-stored-alerts.ts';
import { loadWaveforms } from '../../../control/alerting/alerts/station-evidence.ts';
import type { Actor } from '../../../control/actor.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { AlertLog, type TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import { EvidenceLoop } from '../../../services/worker/evidence/evidence-loop.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { PartitionRetention } from '../../../services/worker/retention/partition-retention.ts';
import { compressIntoChunks } from '../../../core/telemetry/chunk/pack-columns.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { quorumRule } from '../../support/associating.ts';
import { actorWith, ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { unheardObservers } from '../../support/worker-observers.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

const AGO_MS = 150_000;
const ORIGIN = { lat: 47.5, lon: 19.5 };
const DEGREE_M = 111_195;
const northOf = (km: number) => ({ lat: ORIGIN.lat + (km * 1000) / DEGREE_M, lon: ORIGIN.lon });

/** Three that have voted, and one for each reason not to. */
const KM = { 'vote-1': 5, 'vote-2': 10, 'vote-3': 18, still: 12, gone: 6, off: 7, far: 25, skewed: 9, tardy: 11 };
type Name = keyof typeof KM;
const NAMES = Object.keys(KM) as Name[];
const onsetMs = (beganMs: number, name: Name): number => beganMs + 1000 + Math.round((KM[name] / 6) * 1000);

/** Gravity on y; x shakes from the onset on where it is felt. Ten readings a second. */
async function measure(stores: WorkerStores, name: Name, beganMs: number): Promise<void> {
  const isShaken = name.startsWith('vote');
  const packs = Array.from({ length: 20 }, (_, index) => {
    const fromMs = beganMs - 20_000 + index * 5000;
    const times = Array.from({ length: 50 }, (_each, place) => fromMs + place * 100);
    return packOf({
      device: name,
      receivedUs: (name === 'tardy' ? Date.now() : fromMs + 5500) * 1000,
      readings: times.flatMap((ms) => [
        numberReading('x', ms * 1000, isShaken && ms >= onsetMs(beganMs, name) ? (ms % 200 === 0 ? 12 : -12) : 0),
        numberReading('y', ms * 1000, 9.81),
      ]),
    });
  });
  // Evidence is read from both tables.
  await createReadingsStore(stores.database).store(
    packs.map((pack, index) => (index % 3 === 0 ? pack : compressIntoChunks(pack))),
  );
}

async function registerAround({ database }: WorkerStores): Promise<void> {
  const registry = new Registry(database);
  await registry.registerDevices(
    NAMES.map((name) => deviceRegistration(name, { position: northOf(KM[name]), owner: `owner of ${name}` })),
  );
  await registry.disableDevice('off');
  await registry.applyRules([
    thresholdRule({ id: 'shaken', emits: 'trigger' }),
    quorumRule({ wave: { fast_m_s: 6000, slow_m_s: 3500 } }),
  ]);
  const square = 'MULTIPOLYGON(((19 47.5, 20 47.5, 20 47.6, 19 47.6, 19 47.5)))';
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES ('near', 'Near', ST_GeomFromText($1, 4326), 1)`,
    [square],
  );
}

function quake(beganMs: number): Partial<TransitionRequest['transition']> {
  const readings = (['vote-1', 'vote-2', 'vote-3'] as const).map((name) => {
    return { device: name, metric: 'x', time_us: onsetMs(beganMs, name) * 1000, value: 12 };
  });
  const origin = { ...ORIGIN, depth_m: 0, time_us: beganMs * 1000, error_m: 900 };
  return {
    rule: 'shaken-city',
    rule_kind: 'quorum',
    subject: 'first-trigger',
    zones: ['near'],
    position: ORIGIN,
    at_us: beganMs * 1000,
    evidence: { rule_version: 1, limit: 3, measure: 3, fraction: 0.6, origin, readings },
  };
}

interface Shaken extends AsyncDisposable {
  readonly stores: WorkerStores;
  readonly id: string;
  readonly log: AlertLog;
  readonly quake: Partial<TransitionRequest['transition']>;
}

/** Everything is measured and the alert raised; nobody has looked around yet. */
async function shake(): Promise<Shaken> {
  const stores = await openWorkerStores();
  await registerAround(stores);
  const beganMs = Math.round(Date.now() / 1000) * 1000 - AGO_MS;
  for (const name of NAMES) if (name !== 'gone' && name !== 'off') await measure(stores, name, beganMs);
  await stores.database.query(
    `INSERT INTO device_clocks (device_id, offset_ms, lowest_ms, highest_ms, samples_ms, envelopes, updated_at)
     VALUES ('skewed', -80000, -80000, -80000, '{-80000}', 9, now()), ('gone', 3, 3, 3, '{3}', 9, $1)`,
    [new Date(beganMs - 3_600_000)],
  );
  const storing = await startStoringAlerts(stores);
  const log = new AlertLog(stores.redis);
  const raised = await log.append(transitionRequest('raised', 1, quake(beganMs)), FENCE);
  assert.ok(raised);
  await waitUntilAlertsPersisted(stores);
  const dispose = async (): Promise<void> => {
    await storing[Symbol.asyncDispose]();
    await stores[Symbol.asyncDispose]();
  };
  return { stores, id: raised.alert_id, log, quake: quake(beganMs), [Symbol.asyncDispose]: dispose };
}

const createLoop = ({ redis, database }: WorkerStores): EvidenceLoop =>
  new EvidenceLoop({ redis, read: database, write: database }, [...Array(SHARD_COUNT).keys()]);

const detailsOf = async (stores: WorkerStores, id: string, actor: Actor = ADMIN): Promise<AlertDetails> =>
  valueOf(await findAlert(stores, actor, id));
const waveformsOf = async (stores: WorkerStores, id: string, actor: Actor = ADMIN): Promise<Waveforms> =>
  valueOf(await loadWaveforms(stores, actor, id));

async function dropReadings({ database }: WorkerStores): Promise<void> {
  const days = { readings: 1, chunks: 1, readings_minute: 1, readings_hour: 1, device_positions: 1, device_hours: 1 };
  const keep = { ...days, api_requests: undefined };
  await new PartitionRetention(database, new PartitionCreator(database), keep, unheardObservers()).check(
    Date.now() + 62 * DAY_MS,
  );
  const { rows } = await database.query<{ count: number }>('SELECT count(*)::integer AS count FROM all_readings');
  assert.equal(rows[0]?.count, 0);
}

test('a fridge is no station, and an onset before the origin time is not the first trigger', async () => {
  await using shaken = await shake();
  const { stores, id, log, quake: raised } = shaken;
  await new Registry(stores.database).registerDevices([deviceRegistration('fridge', { position: northOf(1) })]);
  const readings = [numberReading('temperature', Date.now() * 1000, 5, 'Cel')];
  await createReadingsStore(stores.database).store([packOf({ device: 'fridge', readings })]);
  assert.ok(raised.evidence);
  const early = { device: 'still', metric: 'x', time_us: (raised.at_us ?? 0) - 18e6, value: 12 };
  const evidence = { ...raised.evidence, readings: [early, ...raised.evidence.readings] };
  await log.append(transitionRequest('cleared', 2, { ...raised, evidence }), FENCE);
  await detailsOf(stores, id);
  await createLoop(stores).pass();
  const save = `INSERT INTO alert_witnesses (alert_id, device_id, no_vote) VALUES ($1, 'fridge', '{"reason":"silent"}')`;
  // As an earlier release saved it. This fails if the worker has saved the fridge too.
  await stores.database.query(save, [id]);

  const { witnesses, agreement } = await detailsOf(stores, id);
  assert.equal(witnesses.length, NAMES.length);
  assert.deepEqual(
    witnesses.flatMap(({ id: device, vote }) =>
      vote === null ? [] : `${device} ${vote.order} ${vote.before_origin ?? false}`,
    ),
    ['vote-1 1 false', 'vote-2 2 false', 'still 4 true', 'vote-3 3 false'],
  );
  assert.equal(agreement?.took_s, null);
});

test('an alert keeps what was measured around it and why others did not vote, when the readings are long gone', async () => {
  await using shaken = await shake();
  const { stores, id, log } = shaken;
  await createLoop(stores).pass();
  const early = await waveformsOf(stores, id);
  assert.deepEqual([early.complete, early.items.some(({ device }) => device === 'vote-1')], [false, true]);
  await log.append(transitionRequest('cleared', 2, shaken.quake), FENCE);
  await detailsOf(stores, id);
  await createLoop(stores).pass();
  await dropReadings(stores);

  const { witnesses, delay } = await detailsOf(stores, id);
  assert.deepEqual(
    witnesses.map(({ id: device, vote, no_vote: noVote }) => [device, vote?.order ?? noVote?.reason]),
    [
      ['vote-1', 1],
      ['gone', 'silent'],
      ['off', 'disabled'],
      ['skewed', 'clock'],
      ['vote-2', 2],
      ['tardy', 'late'],
      ['still', 'not-felt'],
      ['vote-3', 3],
      ['far', 'too-far'],
    ],
  );
  assert.ok(
    witnesses.every(
      ({ distance_m: distanceM }, index) => distanceM !== null && distanceM >= (witnesses[index - 1]?.distance_m ?? 0),
    ),
  );
  assert.deepEqual(delay, { devices: [{ id: 'gone', name: 'gone' }], s: 1.3 });

  const { complete, items } = await waveformsOf(stores, id);
  assert.equal(complete, true);
  assert.deepEqual(items.map(({ device }) => device).sort(), [
    'far',
    'skewed',
    'still',
    'tardy',
    'vote-1',
    'vote-2',
    'vote-3',
  ]);
  const [voter, still] = ['vote-1', 'still'].map((name) => items.find(({ device }) => device === name));
  assert.equal(voter?.unit, 'm/s2');
  assert.deepEqual([Math.max(...valuesOf(voter.whole?.max)), Math.min(...valuesOf(voter.whole?.min))], [12, -12]);
  assert.equal(Number(Math.max(...valuesOf(still?.whole?.max)).toFixed(9)), 0);
  assert.equal(still?.near, null);
  assert.deepEqual(
    voter.near?.traces.map(({ metric, values }) => [
      metric,
      values.length,
      Number(Math.max(...valuesOf(values)).toFixed(9)),
    ]),
    [
      ['x', 120, 12],
      ['y', 120, 0],
    ],
  );
});

const valuesOf = (values: readonly (number | null)[] = []): readonly number[] =>
  values.filter((value) => value !== null);

test('whoever sees one zone is told of devices elsewhere that they were there, and not what they measured', async () => {
  await using shaken = await shake();
  const { stores, id, log } = shaken;
  await log.append(transitionRequest('cleared', 2, shaken.quake), FENCE);
  await detailsOf(stores, id);
  await createLoop(stores).pass();
  const neighbour = actorWith({ role: 'viewer', zones: ['near'] });
  const { witnesses } = await detailsOf(stores, id, neighbour);
  assert.equal(witnesses.length, NAMES.length);
  // 11 km to the north the zone ends.
  const hidden = witnesses.filter(({ id: device }) => device === null);
  assert.deepEqual(
    hidden.map(({ name, position, vote }) => [name, position, vote?.order ?? null]),
    [
      [null, null, 3],
      [null, null, null],
      [null, null, null],
    ],
  );
  const items = (await waveformsOf(stores, id, neighbour)).items.map(({ device }) => device);
  assert.deepEqual(items.sort(), ['skewed', 'tardy', 'vote-1', 'vote-2']);
});

test('a worker that dies while it copies leaves the rest to the next one, and what it copied is there once', async () => {
  await using shaken = await shake();
  const { stores, id, log } = shaken;
  await log.append(transitionRequest('cleared', 2, shaken.quake), FENCE);
  await detailsOf(stores, id);
  const count = async (): Promise<number> => {
    const { rows } = await stores.database.query<{ count: number }>(
      'SELECT count(*)::integer AS count FROM alert_witnesses WHERE alert_id = $1',
      [id],
    );
    return rows[0]?.count ?? 0;
  };
  // Somebody holds the fifth of them, so that the worker is in the middle when its connection is cut.
  const holder = await stores.database.connect();
  await holder.query('BEGIN');
  await holder.query(`INSERT INTO alert_witnesses (alert_id, device_id) VALUES ($1, 'vote-2')`, [id]);
  const dead = assert.rejects(createLoop(stores).pass(), /failed to save the evidence of an alert/);
  await eventually(async () => {
    const { rowCount } = await stores.database.query(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE 'INSERT INTO alert_witnesses%'`,
    );
    assert.equal(rowCount, 1);
  });
  await dead;
  await holder.query('ROLLBACK');
  holder.release();
  assert.equal(await count(), 4);
  assert.equal((await waveformsOf(stores, id)).complete, false);
  await createLoop(stores).pass();
  assert.equal(await count(), NAMES.length);
  assert.equal((await waveformsOf(stores, id)).complete, true);
});

test('nothing is copied as long as readings wait to be stored', async () => {
  await using shaken = await shake();
  const { stores, id, log } = shaken;
  await log.append(transitionRequest('cleared', 2, shaken.quake), FENCE);
  await detailsOf(stores, id);
  const waitingSinceMs = Date.now() - AGO_MS;
  for (let shard = 0; shard < SHARD_COUNT; shard += 1) {
    const key = redisKeys.readings(shard);
    await stores.redis.xadd(key, `${waitingSinceMs}-1`, 'pack', 'waits');
    await stores.redis.xgroup('CREATE', key, consumerGroups.persist, '0');
  }
  await createLoop(stores).pass();
  assert.deepEqual(await waveformsOf(stores, id), { complete: false, items: [] });
});

test('of what a device has found by itself its own readings are kept, for longer when it sends seldom', async () => {
  await using stores = await openWorkerStores();
  await new Registry(stores.database).applyRules([thresholdRule()]);
  const beganMs = Math.round(Date.now() / 1000) * 1000 - 400_000;
  const minutes = Array.from({ length: 30 }, (_, index) => beganMs + (index - 24) * 60_000).filter(
    (ms) => ms < Date.now(),
  );
  const readings = minutes.map((ms) => numberReading('x', ms * 1000, ms < beganMs ? 3 : 13, 'Cel'));
  await createReadingsStore(stores.database).store([packOf({ device: 'dev-1', readings })]);
  await using _storing = await startStoringAlerts(stores);
  const raised = await new AlertLog(stores.redis).append(
    transitionRequest('raised', 1, { at_us: beganMs * 1000 }),
    FENCE,
  );
  await detailsOf(stores, raised?.alert_id ?? '');
  await createLoop(stores).pass();
  await dropReadings(stores);
  await new Registry(stores.database).registerDevices([deviceRegistration('dev-1')]);
  const { complete, items } = await waveformsOf(stores, raised?.alert_id ?? '');
  assert.equal(complete, true);
  assert.equal(items[0]?.unit, 'Cel');
  const max = valuesOf(items[0].whole?.max);
  // A step that is a little longer than a minute has two readings now and then.
  assert.ok(max.filter((value) => value === 0).length >= 20, max.join());
  assert.ok(max.filter((value) => value === 10).length >= 4, max.join());
});

test("the trace of a station with a corrected clock lines up with its trigger, and readers find their own zone's shaking", async () => {
  await using shaken = await shake();
  const { stores, id, log, quake: raised } = shaken;
  const state = { atUs: 0, clockMs: [], clockCorrectionMs: 6000, skipped: [], problems: [] };
  await stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await stores.redis.hset(redisKeys.sensors(shardOf('vote-1', SHARD_COUNT)), 'vote-1', serialiseSensorState(state));
  assert.ok(raised.evidence?.origin);
  const evidence = {
    ...raised.evidence,
    readings: raised.evidence.readings.map((each) =>
      each.device === 'vote-1' ? { ...each, time_us: each.time_us + 6e6 } : each,
    ),
    origin: { ...raised.evidence.origin, ...northOf(-30) },
    shaking: shakingOfMagnitude(northOf(-30), 6.5),
  };
  await log.append(transitionRequest('cleared', 2, { ...raised, evidence }), FENCE);
  const { places } = await detailsOf(stores, id, actorWith({ role: 'viewer', zones: ['near'] }));
  assert.equal(places?.[0]?.name, 'Near');
  assert.deepEqual(
    places[0].position.coordinates.map((degrees) => degrees.toFixed(2)),
    ['19.50', '47.50'],
  );

  await createLoop(stores).pass();
  const trace = (await waveformsOf(stores, id)).items.find(({ device }) => device === 'vote-1');
  assert.ok(trace?.near && trace.whole);
  assert.equal(trace.clock_correction_ms, 6000);
  const triggerMs = onsetMs((raised.at_us ?? 0) / 1000, 'vote-1') + 6000;
  for (const [{ from, step_ms: stepMs }, values] of [
    [trace.near, trace.near.traces[0]?.values ?? []],
    [trace.whole, trace.whole.max],
  ] as const) {
    const shakesFromMs = Date.parse(from) + stepMs * values.findIndex((value) => Math.abs(value ?? 0) > 6);
    assert.ok(Math.abs(shakesFromMs - triggerMs) < 500, `${shakesFromMs - triggerMs} ms from the trigger`);
  }
});
