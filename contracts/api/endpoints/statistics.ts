import { declareEndpoints } from '../endpoint.ts';
import { statisticsQuerySchema, statisticsResponseSchema } from '../statistics.ts';

const { viewer } = declareEndpoints('Statistics');

export const statisticsApi = {
  get: viewer('GET /v1/statistics', 'Get statistics by hour or day: readings, device uptime and alerts', {
    query: statisticsQuerySchema,
    reply: statisticsResponseSchema,
  }),
};
