import { newDrillSchema } from '../../operations/drills.ts';
import { pageQuerySchema } from '../common.ts';
import { acknowledgedDrillSchema, acknowledgeDrillSchema, drillReportSchema, drillsSchema } from '../drills.ts';
import { declareEndpoints } from '../endpoint.ts';
import { idParams } from './params.ts';

const { operator, anyone } = declareEndpoints('Drills');
const params = idParams;

export const drillsApi = {
  list: operator('GET /v1/drills', 'List drills, newest first', { query: pageQuerySchema, reply: drillsSchema }),
  start: operator('POST /v1/drills', 'Start a drill now or at a set time', {
    body: newDrillSchema,
    reply: drillReportSchema,
    status: 201,
  }),
  get: operator('GET /v1/drills/:id', 'Get the report of a drill: who was reached, how fast and by which channel', {
    params,
    reply: drillReportSchema,
  }),
  end: operator('DELETE /v1/drills/:id', 'End a drill now; its report is retained', { params }),
  confirmReceipt: anyone('POST /v1/drills/answers', 'Confirm receipt of a drill notification', {
    body: acknowledgeDrillSchema,
    reply: acknowledgedDrillSchema,
  }),
};
