import { z } from 'zod';
import type { DevicePresence } from '../../core/detection/quorum/presence.ts';

/** JSON value in a shard's presence hash, keyed by `<rule>|<device>`. */
const presenceSchema = z
  .tuple([z.string().nullable(), z.string().nullable(), z.number(), z.number(), z.int(), z.int(), z.int().nullable()])
  .rest(z.unknown());

export function presenceHashField(rule: string, device: string): string {
  return `${rule}|${device}`;
}

export function serialisePresence({ site, owner, position, untilUs, atUs, periodUs }: DevicePresence): string {
  const columns: z.infer<typeof presenceSchema> = [
    site,
    owner,
    position.lat,
    position.lon,
    untilUs,
    atUs,
    periodUs ?? null,
  ];
  return JSON.stringify(columns);
}

interface PresenceHash {
  /** Keyed by hash field. */
  readonly heard: Map<string, DevicePresence>;
  /** Hash fields with corrupt values. */
  readonly unreadable: readonly string[];
}

interface CachedRecord {
  readonly json: string;
  readonly heard: DevicePresence;
}

/** Parses one shard's presence hash repeatedly. An unchanged record keeps its object identity between reads. */
export class PresenceHashParser {
  #cache: ReadonlyMap<string, CachedRecord> = new Map();

  read(hash: Readonly<Record<string, string>>): PresenceHash {
    const known = new Map<string, CachedRecord>();
    const heard = new Map<string, DevicePresence>();
    const unreadable: string[] = [];
    for (const field of Object.keys(hash)) {
      const json = hash[field] ?? '';
      try {
        const before = this.#cache.get(field);
        const record = before?.json === json ? before : { json, heard: parsePresence(field, json) };
        known.set(field, record);
        heard.set(field, record.heard);
      } catch {
        unreadable.push(field);
      }
    }
    this.#cache = known;
    return { heard, unreadable };
  }
}

export function ruleOfPresenceField(field: string): string {
  return field.slice(0, field.indexOf('|'));
}

function parsePresence(field: string, json: string): DevicePresence {
  const [site, owner, lat, lon, untilUs, atUs, periodUs] = presenceSchema.parse(JSON.parse(json));
  const device = field.slice(field.indexOf('|') + 1);
  return { device, site, owner, position: { lat, lon }, untilUs, atUs, ...(periodUs !== null && { periodUs }) };
}
