/** The catalogue's magnitudes of recent alerts, for closing messages, which do not wait for PostgreSQL. */
import { z } from 'zod';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { OfficialListing } from '../../core/place-warning/earthquake.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import type { TrackRecordEntry } from '../../core/track-record/entry.ts';
import type { Redis } from './open-redis.ts';

/** By alert id. */
export type OfficialListings = ReadonlyMap<string, OfficialListing>;

const listingsSchema = z.array(z.tuple([z.string(), z.object({ magnitude: z.number(), region: z.string() })]));
/** No closing message is sent later. */
const RETENTION_MS = 2 * 3_600_000;

export async function readOfficialListings(redis: Redis): Promise<OfficialListings> {
  return new Map(parseJsonWithSchema(listingsSchema, (await redis.get(redisKeys.officialListings)) ?? '[]'));
}

export async function writeOfficialListings(redis: Redis, entries: readonly TrackRecordEntry[]): Promise<void> {
  const listings = entries
    .filter(({ at }) => Date.now() - Date.parse(at) < RETENTION_MS)
    .flatMap(({ alert, official }) => (alert && official ? { ...official, id: alert.id } : []))
    // An alert that grew with a second earthquake gets the stronger one, as on the public page.
    .sort((a, b) => a.magnitude - b.magnitude)
    .map(({ id, magnitude, region }) => [id, { magnitude, region }]);
  if (listings.length === 0) await redis.del(redisKeys.officialListings);
  else await redis.set(redisKeys.officialListings, JSON.stringify(listings), 'PX', RETENTION_MS);
}
