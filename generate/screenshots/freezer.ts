import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { parseRules } from '../../control/alerting/rules/parse-rules.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { valueOf } from '../../testbed/registry/control.ts';
import { enrolSensor } from '../../testbed/protocol/enrolled-sensor.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import type { RunningPlatform } from './private-platform.ts';

const DEVICE = 'freezer-1';
const RULE = {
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

/** Simulated temperature in °C: the compressor cycles around -21 °C until the door is left open. */
function temperature(minutesAgo: number): number {
  const openMinutes = Math.max(0, DOOR_OPEN_MINUTES - minutesAgo);
  const warming = 1 - Math.exp(-openMinutes / 25);
  const cycle = 0.8 * Math.sin((2 * Math.PI * minutesAgo) / COMPRESSOR_CYCLE_MINUTES);
  return Number((-21 + cycle * (1 - warming) + 11 * warming).toFixed(1));
}

/** Enrols a freezer with a range rule, and uploads readings that end in an ongoing excursion. */
export async function simulateFreezer({ run }: RunningPlatform): Promise<void> {
  const database = openPostgresPool(
    { url: run.database_url, name: 'screenshots', maxConnections: 1 },
    createLogger('screenshots', 'silent'),
  );
  try {
    const registry = new Registry(database);
    const token = await registry.makeEnrolmentToken();
    await waitForProjection(run.redis_url, token.version);
    const sensor = await enrolSensor(Number(new URL(run.ingest_url).port), DEVICE, token.text);
    await registry.describeDevice(DEVICE, { name: 'Freezer 1' });
    await waitForProjection(run.redis_url, await registry.applyRules(valueOf(parseRules(RULE))));
    const nowS = Math.floor(Date.now() / 1000);
    const records = Array.from({ length: HISTORY_MINUTES + 1 }, (_, index) => {
      const minutesAgo = HISTORY_MINUTES - index;
      return { n: 'temperature', u: 'Cel', v: temperature(minutesAgo), t: nowS - minutesAgo * 60 };
    });
    const response = await sensor.post(records);
    if (response.status !== 202) throw new Error(`ingest rejected the freezer's readings: ${response.body}`);
  } finally {
    await closePostgresPool(database);
  }
}
