import { z } from 'zod';
import {
  addEnrolmentTokenSchema,
  addDeviceKeySchema,
  unitCorrectionResultSchema,
  unitCorrectionRequestSchema,
  deviceKeyRefSchema,
  issuedApiKeySchema,
  issuedEnrolmentTokenSchema,
  rotateApiKeySchema,
} from '../../../contracts/api/credentials.ts';
import { deviceSchema } from '../../../contracts/api/devices.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { revokeApiKey, rotateApiKey } from '../../../control/fleet/credentials/change-api-keys.ts';
import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import { correctMetricUnit, clearFirstSeenUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { loadDeviceDetails } from '../../../control/fleet/devices/load-device-details.ts';
import { retireDevice } from '../../../control/fleet/devices/change-device.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { addKey, revokeKey, rotateKey } from '../../../control/fleet/credentials/change-keys.ts';
import { parseInput, type Outcome } from '../../../control/outcome.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { OperationRouter } from '../http/operation.ts';
import { PROJECTION_TIMEOUT_MS, type DeviceChangeStores } from './device-changes.ts';
import { deviceIdParamsSchema, withDeviceEtag } from './device-routes.ts';

const common = { tag: 'Devices', needs: 'operator', scope: 'zone' } as const;

export function addCredentialRoutes(operations: OperationRouter, stores: DeviceChangeStores): void {
  const { idempotency } = stores;

  /** Waits until the change is projected to the services, then returns its result. */
  const afterProjection = async <T>(changed: Outcome<RegistryWriteResult<T>>): Promise<Outcome<T>> => {
    if (!changed.ok) return changed;
    await waitForProjection(stores.redis, changed.value.registryVersion, PROJECTION_TIMEOUT_MS);
    return { ok: true, value: changed.value.result };
  };
  const noContent = async (changed: Outcome<RegistryWriteResult<unknown>>): Promise<Outcome<null>> => {
    const projected = await afterProjection(changed);
    return projected.ok ? { ok: true, value: null } : projected;
  };

  operations.add({
    ...common,
    method: 'POST',
    path: '/v1/devices/:id/keys',
    summary: 'Add a device key, or replace the old ones with it',
    params: deviceIdParamsSchema,
    body: addDeviceKeySchema,
    reply: deviceKeyRefSchema,
    status: 201,
    handle: async ({ actor }, { params: { id }, body: { overlap_s: overlapS, ...key }, request, reply }) =>
      await idempotency.once(request, reply, actor, async () =>
        afterProjection(
          await (overlapS === undefined
            ? addKey(stores, actor, id, key)
            : rotateKey(stores, actor, id, { ...key, overlap_s: overlapS })),
        ),
      ),
  });

  operations.add({
    ...common,
    method: 'DELETE',
    path: '/v1/devices/:id/keys/:key',
    summary: 'Revoke a device key permanently',
    params: deviceIdParamsSchema.extend({ key: z.string().max(64) }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id, key } }) => await noContent(await revokeKey(stores, actor, id, key)),
  });

  operations.add({
    ...common,
    method: 'POST',
    path: '/v1/devices/:id/api-keys',
    summary: 'Rotate the API key of a device; the old keys expire after the overlap',
    params: deviceIdParamsSchema,
    body: rotateApiKeySchema,
    reply: issuedApiKeySchema,
    status: 201,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await idempotency.once(request, reply, actor, async () =>
        afterProjection(await rotateApiKey(stores, actor, id, body)),
      );
    },
  });

  operations.add({
    ...common,
    method: 'DELETE',
    path: '/v1/api-keys/:id',
    summary: 'Revoke an API key permanently; its id is the part between the underscores',
    params: z.object({ id: z.string().max(64) }),
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await noContent(await revokeApiKey(stores, actor, id)),
  });

  operations.add({
    ...common,
    method: 'POST',
    path: '/v1/enrolment-tokens',
    summary: 'Create a single-use enrolment token',
    body: addEnrolmentTokenSchema,
    reply: issuedEnrolmentTokenSchema,
    status: 201,
    handle: async ({ actor }, { body: { position, ...described }, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      const location = position && { lon: position.coordinates[0], lat: position.coordinates[1] };
      const input = parseInput(newEnrolmentTokenSchema, { ...described, ...location });
      if (!input.ok) return input;
      const issue = async () => afterProjection(await issueEnrolmentToken(stores, actor, input.value));
      return await idempotency.once(request, reply, actor, issue);
    },
  });

  operations.add({
    ...common,
    method: 'DELETE',
    path: '/v1/devices/:id',
    summary: 'Retire a device; its history is retained, and its id and keys cannot be reused',
    params: deviceIdParamsSchema,
    reply: deviceSchema,
    handle: async ({ actor }, { params: { id }, reply }) => {
      const retired = await afterProjection(await retireDevice(stores, actor, id));
      return retired.ok ? withDeviceEtag(reply, await loadDeviceDetails(stores, actor, id)) : retired;
    },
  });

  operations.add({
    ...common,
    method: 'PUT',
    path: '/v1/devices/:id/metrics/:metric/unit',
    summary: 'Correct the unit of a metric whose first reading had the wrong unit',
    params: deviceIdParamsSchema.extend({ metric: z.string().max(200) }),
    body: unitCorrectionRequestSchema,
    reply: unitCorrectionResultSchema,
    handle: async ({ actor }, { params: { id, metric }, body: { unit } }) => {
      const corrected = await afterProjection(await correctMetricUnit(stores, actor, id, metric, unit));
      if (corrected.ok) await clearFirstSeenUnit(stores.redis, id, metric);
      return corrected;
    },
  });
}
