import { serialiseLastSeen } from '../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { saveSite } from '../../control/fleet/zones/save-site.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { WORKER_STREAMS } from '../../core/health/finding.ts';
import { HOUR_MS } from '../../core/time/units.ts';
import { AlertLog } from '../../platform/redis/alert-log/alert-log.ts';
import { transitionRequest } from '../../testbed/alerts/alert-requests.ts';
import { numberReading } from '../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { packOf } from './admitted-packs.ts';
import { FENCE } from './held.ts';
import type { Notifying } from './notifying.ts';
import { createReadingsStore } from './persisting.ts';

/** Longer than any test, so that no device falls silent by itself. */
const REPORT_INTERVAL_S = 600;
const SHARD = 0;

export interface WatchedDevice {
  readonly id: string;
  readonly site: string;
  /** Of its absence rule. An outage waits at most this long for it, once the others are back. */
  readonly absentS?: number;
}

/**
 * Thermometers with an absence rule each, as a worker records them in Redis. A real worker needs seconds of real silence,
 * whereas here the last contact is moved back.
 */
export class WatchedFleet {
  readonly #platform: Notifying;
  readonly #devices: readonly WatchedDevice[];
  readonly #alerts: AlertLog;
  #causes = 0;

  private constructor(platform: Notifying, devices: readonly WatchedDevice[]) {
    this.#platform = platform;
    this.#devices = devices;
    this.#alerts = new AlertLog(platform.stores.redis);
  }

  /** Each site also has a limit. All devices have just reported. */
  static async register(platform: Notifying, devices: readonly WatchedDevice[]): Promise<WatchedFleet> {
    const { database, redis } = platform.stores;
    const sites = [...new Set(devices.map(({ site }) => site))];
    for (const id of sites) valueOf(await saveSite(platform.stores, ADMIN, { id, name: id }));
    const registry = new Registry(database);
    await registry.registerDevices(devices.map(({ id, site }) => deviceRegistration(id, { site })));
    const readings = [numberReading('temperature', Date.now() * 1000, 4, 'Cel')];
    await createReadingsStore(database).store(devices.map(({ id }) => packOf({ device: id, readings })));
    const common = { version: 1, severity: 'Severe', status: 'Actual', headline: 'Trouble' };
    const metrics = ['temperature'];
    const warm = { ...common, kind: 'threshold', unit: 'Cel', when: 'above', limit: 8, clear_limit: 7 };
    await registry.applyRules([
      ...devices.map(({ id, absentS = 3 * REPORT_INTERVAL_S }) =>
        ruleSchema.parse({
          ...common,
          id: `silent-${id}`,
          kind: 'absence',
          scope: { metrics, devices: [id] },
          absent_s: absentS,
        }),
      ),
      ...sites.map((id) => ruleSchema.parse({ ...warm, id, scope: { metrics, zones: [id] } })),
    ]);
    await platform.projectRegistry();
    await redis.set(redisKeys.shardCount, 1);
    for (const tag of [SHARD, ...WORKER_STREAMS])
      await redis.hset(redisKeys.lease(tag), { owner: 'worker', until: Date.now() + HOUR_MS });
    const fleet = new WatchedFleet(platform, devices);
    await fleet.#hear(
      devices.map(({ id }) => id),
      Date.now(),
    );
    return fleet;
  }

  /** Raises their alerts for a silence that began an hour ago. Returns that time. */
  async silence(ids: readonly string[]): Promise<number> {
    const seenMs = Date.now() - HOUR_MS;
    await this.#append('raised', ids);
    await this.#hear(ids, seenMs);
    return seenMs;
  }

  async resume(ids: readonly string[]): Promise<void> {
    await this.#hear(ids, Date.now());
    await this.#append('cleared', ids);
  }

  async #hear(ids: readonly string[], atMs: number): Promise<void> {
    const atUs = atMs * 1000;
    const contact = serialiseLastSeen({
      atUs,
      newestUs: atUs,
      periodUs: REPORT_INTERVAL_S * 1e6,
      packs: 99,
      readings: 99,
    });
    await this.#platform.stores.redis.hset(
      redisKeys.contacts(SHARD),
      Object.fromEntries(ids.map((id) => [id, contact])),
    );
  }

  async #append(kind: 'raised' | 'cleared', ids: readonly string[]): Promise<void> {
    for (const { id, site } of this.#devices.filter((each) => ids.includes(each.id))) {
      const nowMs = Date.now();
      const { cause, transition } = transitionRequest(kind, (this.#causes += 1), {
        rule: `silent-${id}`,
        rule_kind: 'absence',
        subject: id,
        status: 'Actual',
        headline: 'Trouble',
        at_us: nowMs * 1000,
        zones: [site],
        evidence: { rule_version: 1, measure: HOUR_MS / 1000, readings: [] },
      });
      await this.#alerts.append({ cause: { ...cause, entryMs: nowMs }, transition }, FENCE);
    }
  }
}
