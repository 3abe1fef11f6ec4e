import { voidsApi } from '../../../contracts/api/endpoints/voids.ts';
import { addVoid, undoVoid } from '../../../control/fleet/voids/change-voids.ts';
import { checkVoid } from '../../../control/fleet/voids/check-void.ts';
import { listDeviceVoids } from '../../../control/fleet/voids/list-voids.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addVoidRoutes(operations: OperationRouter, stores: Stores): void {
  operations.bind(voidsApi, {
    list: ({ actor, params }) => listDeviceVoids(stores, actor, params.id),
    add: ({ actor, params, body, once }) => once(() => addVoid(stores, actor, params.id, body)),
    check: ({ actor, params, body }) => checkVoid(stores, actor, params.id, body),
    undo: ({ actor, params }) => undoVoid(stores, actor, params.id, Number(params.void)),
  });
}
