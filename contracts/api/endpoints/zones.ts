import { pageQuerySchema } from '../common.ts';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import {
  deletedZoneSchema,
  importedZonesSchema,
  importZonesSchema,
  savedZoneSchema,
  saveZoneSchema,
  zonesSchema,
  zoneWithAreaSchema,
} from '../zones-and-rules.ts';
import { slugParams } from './params.ts';

/** Enough for a detailed outline of a country. */
const MAX_BODY_BYTES = 16 * 1024 * 1024;

const { viewer, admin } = declareEndpoints('Zones');
const params = slugParams;

export const zonesApi = {
  list: viewer('GET /v1/zones', 'List zones', { query: pageQuerySchema, reply: zonesSchema }),
  get: viewer('GET /v1/zones/:id', 'Get a zone with its area', { params, reply: zoneWithAreaSchema, versioned: true }),
  save: admin('PUT /v1/zones/:id', 'Add or replace a zone', {
    params,
    body: saveZoneSchema,
    maxBodyBytes: MAX_BODY_BYTES,
    ...withWarnings(savedZoneSchema),
    versioned: true,
  }),
  delete: admin('DELETE /v1/zones/:id', 'Delete a zone that no rule uses, or a site that nothing names', {
    params,
    reply: deletedZoneSchema,
  }),
  import: admin('POST /v1/zones/imports', 'Import zones from GeoJSON atomically; zones with the same id are replaced', {
    body: importZonesSchema,
    maxBodyBytes: MAX_BODY_BYTES,
    ...withWarnings(importedZonesSchema),
  }),
};
