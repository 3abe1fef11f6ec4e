import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { parseFleet } from '../../firmware-sim/fleet/fleet-device.ts';
import { openRedis } from '../../platform/redis/open-redis.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { countStreamEntries, initShardStreams, writeFleetProjection } from '../../testbed/load/prepare-log.ts';
import { startProgram, type ServiceSettings } from './process.ts';
import { startRedis } from './redis.ts';
import { runProgram } from './run-program.ts';
import { DEFAULT_LIMITS, startIngestHere } from './running-ingest.ts';
import { SHARD_COUNT } from './worker-stores.ts';

const summarySchema = z.looseObject({
  honest_sent: z.int(),
  honest_accepted: z.int(),
  packs_accepted: z.int(),
  accepted: z.int(),
  attacks_sent: z.int(),
  attacks_accepted: z.int(),
  unexpected: z.int(),
  by_code: z.record(z.string(), z.int()),
});

export interface SimulatorEnd {
  readonly exitCode: number | null;
  readonly summary: z.infer<typeof summarySchema>;
  /** Packs in the log. */
  readonly admitted: number;
  readonly lines: readonly string[];
}

/** Runs the simulator against a real ingest that knows its fleet, attackers' devices included. */
export async function runSimulator(
  args: readonly string[],
  ingestSettings: ServiceSettings = {},
): Promise<SimulatorEnd> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-simulator-'));
  await using server = await startRedis();
  const redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, createLogger('test', 'silent'));
  try {
    const fleetArgs = ['--fleet', folder, ...args.filter((_, index) => isFleetOption(args, index))];
    await runProgram('firmware-sim/main.js', ['manifest', ...fleetArgs, '--out', join(folder, 'manifest.json')], {});
    await initShardStreams(redis, SHARD_COUNT);
    await writeFleetProjection(redis, parseFleet(await readFile(join(folder, 'sim.json'), 'utf8')));
    await using ingest = await startIngestHere(server.url, { ...DEFAULT_LIMITS, ...ingestSettings });
    const target = ['--url', `http://127.0.0.1:${ingest.port}`, '--fleet', folder];
    await using started = await startProgram('firmware-sim/main.js', ['run', '--json', ...target, ...args], {});
    const { code } = await started.running.exited;
    return {
      exitCode: code,
      summary: summarySchema.parse(JSON.parse(started.running.result)),
      admitted: await countStreamEntries(redis, SHARD_COUNT),
      lines: started.running.lastLines(Infinity),
    };
  } finally {
    redis.disconnect();
    await rm(folder, { recursive: true, force: true });
  }
}

function isFleetOption(args: readonly string[], index: number): boolean {
  const ofFleet = ['--devices', '--attack'];
  return ofFleet.includes(args[index] ?? '') || ofFleet.includes(args[index - 1] ?? '');
}
