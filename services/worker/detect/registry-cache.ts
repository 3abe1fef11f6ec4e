import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseDeviceRecord,
  parseRuleRecord,
  parseZoneRecord,
  type DeviceRecord,
} from '../../../contracts/redis/registry.ts';
import { changedDevicesOf } from '../../../contracts/redis/registry-change.ts';
import { parseZoneAreas, RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import { isOfflineSwitch } from '../../../core/detection/rules/rule-metrics.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { RedisCallBatcher } from '../../../platform/redis/call-batcher.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { RegistryRecordCache } from '../../../platform/redis/registry-record-cache.ts';
import { readReportIntervalsUs } from '../../../platform/redis/read-expected-reporting.ts';
import { readMaintenance } from '../../../platform/redis/read-maintenance.ts';
import { ProjectedRuleReader } from '../../../platform/redis/projected-rules.ts';

const MAX_DEVICES = 100_000;
/** Maximum device records per HMGET. Larger batches block Redis. */
const MAX_BATCH = 64;

interface ParsedRules {
  readonly records: ReadonlyMap<string, string>;
  readonly byId: ReadonlyMap<string, Rule>;
}

/** One in a sequence of changes to device records. */
export interface DeviceChange {
  readonly sequence: number;
  /** Undefined if any device may have changed. */
  readonly devices: readonly string[] | undefined;
}

/** Cached view of devices and rules for detection. It reads the projection in Redis, never the database. */
export class DetectionRegistryCache {
  /** Called whenever the registry may have changed. */
  onClear: (() => void) | undefined;
  readonly #redis: Redis;
  readonly #log: Logger;
  readonly #devices: RegistryRecordCache<DeviceRecord>;
  #rules: RuleIndex | undefined;
  readonly #projected: ProjectedRuleReader;
  #parsed: ParsedRules = { records: new Map(), byId: new Map() };
  /** The last index, with what it was made of. */
  #newest: { readonly parsed: ParsedRules; readonly text: string; readonly rules: RuleIndex } | undefined;
  /** Incremented on every registry change. A load that started before a change is not cached. */
  #changes = 0;
  #deviceChange: DeviceChange = { sequence: 0, devices: undefined };
  /** The registry version of `#deviceChange`, and whether the devices were cleared since. */
  #version: string | null = null;
  #areDevicesCleared = true;

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
    this.#projected = new ProjectedRuleReader(redis);
    const records = new RedisCallBatcher<string, string | null>({
      redis,
      maxBatch: MAX_BATCH,
      run: (ids) => this.#readRecords(ids),
    });
    const read = async (id: string): Promise<DeviceRecord | undefined> => {
      const json = await records.run(0, id);
      return json === null ? undefined : parseDeviceRecord(json);
    };
    this.#devices = new RegistryRecordCache({ read, maxKnown: MAX_DEVICES });
  }

  /** A counter that changes whenever the registry may have changed. */
  get changes(): number {
    return this.#changes;
  }

  /** The latest change, as of the last time that `rules` loaded them. */
  get deviceChange(): DeviceChange {
    return this.#deviceChange;
  }

  device(id: string): DeviceRecord | undefined | Promise<DeviceRecord | undefined> {
    return this.#devices.find(id);
  }

  /**
   * Starts loading a device. Concurrent prefetches share one Redis call. A failure surfaces in the later `device` call.
   */
  prefetch(id: string): 'cached' | 'loading' {
    const found = this.#devices.find(id);
    if (!(found instanceof Promise)) return 'cached';
    found.catch(() => undefined);
    return 'loading';
  }

  /** Returns synchronously when the rules are cached. */
  rules(): RuleIndex | Promise<RuleIndex> {
    return this.#rules ?? this.#readRules();
  }

  async #readRules(): Promise<RuleIndex> {
    const changes = this.#changes;
    const [records, maintenance, [version = null, change = null]] = await Promise.all([
      this.#projected.read(),
      readMaintenance(this.#redis),
      this.#redis.mget(redisKeys.registryVersion, redisKeys.registryChange),
    ]);
    const parsed = this.#parseChanged(records);
    const read = [...parsed.byId.values()];
    const fenced = [...new Set(read.flatMap((rule) => (rule.kind === 'geofence' ? [rule.zone] : [])))];
    const areas = fenced.length === 0 ? [] : await this.#redis.hmget(redisKeys.zones, ...fenced);
    const intervals = read.some(isOfflineSwitch) ? await readReportIntervalsUs(this.#redis) : undefined;
    const text = JSON.stringify([fenced, areas, [...maintenance], [...(intervals ?? [])]]);
    // Reuse the index if the rules are unchanged: devices change far more often, and a new index makes detection scan
    // all states.
    const known = this.#newest?.parsed === parsed && this.#newest.text === text ? this.#newest.rules : undefined;
    const rules = known ?? new RuleIndex(read, readZones(fenced, areas), maintenance, intervals);
    this.#newest = { parsed, text, rules };
    if (changes !== this.#changes) return rules;
    this.#rules = rules;
    if (this.#areDevicesCleared) this.#noteDeviceChange(version, change);
    return rules;
  }

  #noteDeviceChange(version: string | null, change: string | null): void {
    const devices = changedDevicesOf(change, this.#version, version);
    this.#deviceChange = { sequence: this.#deviceChange.sequence + 1, devices };
    this.#version = version;
    this.#areDevicesCleared = false;
  }

  clear(): void {
    this.#devices.clear();
    this.#areDevicesCleared = true;
    this.clearRules();
  }

  clearRules(): void {
    this.#changes += 1;
    this.#rules = undefined;
    this.onClear?.();
  }

  #parseChanged(records: ReadonlyMap<string, string>): ParsedRules {
    const before = this.#parsed;
    if (records === before.records) return before;
    const byId = new Map<string, Rule>();
    for (const [id, json] of records) {
      const rule = before.records.get(id) === json ? before.byId.get(id) : this.#readRule(id, json);
      if (rule !== undefined) byId.set(id, rule);
    }
    this.#parsed = { records, byId };
    return this.#parsed;
  }

  /** A rule that this release cannot parse, as after a rollback, must not stop the others from being evaluated. */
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

  /** If the projection is lost, every device looks deleted. Throw, so that readings wait and alerts stay active. */
  async #requireProjection(): Promise<void> {
    if ((await this.#redis.exists(redisKeys.registryVersion)) === 0) {
      throw new Error('the registry is not projected yet: detection waits for it');
    }
  }
}

function readZones(zones: readonly string[], records: readonly (string | null)[]): ReadonlyMap<string, ZoneArea> {
  return parseZoneAreas(zones.map((zone, index) => [zone, parseZoneRecord(records[index] ?? null)?.area]));
}
