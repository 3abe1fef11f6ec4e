import { z } from 'zod';
import { addedGatewaySchema, gatewayDetailsSchema, gatewaysSchema } from '../../../contracts/api/gateways.ts';
import {
  adoptSensorSchema,
  gatewayIdSchema,
  gatewayTrustSchema,
  newGatewaySchema,
} from '../../../contracts/operations/gateways.ts';
import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { addGateway, revokeGateway, setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { listGateways, loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import type { Outcome } from '../../../control/outcome.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { PROJECTION_TIMEOUT_MS } from './device-changes.ts';

const COMMON = { tag: 'Gateways', scope: 'global' } as const;
const params = z.object({ id: gatewayIdSchema });
const changedSchema = z.object({ id: z.string(), devices: z.int() });

export function addGatewayRoutes(operations: OperationRouter, stores: Stores): void {
  /** Responds once the services see the change. It is committed, so a Redis failure does not fail the request. */
  const whenLive = async <T>(written: Outcome<RegistryWriteResult<T>>): Promise<Outcome<T>> => {
    if (!written.ok) return written;
    await waitForProjection(stores.redis, written.value.registryVersion, PROJECTION_TIMEOUT_MS).catch(() => false);
    return successResult(written.value.result);
  };

  operations.add({
    ...COMMON,
    method: 'GET',
    path: '/v1/gateways',
    summary: 'List gateways with their status',
    needs: 'viewer',
    reply: gatewaysSchema,
    handle: async ({ actor }) => {
      const gateways = await listGateways(stores, actor);
      return gateways.ok ? successResult({ items: gateways.value }) : gateways;
    },
  });

  operations.add({
    ...COMMON,
    method: 'POST',
    path: '/v1/gateways',
    summary: 'Add a gateway, or replace the token of a pending one; the response has its one-time token',
    needs: 'operator',
    body: newGatewaySchema,
    status: 201,
    reply: addedGatewaySchema,
    handle: async ({ actor }, { body, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await addGateway(stores, actor, body);
    },
  });

  operations.add({
    ...COMMON,
    method: 'GET',
    path: '/v1/gateways/:id',
    summary: 'Get a gateway with the sensors it hears and the last message of each topic',
    needs: 'operator',
    params,
    reply: gatewayDetailsSchema,
    handle: async ({ actor }, { params: { id } }) => await loadGatewayDetails(stores, actor, id),
  });

  operations.add({
    ...COMMON,
    method: 'POST',
    path: '/v1/gateways/:id/adoptions',
    summary: 'Adopt a sensor as a device, or change its model or field mapping',
    needs: 'operator',
    params,
    body: adoptSensorSchema,
    reply: z.object({ device: z.string() }),
    handle: async ({ actor }, { params: { id }, body }) => {
      const written = await adoptSensor(stores, actor, id, body);
      return written.ok ? successResult(written.value.result) : written;
    },
  });

  operations.add({
    ...COMMON,
    method: 'PUT',
    path: '/v1/gateways/:id/trust',
    summary: 'Trust a gateway, so that its devices vote separately',
    needs: 'admin',
    params,
    body: gatewayTrustSchema,
    reply: changedSchema,
    handle: async ({ actor }, { params: { id } }) => await whenLive(await setGatewayTrust(stores, actor, id, true)),
  });

  operations.add({
    ...COMMON,
    method: 'DELETE',
    path: '/v1/gateways/:id/trust',
    summary: 'Stop trusting a gateway, so that its devices are one vote',
    needs: 'admin',
    params,
    reply: changedSchema,
    handle: async ({ actor }, { params: { id } }) => await whenLive(await setGatewayTrust(stores, actor, id, false)),
  });

  operations.add({
    ...COMMON,
    method: 'DELETE',
    path: '/v1/gateways/:id',
    summary: 'Revoke a gateway and the keys of all its devices',
    needs: 'operator',
    params,
    reply: changedSchema,
    handle: async ({ actor }, { params: { id } }) => await whenLive(await revokeGateway(stores, actor, id)),
  });
}
