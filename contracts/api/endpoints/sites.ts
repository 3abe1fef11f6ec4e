import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { savedSiteSchema, saveSiteSchema, sitesSchema } from '../sites.ts';
import { slugParams } from './params.ts';

const { viewer, admin } = declareEndpoints('Zones');

export const sitesApi = {
  list: viewer('GET /v1/sites', 'List sites, with their numbers of devices, offline devices and active alerts', {
    query: pageQuerySchema,
    reply: sitesSchema,
  }),
  save: admin('PUT /v1/sites/:id', 'Add or rename a site: a zone whose devices have its name as their site', {
    scope: 'global',
    params: slugParams,
    body: saveSiteSchema,
    reply: savedSiteSchema,
    versioned: true,
  }),
};
