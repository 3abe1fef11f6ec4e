import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseZoneRecord, type DeviceRecord } from '../../../contracts/redis/registry.ts';
import { residentSettingsSchema, type ResidentSettings } from '../../../contracts/residents/settings.ts';
import { readGatewayReports } from '../../../control/fleet/gateways/gateway-reports.ts';
import { muteWindowSchema, type MuteWindow } from '../../../core/detection/rules/active-hours.ts';
import { NO_MAINTENANCE } from '../../../core/detection/rules/maintenance.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import { ZoneOutline } from '../../../core/geo/zone-outline.ts';
import { GATEWAY_OFFLINE_AFTER_MS } from '../../../core/health/gateways.ts';
import type { NamedPlace } from '../../../core/places/place.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { readOfficialListings, type OfficialListings } from '../../../platform/redis/official-listings.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ProjectedRuleReader } from '../../../platform/redis/projected-rules.ts';
import { readMaintenance } from '../../../platform/redis/read-maintenance.ts';
import { readDevices, readNamedPlaces } from '../../../platform/redis/read-projection.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import type { OfflineGateway } from '../messages/notification-details.ts';

const mutesSchema = z.looseObject({ mutes: z.array(ignoringUnknownFields(muteWindowSchema)).min(1) });

export interface CachedRule {
  readonly json: string;
  /** The stored rule, not validated: another release may have written fields that this one rejects. */
  readonly definition: unknown;
  /** The parsed rule; undefined if this release cannot parse it. */
  readonly rule: Rule | undefined;
}

/** Receives all rules whenever the registry has changed, and undefined when they cannot be read. */
type RulesListener = (rules: Iterable<CachedRule> | undefined) => void;

export interface ZoneShape {
  readonly name: string;
  readonly outline: ZoneOutline;
}

/**
 * Rules, named places, zones and devices from the registry in Redis. Reads never reject: in a cluster the registry's
 * node may be down, and a less detailed notification is better than none.
 */
export class NotifierRegistryCache {
  rules: ReadonlyMap<string, CachedRule> = new Map();
  /** Mutes by rule id. The map is replaced only when a mute changes. */
  mutes: ReadonlyMap<string, readonly MuteWindow[]> = new Map();
  /** Replaced only when a maintenance period changes, so readers can detect a change by identity. */
  maintenance = NO_MAINTENANCE;
  /** The list is replaced only when a place changes. */
  places: readonly NamedPlace[] = [];
  /** The installation's language and time zone, and what it tells residents. */
  settings: ResidentSettings = residentSettingsSchema.parse({});
  listings: OfficialListings = new Map();
  readonly #redis: Redis;
  readonly #projected: ProjectedRuleReader;
  readonly #log: Logger;
  readonly #onRules: RulesListener | undefined;
  #isFailing = false;
  readonly #zoneNames = new Map<string, string | undefined>();
  readonly #zoneShapes = new Map<string, ZoneShape>();
  #version: string | null = null;

  constructor(redis: Redis, log: Logger, onRules?: RulesListener) {
    this.#redis = redis;
    this.#projected = new ProjectedRuleReader(redis);
    this.#log = log;
    this.#onRules = onRules;
  }

