import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { DeviceRecordJson } from '../../contracts/redis/registry.ts';
import type { ZoneArea } from '../../core/geo/zone-area.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { SOUTH, QUORUM_RULES } from '../../testbed/alerts/quorums.ts';
/** A zone without sensors, whose nearest point is 257 km from the epicentre. */
export const PUEBLA_ZONE: ZoneArea = {
  type: 'MultiPolygon',
  coordinates: [
    [
      [
        [-98.3, 19],
        [-98.1, 19],
        [-98.1, 19.1],
        [-98.3, 19.1],
        [-98.3, 19],
      ],
    ],
  ],
};

/** Writes the quorum rules, and one device in each of the zones `south` and `north`, to the projection. */
export async function projectQuorums(redis: Redis): Promise<void> {
  for (const rule of QUORUM_RULES) await redis.hset(redisKeys.rules, rule.id, JSON.stringify(rule));
  for (const zone of ['south', 'north']) {
    const device: DeviceRecordJson = {
      id: `${zone}-family`,
      class: 'fixed',
      disabled: false,
      site: null,
      owner: null,
      keys: {},
      metrics: {},
      position: { ...SOUTH, alt_m: null },
      zones: [zone],
    };
    await redis.hset(redisKeys.devices, device.id, JSON.stringify(device));
  }
}

/** Matches any device id, metric, reading or exact position of `quorumOf`. */
export const DEVICE_DATA = /(south|north)(-family|_x)|4\.567891|1\.234567|16\.71234|98\.45432|16\.68456|98\.40456/;
