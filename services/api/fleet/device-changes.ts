import {
  addDeviceSchema,
  addDeviceResponseSchema,
  updateDeviceSchema,
  deviceSchema,
} from '../../../contracts/api/devices.ts';
import { newDeviceSchema, deviceUpdateSchema } from '../../../contracts/operations/device.ts';
import type { Actor } from '../../../control/actor.ts';
import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import { addPendingDevice, addDevice } from '../../../control/fleet/devices/add-device.ts';
import { updateDevice, disableDevice, enableDevice } from '../../../control/fleet/devices/change-device.ts';
import { loadDeviceDetails, type DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { findFreeDeviceId } from '../../../control/fleet/devices/find-free-id.ts';
import { fieldErrorOutcome, parseInput, type Outcome } from '../../../control/outcome.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { OperationRouter } from '../http/operation.ts';
import { readIfMatchVersion } from '../http/versions.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';
import { deviceIdParamsSchema, withDeviceEtag } from './device-routes.ts';

const TAG = 'Devices';
/** A new device usually connects right away, so the response waits this long for ingest to learn about it. */
export const PROJECTION_TIMEOUT_MS = 3000;

export interface DeviceChangeStores extends DeviceDetailStores {
  readonly idempotency: IdempotencyStore;
}

interface Secrets {
  readonly api_key: string | null;
  readonly enrolment_token: string | null;
  readonly enrolment_expires_at: string | null;
}

export function addDeviceChangeRoutes(operations: OperationRouter, stores: DeviceChangeStores): void {
  operations.add({
    method: 'POST',
    path: '/v1/devices',
    summary: 'Add a device; without a public key, the response has an enrolment token',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    body: addDeviceSchema,
    reply: addDeviceResponseSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) =>
      await stores.idempotency.once(request, reply, actor, async () => {
        const { position, public_key: publicKey, key_id: keyId, id: given, ...description } = body;
        const id = given ?? (description.name ? await findFreeDeviceId(stores, description.name) : undefined);
        if (id === undefined) return fieldErrorOutcome('id', 'is required for a device without a name');
        const input = parseInput(newDeviceSchema, {
          device: id,
          ...description,
          ...(position && { lon: position.coordinates[0], lat: position.coordinates[1] }),
          keys: publicKey === undefined ? [] : [{ key_id: keyId, public_key: publicKey }],
        });
        if (!input.ok) return input;
        const added = await (publicKey === undefined
          ? secretsOf(addPendingDevice(stores, actor, input.value), ({ token, expires_at }) => {
              return { api_key: null, enrolment_token: token, enrolment_expires_at: expires_at };
            })
          : secretsOf(addDevice(stores, actor, input.value), ({ api_key }) => {
              return { api_key, enrolment_token: null, enrolment_expires_at: null };
            }));
        if (!added.ok) return added;
        await waitForProjection(stores.redis, added.value.registryVersion, PROJECTION_TIMEOUT_MS);
        const device = withDeviceEtag(reply, await loadDeviceDetails(stores, actor, id));
        if (!device.ok) return device;
        void reply.header('cache-control', 'no-store').header('location', `/v1/devices/${encodeURIComponent(id)}`);
        return { ok: true, value: { device: device.value, ...added.value.result } };
      }),
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/devices/:id',
    summary: 'Update, disable or enable a device',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: deviceIdParamsSchema,
    body: updateDeviceSchema,
    reply: deviceSchema,
    handle: async (
      { actor },
      { params: { id }, body: { disabled, retired, position, ...description }, request, reply },
    ) => {
      const [lon, lat] = position?.coordinates ?? [null, null];
      const change = parseInput(deviceUpdateSchema, { ...description, ...(position !== undefined && { lat, lon }) });
      if (!change.ok) return change;
      // Runs even if no field changes, to check `If-Match`.
      const changed = await updateDevice(stores, actor, id, change.value, readIfMatchVersion(request));
      if (!changed.ok) return changed;
      if (disabled !== undefined) {
        const switched = await switchTo(stores, actor, id, { disabled, evenRetired: retired === false });
        if (!switched.ok) return switched;
      }
      return withDeviceEtag(reply, await loadDeviceDetails(stores, actor, id));
    },
  });
}

async function switchTo(
  stores: DeviceDetailStores,
  actor: Actor,
  id: string,
  { disabled, evenRetired }: { readonly disabled: boolean; readonly evenRetired: boolean },
): Promise<Outcome<unknown>> {
  return await (disabled ? disableDevice(stores, actor, id) : enableDevice(stores, actor, id, evenRetired));
}

async function secretsOf<T>(
  adding: Promise<Outcome<RegistryWriteResult<T>>>,
  map: (added: T) => Secrets,
): Promise<Outcome<RegistryWriteResult<Secrets>>> {
  const added = await adding;
  return added.ok ? { ok: true, value: { ...added.value, result: map(added.value.result) } } : added;
}
