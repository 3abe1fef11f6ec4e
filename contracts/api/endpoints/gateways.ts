import { z } from 'zod';
import {
  adoptSensorSchema,
  gatewayIdSchema,
  gatewayTrustSchema,
  ignoreSensorsSchema,
  newGatewaySchema,
} from '../../operations/gateways.ts';
import {
  GATEWAY_ENROL_PATH,
  GATEWAY_KEYS_PATH,
  GATEWAY_LIMITS,
  GATEWAY_SYNC_PATH,
  gatewayEnrolReplySchema,
  gatewayEnrolRequestSchema,
  gatewayKeysReplySchema,
  gatewayKeysRequestSchema,
  gatewaySyncReplySchema,
  gatewaySyncRequestSchema,
} from '../../protocol/gateway.ts';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import {
  addedGatewaySchema,
  adoptionResultSchema,
  gatewayDetailsSchema,
  gatewaysSchema,
  newSensorsQuerySchema,
  newSensorsSchema,
} from '../gateways.ts';

const { viewer, operator, admin, anyone, gateway } = declareEndpoints('Gateways', 'global');
const params = z.object({ id: gatewayIdSchema });
const changed = { params, reply: z.object({ id: z.string(), devices: z.int() }) };

export const gatewaysApi = {
  list: viewer('GET /v1/gateways', 'List gateways with their status', { reply: gatewaysSchema }),
  add: operator(
    'POST /v1/gateways',
    'Add a gateway, or replace the token of a pending one; the response has its one-time token',
    { body: newGatewaySchema, reply: addedGatewaySchema, status: 201, secret: true },
  ),
  get: operator(
    'GET /v1/gateways/:id',
    'Get a gateway with the sensors that it receives messages from, and the last message of each topic',
    {
      params,
      reply: gatewayDetailsSchema,
    },
  ),
  revoke: operator('DELETE /v1/gateways/:id', 'Revoke a gateway and the keys of all its devices', changed),
  adopt: operator(
    'POST /v1/gateways/:id/adoptions',
    'Adopt a sensor as a device, or change its model or field mapping',
    { params, body: adoptSensorSchema, ...withWarnings(adoptionResultSchema) },
  ),
  listNewSensors: operator(
    'GET /v1/new-sensors',
    'List the sensors that gateways receive messages from, and that nobody has adopted',
    {
      query: newSensorsQuerySchema,
      reply: newSensorsSchema,
    },
  ),
  ignore: operator('POST /v1/gateways/:id/ignored-sensors', 'Ignore new sensors, or let them wait again', {
    params,
    body: ignoreSensorsSchema,
    reply: z.object({ changed: z.int() }),
  }),
  trust: admin('PUT /v1/gateways/:id/trust', 'Trust a gateway, so that its devices vote separately', {
    ...changed,
    body: gatewayTrustSchema,
  }),
  untrust: admin('DELETE /v1/gateways/:id/trust', 'Stop trusting a gateway, so that its devices are one vote', changed),
};

/** The endpoints that a gateway calls. Its secret is valid nowhere else, and no other credential is valid here. */
export const gatewayProtocolApi = {
  enrol: anyone(`POST ${GATEWAY_ENROL_PATH}`, "Exchange a gateway's one-time token for its credential", {
    body: gatewayEnrolRequestSchema,
    reply: gatewayEnrolReplySchema,
  }),
  sync: gateway(`POST ${GATEWAY_SYNC_PATH}`, 'Report status and heard sensors, and get the adopted ones', {
    body: gatewaySyncRequestSchema,
    maxBodyBytes: GATEWAY_LIMITS.syncBytes,
    reply: gatewaySyncReplySchema,
  }),
  registerKeys: gateway(`POST ${GATEWAY_KEYS_PATH}`, 'Register the keys of adopted devices', {
    body: gatewayKeysRequestSchema,
    reply: gatewayKeysReplySchema,
  }),
};
