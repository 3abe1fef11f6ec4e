import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import {
  pageSettingsSchema,
  type PageSettings,
  type PageSettingsChange,
  type PageSettingsInForce,
} from '../../contracts/residents/settings.ts';
import { failureResult, successResult } from '../../core/result.ts';
import { bumpRegistryVersion } from '../../platform/postgres/registry-version.ts';
import { readPageSettings, writePageSettings } from '../../platform/redis/resident-settings.ts';
import { checkAllZonesAccess, type Actor } from '../actor.ts';
import { changeWithAudit } from '../change-with-audit.ts';
import type { Outcome } from '../outcome.ts';
import type { DatabaseStore, Stores } from '../stores.ts';
import { areSeismicRulesUnedited, wantsDemoEarthquakes } from '../system/demo/demo-stations.ts';

type Queryable = Pick<Pool, 'query'>;

async function loadPageSettings(database: Queryable): Promise<PageSettings> {
  const { rows } = await database.query<{ settings: unknown }>('SELECT settings FROM public_page');
  return pageSettingsSchema.parse(rows[0]?.settings ?? {});
}

/** An edited seismic rule of the demo may watch real devices, so its earthquakes are private. */
async function hasDemoEarthquakes(database: Queryable): Promise<boolean> {
  const { rowCount } = await database.query(`SELECT FROM demo WHERE state = 'installed'`);
  return rowCount === 1 && (await wantsDemoEarthquakes(database)) && (await areSeismicRulesUnedited(database));
}

async function choosePageMode(database: Queryable, isEnabled: boolean): Promise<PageSettingsInForce['mode']> {
  if (isEnabled) return 'on';
  return (await hasDemoEarthquakes(database)) ? 'demo' : 'off';
}

/** Changes the given fields in PostgreSQL. They take effect with the next `publishPageSettings`. */
export async function changePageSettings(
  { database }: DatabaseStore,
  actor: Actor,
  change: PageSettingsChange,
): Promise<Outcome<PageSettings>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query('LOCK TABLE public_page IN EXCLUSIVE MODE');
    const before = await loadPageSettings(client);
    const given = Object.entries(change).filter(([, value]) => value !== undefined);
    const after = pageSettingsSchema.parse({ ...before, ...Object.fromEntries(given) });
    if (isDeepStrictEqual(before, after)) return successResult({ result: after, audit: [] });
    // Merging preserves the fields of later releases.
    await client.query(
      `INSERT INTO public_page (settings) VALUES ($1)
       ON CONFLICT (singleton) DO UPDATE SET settings = public_page.settings || excluded.settings`,
      [JSON.stringify(after)],
    );
    // Messages take display units from the projection.
    if (after.temperature_unit !== before.temperature_unit)
      await client.query(
        `UPDATE devices SET registry_version = $1 WHERE id IN (SELECT device_id FROM metrics WHERE unit = 'Cel')`,
        [await bumpRegistryVersion(client)],
      );
    return successResult({ result: after, audit: [{ action: 'page.change', subject: 'page:public', before, after }] });
  });
}

/**
 * Copies the settings to Redis, with the mode that follows from them.
 * @param isForced whether an API runs with `TELLTALE_API_PUBLIC_PAGE=true`; by default, what the APIs last said
 */
export async function publishPageSettings(
  { database, redis }: Stores,
  isForced?: boolean,
): Promise<PageSettingsInForce> {
  // Redis is read first, so that a pass that overlaps a change finds no difference and cannot undo it.
  const published = await readPageSettings(redis);
  const stored = await loadPageSettings(database);
  const forced = isForced ?? published?.forced ?? false;
  const mode = await choosePageMode(database, stored.enabled || forced);
  const settings = { ...stored, forced, mode } as const;
  if (!isDeepStrictEqual(settings, published)) await writePageSettings(redis, settings);
  return settings;
}
