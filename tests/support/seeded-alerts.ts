/** Alerts on series of every kind, to compare what the worker saves in groups with what each alert reads alone. */
import assert from 'node:assert/strict';
import type { Pool } from 'pg';
import { transitionSchema } from '../../contracts/alerts/alert-transition.ts';
import { AlertStore, type StoredTransition } from '../../control/alerting/alerts/alert-store.ts';
import { SELECT_ALERT_SQL, type StoredAlert } from '../../control/alerting/alerts/stored-alert.ts';
import { measureExcursion } from '../../control/alerting/excursions/measure-excursion.ts';
import { compressIntoChunks } from '../../core/telemetry/chunk/pack-columns.ts';
import type { Reading } from '../../core/telemetry/reading.ts';
import { HOUR_US, MINUTE_US } from '../../core/time/units.ts';
import { uniformAt } from '../../firmware-sim/random.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { buildDeviceEvidence } from '../../services/worker/evidence/device-evidence.ts';
import { EvidenceLoop } from '../../services/worker/evidence/evidence-loop.ts';
import { EvidenceReader } from '../../services/worker/evidence/evidence-reader.ts';
import { ExcursionLoop } from '../../services/worker/evidence/excursion-loop.ts';
import { ruleMetricNamesOf } from '../../services/worker/evidence/quorum-event.ts';
import { transitionRequest } from '../../testbed/alerts/alert-requests.ts';
import { metricName } from '../../testbed/readings/packs.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { packOf } from './admitted-packs.ts';
import { createReadingsStore } from './persisting.ts';
import { seededUuid } from './seeded.ts';

interface Sensor {
  readonly periodUs: number;
  /** How long ago the sensor's last reading was taken. */
  readonly ageUs?: number;
  readonly kind?: 'contact' | 'mixed' | 'waveform' | 'calibrated';
}

const SENSORS = {
  steady: { periodUs: 1e6 },
  fast: { periodUs: 2e5 },
  slow: { periodUs: MINUTE_US },
  contact: { periodUs: 5e6, kind: 'contact' },
  mixed: { periodUs: 2e6, kind: 'mixed' },
  waveform: { periodUs: 1e4, kind: 'waveform' },
  calibrated: { periodUs: 3e6, kind: 'calibrated' },
  backlog: { periodUs: MINUTE_US, ageUs: 20 * HOUR_US },
} satisfies Record<string, Sensor>;
type SensorName = keyof typeof SENSORS;

const READINGS = 400;
const ALERTS_PER_SENSOR = 4;
const ONE_METRIC = { scope: { metrics: ['x'] } };
const RULES = [
  thresholdRule({ id: 'both' }),
  thresholdRule({ id: 'one', ...ONE_METRIC }),
  thresholdRule({ id: 'held', ...ONE_METRIC, duration_s: 2, clear_after_s: 2 }),
  thresholdRule({ id: 'rising', ...ONE_METRIC, kind: 'rate', over_s: 2, limit: 0.001, clear_limit: 0 }),
];
const CONTACT_RULE = thresholdRule({ id: 'open', ...ONE_METRIC, limit: 0.5, clear_limit: 0.5 });

/** Runs of high and of low values, with gaps. There are few different values, so that peaks tie. */
function createReadings({ periodUs, ageUs = 10 * MINUTE_US, kind }: Sensor, metric: string, seed: number): Reading[] {
  const readings: Reading[] = [];
  let timeUs = Math.floor((Date.now() * 1000 - ageUs) / MINUTE_US) * MINUTE_US;
  let isHigh = false;
  for (let index = 0; index < READINGS; index += 1) {
    const draw = (key: number): number => uniformAt(seed, index, key);
    const hasChanged = draw(0) < 0.03;
    if (hasChanged) isHigh = !isHigh;
    const number = (isHigh ? 11.1 : 2.3) + Math.floor(3 * draw(1));
    const reading = { metric: metricName(metric), timeUs };
    if (kind === 'contact') readings.push({ ...reading, value: isHigh });
    else if (kind === 'mixed' && draw(2) < 0.05) readings.push({ ...reading, unit: 'Cel', value: 'error' });
    else if (kind === 'mixed' && draw(2) < 0.1) readings.push({ ...reading, unit: 'Cel', sum: 7 });
    else readings.push({ ...reading, unit: 'Cel', value: number });
    const isGap = hasChanged && draw(3) < 0.3;
    timeUs -= kind === 'waveform' ? periodUs : periodUs + Math.floor(1000 * draw(4)) + (isGap ? 4 * MINUTE_US : 0);
  }
  return readings.reverse();
}

