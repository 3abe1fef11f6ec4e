import type { Pool } from 'pg';
import type { ImportChange, ImportRowError, ImportWarning } from '../../../contracts/api/device-files.ts';
import type { Position } from '../../../core/geo/position.ts';
import { createPositionCheck } from '../../../core/geo/suspect-positions.ts';
import { createSpellingCheck } from '../../../core/text/case-variants.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { runThrottled, type DatabaseBudget } from '../../alerting/backtest/database-budget.ts';
import { diffFields } from '../../security/audit/audit-entry.ts';
import { checkRegistration, mergeAttributes } from '../devices/register-devices.ts';
import { loadStoredDevices, pickDeviceAttributes, type DeviceAttributes } from '../devices/stored-device.ts';
import type { DeviceImportRow } from './device-table.ts';
import { registrationOf } from './write-imported.ts';
import { describeMereLabel, loadSites } from '../zones/site-labels.ts';
import { loadSiteMoveCheck } from '../zones/site-members.ts';

export interface ImportPreview {
  /** The rows that add or change a device. */
  readonly changes: readonly ImportChange[];
  readonly errors: readonly ImportRowError[];
  readonly warnings: readonly ImportWarning[];
}

const BATCH_SIZE = 1000;

/** Compares the rows with the registry, by the rules that the import itself applies. Writes nothing. */
export async function previewImport(
  database: Pool,
  actor: Actor,
  rows: readonly DeviceImportRow[],
  pace: DatabaseBudget,
): Promise<ImportPreview> {
  const changes: ImportChange[] = [];
  const errors: ImportRowError[] = [];
  const warnings: ImportWarning[] = [];
  const checkPosition = createPositionCheck(
    rows.flatMap(({ device }) => registrationOf(device).position ?? []),
    await sampleRegisteredPositions(database, actor),
  );
  const checkCase = await createCaseCheck(database, actor, rows, pace);
  const checkSiteMove = await loadSiteMoveCheck(database, actor);
  const sites = await loadSites(database, actor.zones);
  const seenSites = new Set<string>();
  for (let from = 0; from < rows.length; from += BATCH_SIZE) {
    const batch = rows.slice(from, from + BATCH_SIZE);
    const ids = batch.map(({ device }) => device.device);
    const known = await runThrottled(pace, () => loadStoredDevices(database, actor, ids));
    const merged = batch.map(({ device }) => ({
      id: device.device,
      ...mergeAttributes(registrationOf(device), known.get(device.device)),
    }));
    const inside = await runThrottled(pace, () => findDevicesInZones(database, actor, merged));
    const newNames = batch.flatMap(({ device }) => (known.has(device.device) ? [] : (device.name ?? [])));
    const namesakes = await runThrottled(pace, () => findNamesakes(database, actor, newNames));
    for (const { line, device } of batch) {
      const registration = registrationOf(device);
      const { id, position } = registration;
      const stored = known.get(id);
      const after = mergeAttributes(registration, stored);
      const isInside = inside === undefined || inside.has(id);
      const refusal =
        checkRegistration(registration, stored, undefined)?.detail ??
        checkSiteMove({ device: id, from: stored?.site, to: after.site })?.detail ??
        (isInside ? undefined : `${id} would be outside the zones of ${actor.name}`);
      if (refusal !== undefined) {
        errors.push({ line, column: null, detail: refusal });
        continue;
      }
      for (const detail of checkCase(registration)) warnings.push({ line, detail: `${id} ${detail}` });
      const diff = stored === undefined ? { before: null, after } : diffFields(pickDeviceAttributes(stored), after);
      if (diff === undefined) continue;
      changes.push({ line, device: id, before: diff.before, after: { ...diff.after } });
      if (after.site !== null && after.site !== stored?.site && !seenSites.has(after.site)) {
        seenSites.add(after.site);
        const label = describeMereLabel(after.site, sites);
        if (label !== undefined) warnings.push({ line, detail: `${id} is in no site: ${label}` });
      }
      const namesake = stored === undefined ? namesakes.get(device.name?.toLowerCase() ?? '') : undefined;
      if (namesake !== undefined && namesake.name !== device.name) {
        const detail = `${id} would be added beside "${namesake.name}" (${namesake.id}): to update that device, give its id or exact name`;
        warnings.push({ line, detail });
      }
      for (const tag of stored?.tags.filter((each) => registration.tags?.includes(each) === false) ?? []) {
        const detail = `${id} loses the tag "${tag}": a rule that selects it only by this tag stops watching it and ends its alert`;
        warnings.push({ line, detail });
      }
      const isMoved = 'lat' in diff.after || 'lon' in diff.after;
      const doubt = position !== null && isMoved ? checkPosition(position) : undefined;
      if (doubt !== undefined) warnings.push({ line, detail: `${id} ${doubt}` });
    }
  }
  return { changes, errors, warnings };
}

