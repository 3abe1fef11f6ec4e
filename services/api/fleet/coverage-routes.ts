import { coverageReportSchema } from '../../../contracts/api/coverage.ts';
import type { CoverageService } from '../../../control/fleet/coverage/coverage-service.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addCoverageRoutes(operations: OperationRouter, coverage: CoverageService): void {
  operations.add({
    method: 'GET',
    path: '/v1/blind-spots',
    summary: 'Get detection coverage, the warning time of named places, and the repairs that help most',
    tag: 'Devices',
    needs: 'viewer',
    scope: 'zone',
    reply: coverageReportSchema,
    handle: async ({ actor }) => ({ ok: true, value: await coverage.find(actor) }),
  });
}
