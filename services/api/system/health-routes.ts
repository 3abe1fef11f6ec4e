import { healthQuerySchema, healthResponseSchema } from '../../../contracts/api/health.ts';
import { systemProblemsSchema } from '../../../contracts/api/platform.ts';
import { probeStatusSchema } from '../../../contracts/api/probe.ts';
import type { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toHealthResponse, toProbeStatus, toPlatformProblems } from '../../../control/system/health/present.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

const COMMON = { method: 'GET', tag: 'Platform', needs: 'viewer', scope: 'zone' } as const;

export function addHealthRoutes(operations: OperationRouter, monitor: HealthMonitor): void {
  operations.addShared({
    ...COMMON,
    path: '/v1/health',
    summary: 'Check whether each rule can fire and would notify anyone, with the cause and fix of each problem',
    query: healthQuerySchema,
    reply: healthResponseSchema,
    handle: async ({ actor }, { query }) =>
      successResult(toHealthResponse(await monitor.report(actor), query.language)),
  });

  operations.addShared({
    ...COMMON,
    path: '/v1/troubles',
    summary: 'List current problems, worst first',
    reply: systemProblemsSchema,
    handle: async ({ actor }) => successResult({ items: toPlatformProblems(await monitor.report(actor)) }),
  });

  operations.addShared({
    ...COMMON,
    path: '/v1/proof',
    summary: 'Get the result of the end-to-end probe and the first failing stage',
    tag: 'Notifications',
    reply: probeStatusSchema,
    handle: async ({ actor }) => successResult(toProbeStatus(await monitor.report(actor))),
  });
}
