import { readRules } from '../../../cli/rules-file.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { startPipeline } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { EARTHQUAKE_RULES_PATH } from '../detection/replay-recording.ts';
import { queryNumber } from '../query-number.ts';
import type { PlacedSensor } from './sensor-networks.ts';

const COUNT_STORED = `
  SELECT (SELECT count(*) FROM readings) + (SELECT coalesce(sum(samples * length(metrics)), 0) FROM chunks)`;

export type EndToEndStack = Awaited<ReturnType<typeof startEndToEndStack>>;

/** Starts the full pipeline, from ingest to the database. */
export async function startEndToEndStack(stack: Stack, sensors: readonly PlacedSensor[], context: BenchContext) {
  const { stop, rules = EARTHQUAKE_RULES_PATH } = context;
  const { redis, database } = stack;
  const devices = sensors.map(({ device }) => device);
  const version = await registerFleet(database, devices, readRules(rules), stop);
  const { ingest, pids } = await startPipeline(stack, version, stop);
  return {
    redis,
    redisUrl: stack.urls.redisUrl,
    database,
    pids,
    ingestPort: ingest.port,
    countStored: () => queryNumber(database, COUNT_STORED),
  };
}
