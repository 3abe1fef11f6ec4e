import {
  deletedZoneSchema,
  savedZoneSchema,
  saveZoneSchema,
  importedZonesSchema,
  importZonesSchema,
} from '../../../contracts/api/zones-and-rules.ts';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { deleteZone } from '../../../control/fleet/zones/delete-zone.ts';
import { importZoneFile, importZones } from '../../../control/fleet/zones/import-zones.ts';
import { findVisibleZone } from '../../../control/fleet/zones/visible-zones.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { readIfMatchVersion, setVersionEtag } from '../http/versions.ts';
import { slugIdParamsSchema } from './zone-routes.ts';

const TAG = 'Zones';
/** Enough for a detailed outline of a country. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

export function addZoneChangeRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.add({
    method: 'PUT',
    path: '/v1/zones/:id',
    summary: 'Add or replace a zone',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    maxBodyBytes: MAX_BODY_BYTES,
    params: slugIdParamsSchema,
    body: saveZoneSchema,
    reply: savedZoneSchema,
    handle: async ({ actor }, { params: { id }, body: { name, area }, request, reply }) => {
      const drawn = parseZoneCollection({ type: 'Feature', id, properties: { name }, geometry: area });
      if (!drawn.ok) {
        const errors = drawn.error.map((detail) => ({ pointer: '/area', detail }));
        return errorOutcome('schema-invalid', drawn.error.join('; '), errors);
      }
      const expectedVersion = request.headers['if-none-match'] === '*' ? 0 : readIfMatchVersion(request);
      const written = await importZones(
        stores,
        actor,
        drawn.value,
        expectedVersion === undefined ? undefined : new Map([[id, expectedVersion]]),
      );
      if (!written.ok) return written;
      const zone = await findVisibleZone(stores, actor, id);
      if (!zone.ok) return zone;
      setVersionEtag(reply, zone.value.version);
      return successResult({ ...zone.value, changes: [...written.value.result.changes] });
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/zones/:id',
    summary: 'Delete a zone that no rule uses',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: deletedZoneSchema,
    handle: async ({ actor }, { params: { id }, request }) => {
      const deleted = await deleteZone(stores, actor, id, readIfMatchVersion(request));
      return deleted.ok ? successResult(deleted.value.result) : deleted;
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/zones/imports',
    summary: 'Import zones from GeoJSON atomically; zones with the same id are replaced',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    maxBodyBytes: MAX_BODY_BYTES,
    body: importZonesSchema,
    reply: importedZonesSchema,
    handle: async ({ actor }, { body: { name, content, id_property: idProperty } }) => {
      const file = { name, content: Buffer.from(content, 'base64'), idProperty };
      const written = withApiFieldNames(await importZoneFile(stores, actor, file));
      if (!written.ok) return written;
      const { imported, changes } = written.value.result;
      return successResult({ imported: [...imported], changes: [...changes] });
    },
  });
}

/** Replaces the CLI flag in error messages with the API's field name. */
function withApiFieldNames<T>(outcome: Outcome<T>): Outcome<T> {
  if (outcome.ok) return outcome;
  const { detail, errors, ...rejection } = outcome.error;
  const rewrite = (text: string): string => text.replaceAll('--id-property', 'id_property');
  return errorOutcome(
    rejection.code,
    rewrite(detail),
    errors?.map((error) => ({ ...error, detail: rewrite(error.detail) })),
  );
}
