import { statisticsQuerySchema, statisticsSchema } from '../../../contracts/api/statistics.ts';
import { StatisticsDesk, type StatisticsStores } from '../../../control/system/statistics/load-statistics.ts';
import type { Operations } from '../http/operation.ts';

export function addStatisticsRoutes(operations: Operations, stores: StatisticsStores): void {
  const desk = new StatisticsDesk(stores);
  operations.add({
    method: 'GET',
    path: '/v1/statistics',
    summary: 'Get figures by hour or day: readings, silent devices, alerts',
    tag: 'Statistics',
    needs: 'viewer',
    scope: 'zone',
    query: statisticsQuerySchema,
    reply: statisticsSchema,
    handle: async ({ actor }, { query }) => await desk.load(actor, query),
  });
}
