import { withRedis } from '../../cli/stores/with-stores.ts';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import { DEMO_SENSOR_IDS } from '../../core/demo/demo-sensors.ts';

/** A demo of release 0.6.0 has the fridge and the tank, but no history. */
const SENSORS_WITHOUT_HISTORY = 2;

/** When the demo's sensors last reported, in Unix milliseconds; 0 if they have no history yet. */
export async function readHistoryStartMs(redisUrl: string): Promise<number> {
  const fleet = await withRedis(redisUrl, (redis) => new PresenceReader(redis).read());
  const seenMs = DEMO_SENSOR_IDS.flatMap((id) => {
    const seen = fleet.find(id);
    return seen === undefined ? [] : [Math.ceil(seen.atUs / 1000)];
  });
  return seenMs.length > SENSORS_WITHOUT_HISTORY ? Math.max(...seenMs) : 0;
}
