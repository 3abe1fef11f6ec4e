import { z } from 'zod';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import { addedVoidSchema, newVoidSchema, voidCheckSchema, voidSchema, voidSelectionSchema } from '../voids.ts';
import { deviceParams as params } from './devices.ts';

const { viewer, admin } = declareEndpoints('Devices');

export const voidParams = params.extend({
  void: z.string().regex(/^[1-9]\d{0,14}$/, "must be the void's id, which is a number"),
});

export const voidsApi = {
  list: viewer('GET /v1/devices/:id/voids', 'List the deleted readings of a device, newest void first', {
    params,
    reply: z.object({ items: z.array(voidSchema) }),
  }),
  add: admin('POST /v1/devices/:id/voids', 'Delete readings, or without bounds a metric; alerts and storage stay', {
    params,
    body: newVoidSchema,
    reply: addedVoidSchema,
    status: 201,
  }),
  check: admin('POST /v1/devices/:id/voids/checks', 'Show what a void would hide, without saving it', {
    params,
    body: voidSelectionSchema,
    reply: voidCheckSchema,
  }),
  undo: admin('DELETE /v1/devices/:id/voids/:void', 'Undo a void, so that its readings count again', {
    params: voidParams,
    ...withWarnings(voidSchema),
  }),
};