const isHigh = ({ value }: Reading): boolean => value === true || Number(value) > 10;
const isLow = ({ value }: Reading): boolean => value === false || Number(value) < 5;

/** Alerts are raised anywhere in a run, as when a backlog arrives after the live reading. The first stays active. */
function createTransitions(device: SensorName, readings: readonly Reading[], seed: number): StoredTransition[] {
  const highs = readings.filter(isHigh);
  return Array.from({ length: ALERTS_PER_SENSOR }, (_, index) => {
    const rule = (device === 'contact' ? undefined : RULES[(seed + index) % RULES.length]) ?? CONTACT_RULE;
    const raised = highs[Math.floor(uniformAt(seed, index) * highs.length)];
    assert.ok(raised && 'limit' in rule);
    const cleared = index === 0 ? undefined : readings.find((each) => each.timeUs > raised.timeUs && isLow(each));
    const id = seededUuid();
    return (cleared === undefined ? [raised] : [raised, cleared]).map(({ timeUs, value }, place) => ({
      cursor: `${id}:${place}`,
      transition: transitionSchema.parse({
        ...transitionRequest(place === 0 ? 'raised' : 'cleared', 0).transition,
        alert_id: id,
        version: place + 1,
        rule: rule.id,
        rule_kind: rule.kind,
        subject: device,
        status: 'Actual',
        at_us: timeUs,
        decided_us: timeUs,
        evidence: {
          rule_version: 1,
          limit: rule.limit,
          ...(rule.kind === 'rate' && { measure: 0.002 }),
          readings: [{ device, metric: 'x', time_us: timeUs, value: Number(value) }],
        },
      }),
    }));
  }).flat();
}

export async function storeSeededAlerts(database: Pool, devices: readonly SensorName[], seed: number): Promise<void> {
  const registry = new Registry(database);
  await registry.registerDevices(devices.map((device) => deviceRegistration(device)));
  await registry.applyRules([...RULES, CONTACT_RULE]);
  for (const [index, device] of devices.entries()) {
    const sensor: Sensor = SENSORS[device];
    const ownSeed = 100 * seed + index;
    const readings = createReadings(sensor, 'x', ownSeed);
    const packs = [readings, createReadings(sensor, 'y', ownSeed + 50)].map((each) =>
      packOf({ device, readings: each }),
    );
    await createReadingsStore(database).store(sensor.kind === 'waveform' ? packs.map(compressIntoChunks) : packs);
    const transitions = createTransitions(device, readings, ownSeed);
    await new AlertStore(database).store(transitions);
    if (sensor.kind !== 'calibrated') continue;
    // Each offset comes into force right after one of the alerts.
    await database.query(
      `INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, in_force_from,
         recorded_at, recorded_by)
       SELECT $1, 1, 0.3 * row_number() OVER (ORDER BY raised_at), current_date, 'c', current_date + 1,
         date_trunc('minute', raised_at) + interval '1 minute', now(), 'test'
       FROM alerts WHERE subject = $1 ORDER BY raised_at`,
      [device],
    );
  }
}

export function createAlertLoops(redis: Redis, database: Pool) {
  const stores = { redis, read: database, write: database };
  return { excursions: new ExcursionLoop(stores, [0]), evidence: new EvidenceLoop(stores, [0]) };
}

export async function listStoredAlerts(database: Pool): Promise<StoredAlert[]> {
  return (await database.query<StoredAlert>(`${SELECT_ALERT_SQL} ORDER BY a.id`, [null])).rows;
}

const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));

export async function assertGroupsSaveWhatEachReads(redis: Redis, database: Pool): Promise<void> {
  const { excursions, evidence } = createAlertLoops(redis, database);
  await excursions.pass();
  await evidence.pass();
  const reader = new EvidenceReader(database);
  const alerts = await listStoredAlerts(database);
  assert.ok(alerts.filter(({ excursion }) => excursion?.peak).length > alerts.length / 2, 'few alerts have a peak');
  for (const alert of alerts) {
    const about = `${alert.rule_id} on ${alert.subject}`;
    assert.deepEqual(alert.excursion, asJson(await measureExcursion(database, { ...alert, excursion: null })), about);
    const series = await reader.listCalibratedSeries(alert.subject, ruleMetricNamesOf(alert.rule));
    const alone = await buildDeviceEvidence(reader, alert, series, Infinity);
    const { rows } = await database.query('SELECT device_id, waveform FROM alert_witnesses WHERE alert_id = $1', [
      alert.id,
    ]);
    assert.deepEqual(rows, [{ device_id: alert.subject, waveform: asJson(alone?.waveform) }], about);
    assert.equal(alert.copied, 'kept', about);
  }
}
