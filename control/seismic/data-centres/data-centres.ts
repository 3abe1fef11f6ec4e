import type { Pool } from 'pg';
import { dataCentresSchema, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { failureResult, successResult } from '../../../core/result.ts';
import { currentServiceUrl } from '../../../core/seismic-formats/moved-services.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

export async function loadDataCentres(database: Pick<Pool, 'query'>): Promise<readonly DataCentre[]> {
  const { rows } = await database.query<{ definition: unknown }>('SELECT definition FROM data_centres');
  return atCurrentUrls(ignoringUnknownFields(dataCentresSchema).safeParse(rows[0]?.definition).data?.items ?? []);
}

/** A data centre that is listed under both its old and its new address keeps its first entry. */
function atCurrentUrls(items: readonly DataCentre[]): DataCentre[] {
  const current = items.map((centre) => ({ ...centre, url: currentServiceUrl(centre.url) }));
  return current.filter((centre) => current.find(({ url }) => url === centre.url) === centre);
}

export async function setDataCentres(
  { database }: DatabaseStore,
  actor: Actor,
  items: readonly DataCentre[],
): Promise<Outcome<{ readonly items: readonly DataCentre[] }>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query('LOCK TABLE data_centres IN EXCLUSIVE MODE');
    const before = { items: await loadDataCentres(client) };
    const after = { items: atCurrentUrls(items) };
    await client.query('DELETE FROM data_centres');
    await client.query('INSERT INTO data_centres (definition) VALUES ($1)', [JSON.stringify(after)]);
    const isUnchanged = JSON.stringify(before) === JSON.stringify(after);
    return successResult({
      result: after,
      audit: isUnchanged ? [] : [{ action: 'data-centres.change', subject: 'data-centres:all', before, after }],
    });
  });
}
