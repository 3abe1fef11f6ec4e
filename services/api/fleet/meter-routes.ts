import { metersApi } from '../../../contracts/api/endpoints/meters.ts';
import { addRestart, undoRestart } from '../../../control/fleet/meters/add-restart.ts';
import { getConsumption } from '../../../control/fleet/meters/get-consumption.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';
import { whenCommitted, whenProjected } from '../http/outcomes.ts';

export function addMeterRoutes(operations: OperationRouter, stores: Stores): void {
  operations.bind(metersApi, {
    getConsumption: ({ actor, params, query }) => getConsumption(stores, actor, params, query),
    addRestart: ({ actor, params, body, once }) =>
      once(() => whenProjected(stores, addRestart(stores, actor, params, body))),
    undoRestart: ({ actor, params, query }) => whenCommitted(undoRestart(stores, actor, params, query.at)),
  });
}
