import { z } from 'zod';
import { RESIDENT_LANGUAGES } from '../../../core/residents/wording.ts';
import { placeInputSchema } from '../../operations/places.ts';
import { pageQuerySchema } from '../common.ts';
import { positionQuerySchema } from '../data-centres.ts';
import { declareEndpoints } from '../endpoint.ts';
import { jobSchema } from '../jobs.ts';
import { foundPlacesSchema, placeSchema, placesSchema } from '../zones-and-rules.ts';
import { slugParams } from './params.ts';

const { viewer, operator } = declareEndpoints('Places');
const changed = { scope: 'global', params: slugParams, reply: placeSchema } as const;

export const placesApi = {
  list: viewer('GET /v1/places', 'List named places, then the towns around your devices, largest first', {
    query: pageQuerySchema,
    reply: placesSchema,
  }),
  search: viewer('GET /v1/towns', 'Search named places and towns by name', {
    query: z.object({ q: z.string().max(100), language: z.enum(RESIDENT_LANGUAGES).default('en') }),
    reply: foundPlacesSchema,
  }),
  listNearby: viewer('GET /v1/nearby-towns', 'List the largest towns within 150 km of a position', {
    query: positionQuerySchema,
    reply: placesSchema,
  }),
  listNamed: viewer('GET /v1/named-places', 'List the named places in your zones', { reply: placesSchema }),
  add: operator('POST /v1/named-places', 'Add a named place, which earthquake warnings list first', {
    scope: 'global',
    body: placeInputSchema,
    reply: placeSchema,
    status: 201,
  }),
  update: operator('PUT /v1/named-places/:id', 'Rename or move a named place', { ...changed, body: placeInputSchema }),
  delete: operator('DELETE /v1/named-places/:id', 'Delete a named place', changed),
  replay: operator('POST /v1/named-places/:id/past-earthquakes', 'Download and backtest past earthquakes for a place', {
    ...changed,
    reply: jobSchema,
    status: 202,
  }),
};
