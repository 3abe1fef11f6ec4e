import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  acknowledgeDrillSchema,
  acknowledgedDrillSchema,
  drillReportSchema,
  drillsSchema,
} from '../../../contracts/api/drills.ts';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { confirmDrillReceipt } from '../../../control/notifications/drills/receipts.ts';
import { endDrill } from '../../../control/notifications/drills/end-drill.ts';
import { findDrill, listDrills } from '../../../control/notifications/drills/find-drills.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';

const TAG = 'Drills';
const params = z.object({ id: z.string().max(64) });

export interface DrillRouteOptions {
  readonly idempotency: IdempotencyStore;
  readonly addressOf: (request: FastifyRequest) => string | null;
}

export function addDrillRoutes(
  operations: OperationRouter,
  stores: ChannelStores,
  { idempotency, addressOf }: DrillRouteOptions,
): void {
  operations.add({
    method: 'GET',
    path: '/v1/drills',
    summary: 'List drills, newest first',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    query: pageQuerySchema,
    reply: drillsSchema,
    handle: async ({ actor }, { query }) => await listDrills(stores, actor, query),
  });

  operations.add({
    method: 'POST',
    path: '/v1/drills',
    summary: 'Start a drill now or at a set time',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    body: newDrillSchema,
    reply: drillReportSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) =>
      await idempotency.once(request, reply, actor, async () => {
        const started = await startDrill(stores, actor, body);
        if (!started.ok) return started;
        void reply.header('location', `/v1/drills/${started.value.id}`);
        return await findDrill(stores, actor, started.value.id);
      }),
  });

  operations.add({
    method: 'GET',
    path: '/v1/drills/:id',
    summary: 'Get the report of a drill: who was reached, how fast and by which channel',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    reply: drillReportSchema,
    handle: async ({ actor }, { params: { id } }) => await findDrill(stores, actor, id),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/drills/:id',
    summary: 'End a drill now; its report is retained',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await endDrill(stores, actor, id),
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/drills/answers',
    summary: 'Confirm receipt of a drill notification',
    tag: TAG,
    body: acknowledgeDrillSchema,
    reply: acknowledgedDrillSchema,
    handle: async ({ body, request }) => await confirmDrillReceipt(stores, body.receipt, addressOf(request)),
  });
}
