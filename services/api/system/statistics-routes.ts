import { statisticsApi } from '../../../contracts/api/endpoints/statistics.ts';
import { StatisticsService, type StatisticsStores } from '../../../control/system/statistics/load-statistics.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addStatisticsRoutes(operations: OperationRouter, stores: StatisticsStores): void {
  const statistics = new StatisticsService(stores);
  operations.bind(statisticsApi, { get: ({ actor, query }) => statistics.load(actor, query) });
}
