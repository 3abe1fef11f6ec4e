import { acknowledgeAlertSchema } from '../alerts.ts';
import { pageSchemaOf } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { outageSchema, outagesQuerySchema } from '../outages.ts';
import { idParams } from './params.ts';

const { viewer, operator } = declareEndpoints('Alerts');
const one = { params: idParams, reply: outageSchema } as const;

export const outagesApi = {
  list: viewer('GET /v1/outages', 'List outages, newest first', {
    query: outagesQuerySchema,
    reply: pageSchemaOf(outageSchema),
  }),
  get: viewer('GET /v1/outages/:id', 'Get an outage with its devices', one),
  acknowledge: operator('PUT /v1/outages/:id/acknowledgement', 'Acknowledge an outage for the devices in your zones', {
    ...one,
    body: acknowledgeAlertSchema.pick({ note: true }),
  }),
  unacknowledge: operator('DELETE /v1/outages/:id/acknowledgement', 'Withdraw your acknowledgement of an outage', one),
};
