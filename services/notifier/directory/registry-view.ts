import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis-keys.ts';
import { parseZoneRecord, type DeviceRecord } from '../../../contracts/registry.ts';
import { muteSchema, type Mute } from '../../../core/detection/in-force.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rule.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readDevices } from '../../../platform/redis/read-projection.ts';

const mutesSchema = z.looseObject({ mutes: z.array(muteSchema).min(1) });

export interface ProjectedRule {
  readonly json: string;
  /** Possibly written by another release. */
  readonly definition: unknown;
  /** Undefined if this release cannot parse it. */
  readonly rule: Rule | undefined;
}

/** Rules, zone names and devices, from the worker's projection of the registry. */
export class RegistryView {
  rules: ReadonlyMap<string, ProjectedRule> = new Map();
  /** By rule id. Replaced only when a mute changes. */
  mutes: ReadonlyMap<string, readonly Mute[]> = new Map();
  readonly #redis: Redis;
  readonly #zoneNames = new Map<string, string | undefined>();
  #version: string | null = null;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async refresh(): Promise<void> {
    const version = await this.#redis.get(redisKeys.registryVersion);
    if (version === null || version === this.#version) return;
    const projected = Object.entries(await this.#redis.hgetall(redisKeys.rules));
    this.rules = new Map(projected.map(([id, json]) => [id, this.#parse(id, json)]));
    const mutes = [...this.rules].flatMap(([id, { definition }]) => {
      const muted = mutesSchema.safeParse(definition);
      return muted.success ? [[id, muted.data.mutes] as const] : [];
    });
    if (JSON.stringify(mutes) !== JSON.stringify([...this.mutes])) this.mutes = new Map(mutes);
    this.#zoneNames.clear();
    this.#version = version;
  }

  async readDevices(ids: readonly string[]): Promise<ReadonlyMap<string, DeviceRecord>> {
    return await readDevices(this.#redis, ids);
  }

  /** Undefined for a zone that does not exist. Cached, because a zone's record holds its whole area. */
  async readZoneNames(ids: readonly string[]): Promise<ReadonlyMap<string, string | undefined>> {
    const unknown = [...new Set(ids)].filter((id) => !this.#zoneNames.has(id));
    const records = unknown.length === 0 ? [] : await this.#redis.hmget(redisKeys.zones, ...unknown);
    for (const [index, id] of unknown.entries()) this.#zoneNames.set(id, parseZoneRecord(records[index] ?? null)?.name);
    return new Map(ids.map((id) => [id, this.#zoneNames.get(id)]));
  }

  #parse(id: string, json: string): ProjectedRule {
    const known = this.rules.get(id);
    if (known?.json === json) return known;
    const definition: unknown = JSON.parse(json);
    return { json, definition, rule: ruleSchema.safeParse(definition).data };
  }
}
