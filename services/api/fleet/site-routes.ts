import { sitesApi } from '../../../contracts/api/endpoints/sites.ts';
import type { DeviceStores } from '../../../control/fleet/devices/presence.ts';
import { listSites } from '../../../control/fleet/zones/list-sites.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import type { OperationRouter } from '../http/operation.ts';
import { whenCommitted } from '../http/outcomes.ts';

export function addSiteRoutes(operations: OperationRouter, stores: DeviceStores): void {
  operations.bind(sitesApi, {
    list: ({ actor, query }) => listSites(stores, actor, query),
    save: ({ actor, params: { id }, body: { name }, request, expectedVersion }) => {
      const version = request.headers['if-none-match'] === '*' ? 0 : expectedVersion;
      return whenCommitted(saveSite(stores, actor, { id, name }, version));
    },
  });
}
