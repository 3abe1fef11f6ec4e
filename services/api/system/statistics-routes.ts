import { statisticsQuerySchema, statisticsResponseSchema } from '../../../contracts/api/statistics.ts';
import { StatisticsService, type StatisticsStores } from '../../../control/system/statistics/load-statistics.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addStatisticsRoutes(operations: OperationRouter, stores: StatisticsStores): void {
  const statistics = new StatisticsService(stores);
  operations.add({
    method: 'GET',
    path: '/v1/statistics',
    summary: 'Get statistics by hour or day: readings, device uptime and alerts',
    tag: 'Statistics',
    needs: 'viewer',
    scope: 'zone',
    query: statisticsQuerySchema,
    reply: statisticsResponseSchema,
    handle: async ({ actor }, { query }) => await statistics.load(actor, query),
  });
}
