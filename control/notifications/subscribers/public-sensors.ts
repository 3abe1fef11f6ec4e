import { PresenceHashParser, presenceHashField } from '../../../contracts/redis/presence.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import type { DevicePresence } from '../../../core/detection/quorum/presence.ts';
import type { DeviceStates } from '../../../core/health/device-states.ts';
import { memoise } from '../../../core/health/memoise.ts';
import { canVote } from '../../../core/health/quorum-rule.ts';
import { assessSensorAreas, decideLostAtMs, type SensorAreas } from '../../../core/health/sensor-areas.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readStationDelays } from '../../fleet/gateways/gateway-reports.ts';
import type { HealthReport } from '../../system/health/report.ts';
import { TtlCache } from '../../ttl-cache.ts';

const PRESENCE_TTL_MS = 1000;
const DELAYS_TTL_MS = 10_000;

/** The stations of the real earthquake rules, and whether each could vote if it were sending. */
function listNetworks({ rules, snapshot: { model, lastStates, nowMs } }: HealthReport) {
  if (lastStates === undefined) return [];
  const states: DeviceStates = { ...lastStates, connection: () => 'online' };
  return rules.flatMap(({ rule, canFire }) => {
    if (rule.kind !== 'quorum' || rule.status !== 'Actual' || !isEarthquakeRule(rule)) return [];
    const stations = model.networkOf(rule).stations.map((station) => ({
      station,
      intervalS: states.reportIntervalS(station.device),
      mayVote: canFire !== 'no' && canVote(rule, station, states, nowMs),
    }));
    return { rule, stations };
  });
}

/**
 * The public page's sensor areas. Whether a station is sending comes straight from Redis: a health report waits for
 * three missed messages, and for a database that hangs.
 */
export class PublicSensors {
  readonly #redis: Redis;
  readonly #parsers = new Map<number, PresenceHashParser>();
  readonly #networks = new WeakMap<HealthReport, ReturnType<typeof listNetworks>>();
  readonly #presence = new TtlCache<ReadonlyMap<string, DevicePresence>>(PRESENCE_TTL_MS);
  readonly #delays = new TtlCache<ReadonlyMap<string, number>>(DELAYS_TTL_MS);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Undefined if the report knows no station. */
  async read(report: HealthReport): Promise<SensorAreas | undefined> {
    const networks = memoise(this.#networks, report, () => listNetworks(report));
    if (networks.every(({ stations }) => stations.length === 0)) return undefined;
    const [presence, delays] = await Promise.all([
      this.#presence.get('', () => this.#readPresence()),
      // An unreadable inventory must not take the page's warnings down.
      this.#delays.get('', () => readStationDelays(this.#redis).catch(() => new Map<string, number>())),
    ]);
    const watched = networks.map(({ rule, stations }) => ({
      rule,
      stations: stations.map(({ station: { device, site, owner, position, triggers }, intervalS, mayVote }) => {
        const heard = mayVote ? triggers.flatMap(({ id }) => presence.get(presenceHashField(id, device)) ?? []) : [];
        const pace = { intervalS, delayS: delays.get(site ?? '') };
        const lostAtMs = Math.max(0, ...heard.map((each) => decideLostAtMs(each, pace)));
        return { device, site, owner, position, lostAtMs };
      }),
    }));
    return assessSensorAreas(watched, Date.now());
  }

  async #readPresence(): Promise<ReadonlyMap<string, DevicePresence>> {
    const shardCount = Number(await this.#redis.get(redisKeys.shardCount));
    const hashes = await Promise.all(
      Array.from({ length: shardCount }, (_, shard) => this.#redis.hgetall(redisKeys.presence(shard))),
    );
    const parserOf = (shard: number) => memoise(this.#parsers, shard, () => new PresenceHashParser());
    return new Map(hashes.flatMap((hash, shard) => [...parserOf(shard).read(hash).heard]));
  }
}
