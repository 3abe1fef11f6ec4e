import { declareEndpoints } from '../endpoint.ts';
import { latestReadingsQuerySchema, latestReadingsSchema } from '../latest-readings.ts';

const { viewer } = declareEndpoints('Records');

export const latestReadingsApi = {
  list: viewer('GET /v1/readings/latest', 'List the latest calibrated value of each metric, also for Prometheus', {
    query: latestReadingsQuerySchema,
    reply: latestReadingsSchema,
    alternativeType: 'text/plain',
  }),
};
