import { SYNC_DEMO_COMMAND } from '../../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Stores } from '../../../control/stores.ts';
import { setDemoStationsRetired, wantsDemoEarthquakes } from '../../../control/system/demo/demo-stations.ts';
import { readDemoSimulatorStatus } from '../../../control/system/demo/demo.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { removeDemoEarthquakes } from './delete-alerts.ts';

/**
 * Takes the demo's stations out of service, or back, to fit what the installation monitors. Each call takes one step, so
 * that the simulator never sends for a retired station. Returns whether more steps follow.
 */
export async function followMonitors(stores: Stores, now: Date, signal: AbortSignal): Promise<boolean> {
  const { database, redis } = stores;
  const isPaused = (await redis.exists(redisKeys.demoStationsPaused)) === 1;
  if (await wantsDemoEarthquakes(database)) {
    if (isPaused && !(await setDemoStationsRetired(stores, false))) await setPaused(stores, false);
    return isPaused;
  }
  if (!isPaused) {
    await setPaused(stores, true);
    return true;
  }
  if ((await readDemoSimulatorStatus(stores))?.stations_paused === false) return true;
  const hasRetired = await setDemoStationsRetired(stores, true);
  return (await removeDemoEarthquakes(stores, now, signal)) || hasRetired;
}

/** The simulator reaches only Redis. */
async function setPaused({ redis }: Stores, isPaused: boolean): Promise<void> {
  if (isPaused) await redis.set(redisKeys.demoStationsPaused, 1);
  else await redis.del(redisKeys.demoStationsPaused);
  await redis.publish(databaseScopedChannel(redis, redisChannels.demo), SYNC_DEMO_COMMAND);
}
