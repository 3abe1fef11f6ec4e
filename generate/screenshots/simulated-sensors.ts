import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { parseRules } from '../../control/alerting/rules/parse-rules.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { valueOf } from '../../testbed/registry/control.ts';
import { enrolSensor } from '../../testbed/protocol/enrolled-sensor.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import type { RunningPlatform } from './private-platform.ts';

const FREEZER_RULE = {
  kind: 'threshold',
  id: 'freezer-range',
  headline: 'Temperature out of range',
  severity: 'Severe',
  scope: { metrics: ['temperature'] },
  unit: 'Cel',
  duration_s: 600,
  when: 'above',
  limit: -18,
  clear_limit: -18.5,
  or_below: { limit: -25, clear_limit: -24.5 },
};
const HISTORY_MINUTES = 180;
const DOOR_OPEN_MINUTES = 40;
const COMPRESSOR_CYCLE_MINUTES = 24;
const MINUTES_PER_DAY = 1440;
const CELLAR_INTERVAL_MINUTES = 10;
const DAMP_MINUTES = 120;

/** Simulated temperature in °C: the compressor cycles around -21 °C until the door is left open. */
function temperature(minutesAgo: number): number {
  const openMinutes = Math.max(0, DOOR_OPEN_MINUTES - minutesAgo);
  const warming = 1 - Math.exp(-openMinutes / 25);
  const cycle = 0.8 * Math.sin((2 * Math.PI * minutesAgo) / COMPRESSOR_CYCLE_MINUTES);
  return Number((-21 + cycle * (1 - warming) + 11 * warming).toFixed(1));
}

/** Simulated relative humidity in %: it follows the day, until a damp spell in the last hours. */
function humidity(minutesAgo: number): number {
  const daily = 3 * Math.sin((2 * Math.PI * minutesAgo) / MINUTES_PER_DAY);
  const damp = 17 * Math.exp(-((minutesAgo / DAMP_MINUTES) ** 2));
  return Number((58 + daily + damp).toFixed(1));
}

/** Enrols a freezer with a range rule, and uploads readings that end in an ongoing excursion. */
export async function simulateFreezer(platform: RunningPlatform): Promise<void> {
  const readings = Array.from({ length: HISTORY_MINUTES + 1 }, (_, index) => {
    const minutesAgo = HISTORY_MINUTES - index;
    return { n: 'temperature', u: 'Cel', v: temperature(minutesAgo), minutesAgo };
  });
  await simulateSensor(platform, { id: 'freezer-1', name: 'Freezer 1', rule: FREEZER_RULE, readings });
}

/** Enrols a hygrometer without a limit, and uploads a day of readings that end above 70 %. */
export async function simulateCellar(platform: RunningPlatform): Promise<void> {
  const readings = Array.from({ length: MINUTES_PER_DAY / CELLAR_INTERVAL_MINUTES }, (_, index) => {
    const minutesAgo = MINUTES_PER_DAY - (index + 1) * CELLAR_INTERVAL_MINUTES;
    return { n: 'humidity', u: '%RH', v: humidity(minutesAgo), minutesAgo };
  });
  await simulateSensor(platform, { id: 'cellar', name: 'Cellar', readings });
}

interface SimulatedSensor {
  readonly id: string;
  readonly name: string;
  /** Applied before the readings are sent. */
  readonly rule?: unknown;
  /** SenML records, each with its age in place of its time. */
  readonly readings: readonly { readonly minutesAgo: number }[];
}

async function simulateSensor({ run }: RunningPlatform, { id, name, rule, readings }: SimulatedSensor): Promise<void> {
  const database = openPostgresPool(
    { url: run.database_url, name: 'screenshots', maxConnections: 1 },
    createLogger('screenshots', 'silent'),
  );
  try {
    const registry = new Registry(database);
    const token = await registry.makeEnrolmentToken();
    await waitForProjection(run.redis_url, token.version);
    const sensor = await enrolSensor(Number(new URL(run.ingest_url).port), id, token.text);
    await registry.describeDevice(id, { name });
    if (rule !== undefined)
      await waitForProjection(run.redis_url, await registry.applyRules(valueOf(parseRules(rule))));
    const nowS = Math.floor(Date.now() / 1000);
    const records = readings.map(({ minutesAgo, ...record }) => ({ ...record, t: nowS - minutesAgo * 60 }));
    const response = await sensor.post(records);
    if (response.status !== 202) throw new Error(`ingest rejected the readings of ${id}: ${response.body}`);
  } finally {
    await closePostgresPool(database);
  }
}
