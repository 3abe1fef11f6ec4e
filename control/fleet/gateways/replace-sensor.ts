/** Replaces a device's hardware by a sensor that a gateway hears, and previews that. */
import type { ReplaceHardware, ReplacementCheck, SensorChoice } from '../../../contracts/api/replacements.ts';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { deviceNotFound, loadStoredDevices, rejectRetiredDevice } from '../devices/stored-device.ts';
import { adoptSensor } from './adopt-sensor.ts';
import { watchGatewayInventory } from './gateway-reports.ts';
import { listNewSensors } from './new-sensors.ts';
import { planReplacement } from './plan-replacement.ts';
import { findAdoptionOf } from './stored-gateway.ts';

type OfferedSensor = NonNullable<ReplacementCheck['sensors']>[number] & { readonly state?: string };

export async function replaceSensor(
  stores: Stores,
  actor: Actor,
  device: string,
  {
    sensor,
    gateway,
    model,
    fields,
    without,
    keep_calibration: keepCalibration,
  }: ReplaceHardware & { readonly sensor: string },
) {
  const offered = await listOffered(stores, actor, device, gateway);
  if (!offered.ok) return offered;
  const chosen = chooseSensor(offered.value.sensors, { sensor, gateway });
  if (!chosen.ok) return chosen;
  const at = chosen.value.gateway;
  const written = await adoptSensor(
    stores,
    actor,
    at,
    { sensor, device: parseDeviceId(device), model, fields, resume: true },
    { without, keepCalibration },
  );
  if (!written.ok) return written;
  const saved = await findAdoptionOf(stores.database, device);
  const result = { ...written.value.result, gateway: at, sensor, fields: saved?.fields ?? null };
  return successResult({ ...written.value, result });
}

export async function checkReplacement(
  stores: Stores,
  actor: Actor,
  device: string,
  choice: SensorChoice,
): Promise<Outcome<ReplacementCheck>> {
  const offered = await listOffered(stores, actor, device, choice.gateway);
  if (!offered.ok) return offered;
  const { previous, sensors } = offered.value;
  const listed = sensors?.filter(({ is_own: isOwn, state }) => isOwn || state === 'waiting') ?? null;
  const check = { can_enrol: previous?.isRevoked ?? true, sensors: listed };
  if (choice.sensor === undefined) return successResult(check);
  const chosen = chooseSensor(sensors, choice);
  if (!chosen.ok) return chosen;
  const { gateway } = chosen.value;
  const { topics } = await watchGatewayInventory(stores.redis, gateway);
  const plan = await planReplacement(stores.database, device, {
    ...choice,
    gateway,
    previous,
    heard: chosen.value,
    topics,
  });
  return successResult({ ...check, values: plan?.values ?? null });
}

/** The sensors that nobody has adopted, and the device's own. A gateway may serve any site, so they need all zones. */
async function listOffered(stores: Stores, actor: Actor, device: string, gateway: string | undefined) {
  const known = (await loadStoredDevices(stores.database, actor, [device])).get(device);
  if (known?.is_seen !== true) return deviceNotFound(device);
  if (known.is_retired) return rejectRetiredDevice(known);
  const previous = await findAdoptionOf(stores.database, device);
  if (actor.zones !== null) return successResult({ previous, sensors: null });
  const unadopted = await listNewSensors(stores, actor, { gateway });
  if (!unadopted.ok) return unadopted;
  const sensors: OfferedSensor[] = unadopted.value.items.map((each) => ({ ...each, is_own: false }));
  if (previous?.isRevoked === false) {
    const inventory = await watchGatewayInventory(stores.redis, previous.gateway);
    const own = inventory.sensors.find(({ sensor }) => sensor === previous.sensor);
    if (own !== undefined) sensors.push({ ...own, gateway: previous.gateway, is_own: true });
  }
  return successResult({ previous, sensors });
}

function chooseSensor(all: readonly OfferedSensor[] | null, { sensor, gateway }: SensorChoice): Outcome<OfferedSensor> {
  if (all === null)
    return errorOutcome(
      'forbidden',
      'choosing a sensor needs access to all zones, because a gateway may serve any site: ask a global operator or admin',
    );
  const found = all.filter((each) => each.sensor === sensor && each.gateway === (gateway ?? each.gateway));
  if (found.length > 1)
    return fieldErrorOutcome(
      'gateway',
      `is needed, because several hear ${sensor}: choose one of ${found.map((each) => each.gateway).join(', ')}`,
    );
  if (found[0] !== undefined) return successResult(found[0]);
  return errorOutcome(
    'not-found',
    `${sensor} is not a new sensor: check that no other device has it, or try again a few seconds after its next message`,
  );
}
