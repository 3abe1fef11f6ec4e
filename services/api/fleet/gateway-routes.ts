import { gatewayProtocolApi, gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import type { Actor } from '../../../control/actor.ts';
import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { addGateway, revokeGateway, setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { ignoreSensors } from '../../../control/fleet/gateways/ignore-sensors.ts';
import { listGateways, loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import { listNewSensors } from '../../../control/fleet/gateways/new-sensors.ts';
import { registerGatewayKeys } from '../../../control/fleet/gateways/register-gateway-keys.ts';
import { enrolGateway, syncGateway } from '../../../control/fleet/gateways/serve-gateway.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { mapOutcome, PROJECTION_TIMEOUT_MS, whenCommitted, whenProjected } from '../http/outcomes.ts';
import { ingestUrlFor, type IngestUrls } from './ingest-address.ts';

export function addGatewayRoutes(operations: OperationRouter, stores: Stores, config: IngestUrls): void {
  /** Responds once the services see the change. It is committed, so a Redis failure does not fail the request. */
  const whenLive = <T>(change: Promise<Outcome<RegistryWriteResult<T>>>): Promise<Outcome<T>> =>
    mapOutcome(change, async ({ result, registryVersion }) => {
      await waitForProjection(stores.redis, registryVersion, PROJECTION_TIMEOUT_MS).catch(() => false);
      return result;
    });

  operations.bind(gatewaysApi, {
    list: ({ actor }) => mapOutcome(listGateways(stores, actor), (items) => ({ items })),
    add: ({ actor, body }) => addGateway(stores, actor, body),
    get: ({ actor, params }) => loadGatewayDetails(stores, actor, params.id),
    revoke: ({ actor, params }) => whenLive(revokeGateway(stores, actor, params.id)),
    adopt: ({ actor, params, body }) => whenCommitted(adoptSensor(stores, actor, params.id, body)),
    listNewSensors: ({ actor, query }) => listNewSensors(stores, actor, query),
    ignore: ({ actor, params, body }) => ignoreSensors(stores, actor, params.id, body),
    trust: ({ actor, params }) => whenLive(setGatewayTrust(stores, actor, params.id, true)),
    untrust: ({ actor, params }) => whenLive(setGatewayTrust(stores, actor, params.id, false)),
  });

  operations.bind(gatewayProtocolApi, {
    enrol: ({ body, request, address }) =>
      mapOutcome(enrolGateway(stores, body, address()), (gateway) => ({
        gateway,
        ingest_url: ingestUrlFor(request.headers.host, config),
      })),
    sync: async ({ actor, body, request }) =>
      successResult({
        ...(await syncGateway(stores, idOf(actor), body)),
        ingest_url: ingestUrlFor(request.headers.host, config),
      }),
    registerKeys: ({ actor, body }) => whenProjected(stores, registerGatewayKeys(stores, actor, idOf(actor), body)),
  });
}

const idOf = ({ name }: Actor): string => name.slice(name.indexOf(':') + 1);
