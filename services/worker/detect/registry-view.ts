import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseDeviceRecord,
  parseRuleRecord,
  parseZoneRecord,
  type DeviceRecord,
} from '../../../contracts/redis/registry.ts';
import { parseZoneAreas, RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { CallBatcher } from '../../../platform/redis/call-batcher.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ProjectionCache } from '../../../platform/redis/projection-cache.ts';
import { readRuleRecords } from '../../../platform/redis/read-projection.ts';

const MAX_DEVICES = 100_000;
/** Records in one question. Larger ones hold Redis up. */
const MAX_BATCH = 64;

/** Devices and rules as detection sees them: from the projection in Redis, never from the database. */
export class RegistryView {
  readonly #redis: Redis;
  readonly #log: Logger;
  readonly #devices: ProjectionCache<DeviceRecord>;
  #rules: RuleIndex | undefined;
  /** What was read last. */
  #newest: { readonly text: string; readonly rules: RuleIndex } | undefined;
  /** Grows with each change: what was read before one is of yesterday. */
  #changes = 0;

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
    const records = new CallBatcher<string, string | null>({
      redis,
      maxBatch: MAX_BATCH,
      run: (ids) => this.#readRecords(ids),
    });
    const read = async (id: string): Promise<DeviceRecord | undefined> => {
      const json = await records.run(0, id);
      return json === null ? undefined : parseDeviceRecord(json);
    };
    this.#devices = new ProjectionCache({ read, maxKnown: MAX_DEVICES });
  }

  /** Another number when something may have changed since. */
  get changes(): number {
    return this.#changes;
  }

  device(id: string): DeviceRecord | undefined | Promise<DeviceRecord | undefined> {
    return this.#devices.find(id);
  }

  /** It is needed soon: devices that are asked for together cost one question to Redis. Whoever needs it then meets a failure. */
  expect(id: string): 'known' | 'asked' {
    const found = this.#devices.find(id);
    if (!(found instanceof Promise)) return 'known';
    found.catch(() => undefined);
    return 'asked';
  }

  /** Answers at once when they are known. */
  rules(): RuleIndex | Promise<RuleIndex> {
    return this.#rules ?? this.#readRules();
  }

  async #readRules(): Promise<RuleIndex> {
    const changes = this.#changes;
    const records = [...(await readRuleRecords(this.#redis))];
    const read = records.flatMap(([id, json]) => this.#readRule(id, json) ?? []);
    const fenced = [...new Set(read.flatMap((rule) => (rule.kind === 'geofence' ? [rule.zone] : [])))];
    const areas = fenced.length === 0 ? [] : await this.#redis.hmget(redisKeys.zones, ...fenced);
    const text = JSON.stringify([records, fenced, areas]);
    // Devices change more often than rules do, and who follows rules looks at all states.
    const rules = this.#newest?.text === text ? this.#newest.rules : new RuleIndex(read, readZones(fenced, areas));
    this.#newest = { text, rules };
    if (changes === this.#changes) this.#rules = rules;
    return rules;
  }

  clear(): void {
    this.#devices.clear();
    this.clearRules();
  }

  clearRules(): void {
    this.#changes += 1;
    this.#rules = undefined;
  }

  /** One that this version cannot read, as after going back to it, keeps no other from being evaluated. */
  #readRule(id: string, json: string): Rule | undefined {
    try {
      return parseRuleRecord(json);
    } catch (error) {
      this.#log.error({ err: error, rule: id }, 'this rule cannot be read and is not evaluated');
      return undefined;
    }
  }

  async #readRecords(ids: readonly string[]): Promise<readonly (string | null)[]> {
    const read = () => this.#redis.hmget(redisKeys.devices, ...ids);
    const records = await read();
    if (!records.includes(null)) return records;
    await this.#requireProjection();
    return await read();
  }

  /** Where the projection is lost, every device is unknown: its readings have to wait, and its alerts have to stay. */
  async #requireProjection(): Promise<void> {
    if ((await this.#redis.exists(redisKeys.registryVersion)) === 0) {
      throw new Error('the registry is not projected yet: detection waits for it');
    }
  }
}

function readZones(zones: readonly string[], records: readonly (string | null)[]): ReadonlyMap<string, ZoneArea> {
  return parseZoneAreas(zones.map((zone, index) => [zone, parseZoneRecord(records[index] ?? null)?.area]));
}