/** Finds tags and sites that another device, registered or earlier in the file, has in a different case. */
async function createCaseCheck(
  database: Pool,
  { zones }: Actor,
  rows: readonly DeviceImportRow[],
  pace: DatabaseBudget,
) {
  const registrations = rows.map(({ device }) => registrationOf(device));
  // Values that the file replaces do not count, so that correcting a spelling raises no warning.
  const replaced = (field: 'tags' | 'site') =>
    registrations.filter((each) => each[field] !== undefined).map(({ id }) => id);
  const loadNames = async (field: 'tags' | 'site'): Promise<readonly string[]> => {
    const found = await runThrottled(pace, () =>
      database.query<{ name: string }>(
        `SELECT used.name FROM devices d, unnest(${field === 'tags' ? 'd.tags' : 'ARRAY[d.site]'}) AS used (name)
         WHERE used.name IS NOT NULL AND d.retired_at IS NULL AND ${deviceVisibleSql('$1')}
           AND NOT EXISTS (SELECT FROM unnest($2::text[]) AS replaced (id) WHERE replaced.id = d.id)
         GROUP BY used.name ORDER BY count(*) DESC, used.name`,
        [zones, replaced(field)],
      ),
    );
    return found.rows.map(({ name }) => name);
  };
  const checkTag = createSpellingCheck(await loadNames('tags'));
  const checkSite = createSpellingCheck(await loadNames('site'));
  return ({ tags = [], site }: ReturnType<typeof registrationOf>): readonly string[] => {
    const details: string[] = [];
    for (const tag of tags) {
      const other = checkTag(tag);
      if (other === undefined) continue;
      details.push(
        `has the tag "${tag}", but "${other}" is also in use: a rule or route for one does not match the other`,
      );
    }
    const otherSite = site ? checkSite(site) : undefined;
    if (otherSite !== undefined)
      details.push(
        `has the site "${site}", but "${otherSite}" is also in use: the two spellings do not count as one place`,
      );
    return details;
  };
}

/** Registered devices that have one of the names in any case, by lower-case name. */
async function findNamesakes(database: Pool, { zones }: Actor, names: readonly string[]) {
  const { rows } = await database.query<{ id: string; name: string }>(
    `SELECT d.id, d.name FROM devices d
     WHERE lower(d.name) IN (SELECT lower(given) FROM unnest($2::text[]) given)
       AND d.retired_at IS NULL AND ${deviceVisibleSql('$1')}`,
    [zones, names],
  );
  return new Map(rows.map((row) => [row.name.toLowerCase(), row]));
}

/** Ids of the devices that would be in the actor's zones; undefined if the actor has all zones. */
async function findDevicesInZones(
  database: Pool,
  { zones }: Actor,
  devices: readonly (DeviceAttributes & { readonly id: string })[],
): Promise<ReadonlySet<string> | undefined> {
  if (zones === null) return undefined;
  const { rows } = await database.query<{ id: string }>(
    `SELECT d.id FROM (
       SELECT id, site, ST_SetSRID(ST_MakePoint(lon, lat), 4326) AS position
       FROM json_to_recordset($1) AS given (id text, site text, lat float8, lon float8)) d
     WHERE ${deviceVisibleSql('$2')}`,
    [JSON.stringify(devices), zones],
  );
  return new Set(rows.map(({ id }) => id));
}

async function sampleRegisteredPositions(database: Pool, { zones }: Actor): Promise<readonly Position[]> {
  const { rows } = await database.query<Position>(
    `SELECT ST_Y(d.position::geometry) AS lat, ST_X(d.position::geometry) AS lon FROM devices d
     WHERE d.position IS NOT NULL AND d.retired_at IS NULL AND ${deviceVisibleSql('$1')} LIMIT ${BATCH_SIZE}`,
    [zones],
  );
  return rows;
}
