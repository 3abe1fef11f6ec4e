import { declareEndpoints } from '../endpoint.ts';
import { healthQuerySchema, healthResponseSchema } from '../health.ts';
import { systemProblemsSchema, systemStatusSchema } from '../platform.ts';
import { probeStatusSchema } from '../probe.ts';

const { viewer } = declareEndpoints('Platform');

export const platformApi = {
  getStatus: viewer('GET /v1/platform', 'Get device counts and platform status', {
    reply: systemStatusSchema,
    shared: true,
  }),
  getHealth: viewer(
    'GET /v1/health',
    'Check whether each rule can fire and would notify anyone, with the cause and fix of each problem',
    { query: healthQuerySchema, reply: healthResponseSchema, shared: true },
  ),
  listProblems: viewer('GET /v1/troubles', 'List current problems, worst first', {
    reply: systemProblemsSchema,
    shared: true,
  }),
  getProbe: viewer('GET /v1/proof', 'Get the result of the end-to-end probe and the first failing stage', {
    tag: 'Notifications',
    reply: probeStatusSchema,
    shared: true,
  }),
};
