import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import { deleteZone } from '../../../control/fleet/zones/delete-zone.ts';
import { importZoneFile, importZones } from '../../../control/fleet/zones/import-zones.ts';
import { findVisibleZone, listVisibleZones } from '../../../control/fleet/zones/visible-zones.ts';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { MAX_JSON_CONTAINERS } from '../../../core/text/json-limits.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen, mapOutcome, whenCommitted } from '../http/outcomes.ts';

export function addZoneRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.bind(zonesApi, {
    list: ({ actor, query }) => listVisibleZones(stores, actor, query),
    get: ({ actor, params }) => findVisibleZone(stores, actor, params.id),
    save: ({ actor, params: { id }, body: { name, area }, request, expectedVersion }) => {
      const drawn = parseZoneCollection({ type: 'Feature', id, properties: { name }, geometry: area });
      if (!drawn.ok) {
        const errors = drawn.error.map((detail) => ({ pointer: '/area', detail }));
        return errorOutcome('schema-invalid', drawn.error.join('; '), errors);
      }
      const version = request.headers['if-none-match'] === '*' ? 0 : expectedVersion;
      const versions = version === undefined ? undefined : new Map([[id, version]]);
      return andThen(whenCommitted(importZones(stores, actor, drawn.value, versions)), ({ changes, warnings }) =>
        mapOutcome(findVisibleZone(stores, actor, id), (zone) => ({ ...zone, changes, warnings })),
      );
    },
    delete: ({ actor, params, expectedVersion }) =>
      whenCommitted(deleteZone(stores, actor, params.id, expectedVersion)),
    import: async ({ actor, body: { name, content, id_property: idProperty } }) => {
      const file = { name, content: Buffer.from(content, 'base64'), idProperty, maxContainers: MAX_JSON_CONTAINERS };
      return withApiFieldNames(await whenCommitted(importZoneFile(stores, actor, file)));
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
