import { issuedEnrolmentTokenSchema } from '../../../contracts/api/credentials.ts';
import { deviceActionResultSchema, replaceHardwareSchema } from '../../../contracts/api/devices.ts';
import { deviceActionSchema } from '../../../contracts/operations/device-action.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { replaceHardware } from '../../../control/fleet/enrolment/replace-hardware.ts';
import { waitForProjection } from '../../../control/projection.ts';
import type { OperationRouter } from '../http/operation.ts';
import { PROJECTION_TIMEOUT_MS, type DeviceChangeStores } from './device-changes.ts';
import { deviceIdParamsSchema } from './device-routes.ts';

const common = { method: 'POST', tag: 'Devices', needs: 'operator', scope: 'zone' } as const;
/** Fits the largest number of devices with the longest ids. */
const MAX_ACTION_BYTES = 1_500_000;

export function addDeviceActionRoutes(operations: OperationRouter, stores: DeviceChangeStores): void {
  operations.add({
    ...common,
    path: '/v1/device-actions',
    summary: 'Start or end maintenance of devices, or update, enable, disable or retire them; all or nothing',
    body: deviceActionSchema,
    maxBodyBytes: MAX_ACTION_BYTES,
    reply: deviceActionResultSchema,
    handle: async ({ actor }, { body: { devices, ...action } }) => {
      const changed = await changeDevices(stores, actor, devices, action);
      if (!changed.ok) return changed;
      await waitForProjection(stores.redis, changed.value.registryVersion, PROJECTION_TIMEOUT_MS);
      return { ok: true, value: { changed: [...changed.value.result.changed] } };
    },
  });

  operations.add({
    ...common,
    path: '/v1/devices/:id/replacements',
    summary: 'Replace the hardware of a device: revoke its keys and API keys, and issue an enrolment token',
    params: deviceIdParamsSchema,
    body: replaceHardwareSchema,
    reply: issuedEnrolmentTokenSchema,
    status: 201,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      void reply.header('cache-control', 'no-store');
      return await stores.idempotency.once(request, reply, actor, async () => {
        const replaced = await replaceHardware(stores, actor, id, body.ttl_s);
        if (!replaced.ok) return replaced;
        await waitForProjection(stores.redis, replaced.value.registryVersion, PROJECTION_TIMEOUT_MS);
        return { ok: true, value: replaced.value.result };
      });
    },
  });
}
