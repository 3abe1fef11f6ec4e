import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { followDevices } from '../../control/notifications/routes/follow-devices.ts';
import type { Stores } from '../../control/stores.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import type { Logger } from '../../platform/log/logger.ts';

const INTERVAL_MS = 2000;

/** Updates the accounts that follow their routes after each change of the registry, which has the devices and rules. */
export function createRouteAccountsLoop({ database, redis }: Stores, log: Logger): RunLoop {
  let followedVersion: string | null = null;
  const pass = async (): Promise<void> => {
    const version = await redis.get(redisKeys.registryVersion);
    if (version !== followedVersion) await followDevices(database);
    followedVersion = version;
  };
  return new RunLoop({ name: 'follow routes', log, pauseMs: INTERVAL_MS, idle: UNTIL_COMMIT, pass });
}
