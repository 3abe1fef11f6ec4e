import { setImmediate as nextTurn } from 'node:timers/promises';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseApiKeyRecord,
  parseDeviceRecord,
  type ApiKeyRecord,
  parseRuleRecord,
  parseZoneRecord,
} from '../../../contracts/redis/registry.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { FleetDevice } from '../../../core/health/finding.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ProjectedRuleReader } from '../../../platform/redis/projected-rules.ts';
import { collectInTurns } from './in-turns.ts';

const SCAN_COUNT = 1000;
const PARSE_BATCH_SIZE = 250;

interface Parsed<T> {
  readonly json: string;
  /** Undefined if this release cannot parse it. */
  readonly value: T | undefined;
}

/** Scans in pages, so that a large fleet does not stall Redis. */
async function scanHash(redis: Redis, key: string): Promise<ReadonlyMap<string, string>> {
  const fields = new Map<string, string>();
  let cursor = '0';
  do {
    const [next, flat] = await redis.hscan(key, cursor, 'COUNT', SCAN_COUNT);
    for (let index = 0; index + 1 < flat.length; index += 2) fields.set(flat[index] ?? '', flat[index + 1] ?? '');
    cursor = next;
  } while (cursor !== '0');
  return fields;
}

/** Parses the records of one Redis hash, reusing the results for unchanged records. */
class RecordCache<T> {
  readonly #parse: (json: string) => T;
  #known: ReadonlyMap<string, Parsed<T>> = new Map();

  constructor(parse: (json: string) => T) {
    this.#parse = parse;
  }

  /** Returns the records sorted by id. Yields periodically, because alerts share this event loop. */
  async parse(fields: ReadonlyMap<string, string>): Promise<readonly (readonly [string, Parsed<T>])[]> {
    const records = new Map<string, Parsed<T>>();
    for (const [id, json] of fields) {
      const known = this.#known.get(id);
      records.set(id, known?.json === json ? known : { json, value: this.#tryParse(json) });
      if (records.size % PARSE_BATCH_SIZE === 0) await nextTurn();
    }
    this.#known = records;
    return [...records].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  #tryParse(json: string): T | undefined {
    try {
      return this.#parse(json);
    } catch {
      return undefined;
    }
  }
}

/** Returns null for retired devices and the probe device, which rules do not cover. */
function parseDevice(json: string): (FleetDevice & { readonly disabled: boolean }) | null {
  const { keys, retired, ...device } = parseDeviceRecord(json);
  if (retired === true || device.id === PROBE_DEVICE_ID) return null;
  return { ...device, keys: [...keys.values()] };
}

/**
 * Reads the registry projection in Redis, which workers evaluate and which stays available while PostgreSQL is down.
 */
export class RegistryReader {
  readonly #redis: Redis;
  readonly #projected: ProjectedRuleReader;
  readonly #devices = new RecordCache(parseDevice);
  readonly #apiKeys = new RecordCache(parseApiKeyRecord);
  readonly #rules = new RecordCache<Rule>(parseRuleRecord);
  readonly #zones = new RecordCache(parseZoneRecord);
  #last: { readonly version: string; readonly model: RuleCoverageAnalyser } | undefined;

  constructor(redis: Redis) {
    this.#redis = redis;
    this.#projected = new ProjectedRuleReader(redis);
  }

  /** Returns the same object until the registry changes. */
  async read(): Promise<RuleCoverageAnalyser> {
    const redis = this.#redis;
    const version = (await redis.mget(redisKeys.registryVersion, redisKeys.registryNamedVersion)).join();
    if (this.#last?.version === version) return this.#last.model;
    const [devices, apiKeys, rules, zones] = await Promise.all([
      scanHash(redis, redisKeys.devices).then((fields) => this.#devices.parse(fields)),
      scanHash(redis, redisKeys.apiKeys).then((fields) => this.#apiKeys.parse(fields)),
      this.#projected.read().then((fields) => this.#rules.parse(fields)),
      scanHash(redis, redisKeys.zones).then((fields) => this.#zones.parse(fields)),
    ]);
    const keysOf = new Map<string, readonly ApiKeyRecord[]>();
    for (const [, { value }] of apiKeys)
      if (value) keysOf.set(value.device, [...(keysOf.get(value.device) ?? []), value]);
    const fleet = devices.flatMap(([id, { value }]) => (value ? { ...value, apiKeys: keysOf.get(id) } : []));
    const model = new RuleCoverageAnalyser({
      devices: fleet.filter(({ disabled }) => !disabled),
      disabledDevices: fleet.filter(({ disabled }) => disabled),
      rules: rules.flatMap(([, { value }]) => value ?? []),
      unreadableRules: rules.flatMap(([id, { json, value }]) =>
        value === undefined && !/"enabled": ?false/.test(json) ? [id] : [],
      ),
      zones: new Map(zones.flatMap(([id, { value }]) => (value === undefined ? [] : [[id, value] as const]))),
    });
    await collectInTurns(model.preparation);
    this.#last = { version, model };
    return model;
  }
}