  async refresh(): Promise<void> {
    const readingRules = this.#readRules();
    readingRules.catch(() => this.#onRules?.(undefined));
    await this.#orElse(Promise.all([readingRules, this.#readSettings(), this.#readListings()]), undefined);
  }

  async #readSettings(): Promise<void> {
    this.settings = await readResidentSettings(this.#redis);
  }

  async #readListings(): Promise<void> {
    this.listings = await readOfficialListings(this.#redis);
  }

  async #readRules(): Promise<void> {
    const [announced, completed] = await this.#redis.mget(redisKeys.registryVersion, redisKeys.registryNamedVersion);
    const version = `${announced}/${completed}`;
    if (announced === null || version === this.#version) return;
    const [[...projected], places, maintenance] = await Promise.all([
      this.#projected.read(),
      this.#orElse(readNamedPlaces(this.#redis), this.places),
      this.#orElse(readMaintenance(this.#redis), this.maintenance),
    ]);
    if (JSON.stringify([...maintenance]) !== JSON.stringify([...this.maintenance])) this.maintenance = maintenance;
    if (JSON.stringify(places) !== JSON.stringify(this.places)) this.places = places;
    this.rules = new Map(projected.map(([id, json]) => [id, this.#parse(id, json)]));
    const mutes = [...this.rules].flatMap(([id, { definition }]) => {
      const muted = mutesSchema.safeParse(definition);
      return muted.success ? [[id, muted.data.mutes] as const] : [];
    });
    if (JSON.stringify(mutes) !== JSON.stringify([...this.mutes])) this.mutes = new Map(mutes);
    this.#zoneNames.clear();
    this.#zoneShapes.clear();
    this.#version = version;
    this.#onRules?.(this.rules.values());
  }

  async readDevices(ids: readonly string[]): Promise<ReadonlyMap<string, DeviceRecord>> {
    return ids.length === 0 ? new Map() : await this.#orElse(readDevices(this.#redis, ids), new Map());
  }

  /** The gateways that are offline or have lost their broker, by id. */
  async readOfflineGateways(): Promise<ReadonlyMap<string, OfflineGateway>> {
    const reports = await this.#orElse(readGatewayReports(this.#redis), undefined);
    const offline = new Map<string, OfflineGateway>();
    for (const [id, { at_ms: lastSeenMs, status }] of reports ?? []) {
      const isRunning = Date.now() - lastSeenMs <= GATEWAY_OFFLINE_AFTER_MS;
      const isBrokerDown = isRunning && status.inputs.some(({ kind, connected }) => kind === 'mqtt' && !connected);
      if (!isRunning || isBrokerDown) offline.set(id, { id, lastSeenMs, isBrokerDown });
    }
    return offline;
  }

  /** Zone names by id; undefined for unknown zones. Cached, because a zone's record includes its whole geometry. */
  async readZoneNames(ids: readonly string[]): Promise<ReadonlyMap<string, string | undefined>> {
    const unknown = [...new Set(ids)].filter((id) => !this.#zoneNames.has(id));
    const records = unknown.length === 0 ? [] : await this.#orElse(this.#redis.hmget(redisKeys.zones, ...unknown), []);
    for (const [index, json] of records.entries())
      this.#zoneNames.set(unknown[index] ?? '', parseZoneRecord(json)?.name);
    return new Map(ids.map((id) => [id, this.#zoneNames.get(id)]));
  }

  /** Zone shapes by id, omitting sites, which have none, and unknown and unreadable zones. */
  async readZoneShapes(ids: readonly string[]): Promise<ReadonlyMap<string, ZoneShape>> {
    const shapes = new Map([...new Set(ids)].map((id) => [id, this.#zoneShapes.get(id)]));
    const load = async (id: string): Promise<void> => {
      const zone = parseZoneRecord(await this.#redis.hget(redisKeys.zones, id));
      if (zone === undefined) return;
      // Not validated again: PostGIS wrote it, and a large shape would delay the warning.
      const shape = { name: zone.name, outline: new ZoneOutline(zone.area as ZoneArea) };
      shapes.set(id, shape);
      this.#zoneShapes.set(id, shape);
    };
    await Promise.all([...shapes].flatMap(([id, shape]) => (shape ? [] : [this.#orElse(load(id), undefined)])));
    return new Map(
      [...shapes].flatMap(([id, shape]) => (shape?.outline.isEmpty === false ? [[id, shape] as const] : [])),
    );
  }

  /** A zone's shape if it is cached. Otherwise starts loading it for the next call. */
  peekZoneShape(id: string): ZoneShape | undefined {
    const shape = this.#zoneShapes.get(id);
    if (shape === undefined) void this.readZoneShapes([id]);
    return shape?.outline.isEmpty === false ? shape : undefined;
  }

  async #orElse<T>(reading: Promise<T>, fallback: T): Promise<T> {
    try {
      const value = await reading;
      this.#isFailing = false;
      return value;
    } catch (error) {
      if (!this.#isFailing) this.#log.warn({ err: error }, 'the registry cannot be read from Redis');
      this.#isFailing = true;
      return fallback;
    }
  }

  #parse(id: string, json: string): CachedRule {
    const known = this.rules.get(id);
    if (known?.json === json) return known;
    const definition: unknown = JSON.parse(json);
    return { json, definition, rule: ignoringUnknownFields(ruleSchema).safeParse(definition).data };
  }
}
