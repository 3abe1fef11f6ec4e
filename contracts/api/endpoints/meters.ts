import {
  addedRestartSchema,
  consumptionQuerySchema,
  consumptionSchema,
  newRestartSchema,
  restartQuerySchema,
} from '../consumption.ts';
import { declareEndpoints } from '../endpoint.ts';
import { metricParams as params } from './devices.ts';

const { viewer, operator } = declareEndpoints('Devices');

export const metersApi = {
  getConsumption: viewer(
    'GET /v1/devices/:id/metrics/:metric/consumption',
    "Get a counter's consumption by hour, day or month",
    { params, query: consumptionQuerySchema, reply: consumptionSchema },
  ),
  addRestart: operator(
    'POST /v1/devices/:id/metrics/:metric/restarts',
    'Record a new meter, so that the step from the old one is no consumption',
    { params, body: newRestartSchema, reply: addedRestartSchema, status: 201 },
  ),
  undoRestart: operator(
    'DELETE /v1/devices/:id/metrics/:metric/restarts',
    'Withdraw a new meter, so that its step counts again',
    { params, query: restartQuerySchema },
  ),
};
