import type { z } from 'zod';
import type { addDeviceSchema, updateDeviceSchema } from '../../../contracts/api/devices.ts';
import { deviceUpdateSchema, newDeviceSchema } from '../../../contracts/operations/device.ts';
import type { Actor } from '../../../control/actor.ts';
import { addDevice, addPendingDevice } from '../../../control/fleet/devices/add-device.ts';
import {
  disableDevice,
  enableDevice,
  updateDevice,
  restoreDevice,
} from '../../../control/fleet/devices/change-device.ts';
import { findFreeDeviceId } from '../../../control/fleet/devices/find-free-id.ts';
import { fieldErrorOutcome, parseInput, type Outcome } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import { mapOutcome, whenProjected, whenCommitted } from '../http/outcomes.ts';
import type { Warned } from '../../../control/alerting/rules/unwatched-values.ts';

const NO_SECRETS = { api_key: null, enrolment_token: null, enrolment_expires_at: null };

/** Adds a device, which is pending until it enrols if the request has no public key. Returns its id and secrets. */
export async function addRequestedDevice(stores: Stores, actor: Actor, body: z.output<typeof addDeviceSchema>) {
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
  if (publicKey !== undefined) {
    const added = whenProjected(stores, addDevice(stores, actor, input.value));
    return await mapOutcome(added, ({ api_key, warnings }) => ({ id, warnings, secrets: { ...NO_SECRETS, api_key } }));
  }
  return await mapOutcome(whenProjected(stores, addPendingDevice(stores, actor, input.value)), (pending) => ({
    id,
    warnings: pending.warnings,
    secrets: { ...NO_SECRETS, enrolment_token: pending.token, enrolment_expires_at: pending.expires_at },
  }));
}

export async function applyDeviceUpdate(
  stores: Stores,
  actor: Actor,
  id: string,
  { disabled, retired, position, ...description }: z.output<typeof updateDeviceSchema>,
  expectedVersion: number | undefined,
): Promise<Outcome<Warned>> {
  const [lon, lat] = position?.coordinates ?? [null, null];
  const change = parseInput(deviceUpdateSchema, { ...description, ...(position !== undefined && { lat, lon }) });
  if (!change.ok) return change;
  // Runs even if no field changes, to check `If-Match`.
  const changed = await whenCommitted(updateDevice(stores, actor, id, change.value, expectedVersion));
  if (!changed.ok || (disabled ?? retired) === undefined) return changed;
  const setDisabled = disabled ? disableDevice : enableDevice;
  const set = await (retired === false ? restoreDevice(stores, actor, id, disabled) : setDisabled(stores, actor, id));
  return set.ok ? changed : set;
}
