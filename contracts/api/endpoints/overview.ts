import { coverageReportSchema, planBasisSchema } from '../coverage.ts';
import { declareEndpoints } from '../endpoint.ts';
import {
  monitorsChoiceSchema,
  overviewSchema,
  sensorGroupsQuerySchema,
  sensorGroupsSchema,
  sensorTilesQuerySchema,
  sensorTilesSchema,
  stationTracesQuerySchema,
  stationTracesSchema,
  townSetupSchema,
} from '../overview.ts';

const { viewer, admin } = declareEndpoints('Devices');

export const overviewApi = {
  getCoverage: viewer(
    'GET /v1/blind-spots',
    'Get detection coverage, the warning time of named places, and the repairs that help most',
    { reply: coverageReportSchema },
  ),
  getPlanBasis: viewer(
    'GET /v1/plan',
    'Get the active or else the shipped earthquake rule, and the stations to plan with',
    { reply: planBasisSchema },
  ),
  get: viewer('GET /v1/overview', 'Count stations and slow sensors, and get the state of the setup checklist', {
    reply: overviewSchema,
    shared: true,
  }),
  setMonitors: admin('PUT /v1/overview/monitors', "Choose what is monitored, for the console's checklist and terms", {
    scope: 'global',
    body: monitorsChoiceSchema.strict(),
    reply: monitorsChoiceSchema,
  }),
  getTown: admin('GET /v1/overview/town', "Get the state of a town's checklist", {
    scope: 'global',
    reply: townSetupSchema,
  }),
  listGroups: viewer('GET /v1/overview/groups', 'Count the slow sensors of each site or tag, with 24 hours of alerts', {
    query: sensorGroupsQuerySchema,
    reply: sensorGroupsSchema,
    shared: true,
  }),
  listSensors: viewer(
    'GET /v1/overview/sensors',
    'List slow sensors with latest values, allowed bands and 24 hours of history, worst first or by name',
    { query: sensorTilesQuerySchema, reply: sensorTilesSchema, shared: true },
  ),
  listTraces: viewer(
    'GET /v1/overview/traces',
    'Get the last minute of ground motion of each station, faulty stations first',
    { query: stationTracesQuerySchema, reply: stationTracesSchema, shared: true },
  ),
};
