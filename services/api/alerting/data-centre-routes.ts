import type { FastifyInstance } from 'fastify';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { readStationDelays } from '../../../control/fleet/gateways/gateway-reports.ts';
import { DataCentreClients } from '../../../control/seismic/data-centres/data-centre-clients.ts';
import { loadDataCentres, setDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { searchEpicentres } from '../../../control/seismic/data-centres/search-earthquakes.ts';
import { searchStations } from '../../../control/seismic/data-centres/search-stations.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { ApiConfig } from '../config.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addDataCentreRoutes(
  server: FastifyInstance,
  operations: OperationRouter,
  stores: Stores,
  config: ApiConfig,
): void {
  const clients = new DataCentreClients(config);
  server.addHook('preClose', () => clients[Symbol.asyncDispose]());
  operations.bind(dataCentresApi, {
    list: async () => successResult({ items: await loadDataCentres(stores.database) }),
    set: ({ actor, body }) => setDataCentres(stores, actor, body.items),
    findEpicentres: async ({ query }) =>
      successResult(await searchEpicentres(clients, await loadDataCentres(stores.database), query)),
    findStations: async ({ query: { lat, lon, radius_km: radiusKm } }) => {
      const centres = await loadDataCentres(stores.database);
      return successResult(
        await searchStations(
          clients,
          centres,
          { position: { lat, lon }, radiusKm },
          await readStationDelays(stores.redis),
        ),
      );
    },
  });
}
