import type { PoolClient } from 'pg';
import { deviceIdInputSchema } from '../../../contracts/operations/fields.ts';
import type { AdoptSensor } from '../../../contracts/operations/gateways.ts';
import { GATEWAY_LIMITS, type FieldMapping, type HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { parseDeviceName } from '../../../core/identity/device-name.ts';
import { gatewayOwner } from '../../../core/identity/gateway-owner.ts';
import { successResult } from '../../../core/result.ts';
import { SLOW_STATION_INTERVAL_US } from '../../../core/seismology/feed-delay.ts';
import { parseMetricName } from '../../../core/telemetry/reading.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { Stores } from '../../stores.ts';
import { writeDeviceRegistrations } from '../devices/register-devices.ts';
import { findMergedSensor, findRefusedDevices, readGatewayReports, watchGatewayInventory } from './gateway-reports.ts';
import { warnOfRemovedEntries } from './removed-entries.ts';
import { warnOfRenamedMetrics, warnOfRescaledCounters } from './rename-warnings.ts';
import { warnOfUnitlessLimits } from './unitless-limits.ts';
import { withStoredMetricNames } from './resumed-metric-names.ts';
import { findResumable, mayBeSameSensor } from './sensor-origins.ts';
import {
  ADOPTIONS_SQL,
  findGatewayToChange,
  GATEWAY_KEY_REVOKED_SQL,
  rejectRevokedGateway,
  revokeDeviceCredentials,
  type StoredAdoption,
} from './stored-gateway.ts';
import { expireEnrolmentTokens, forgetHardware, warnOfMutes } from '../devices/forget-hardware.ts';
import { ignoreReplacedSensor } from './ignore-sensors.ts';
import { planReplacement } from './plan-replacement.ts';
import { isOlderGateway } from './rule-revisions.ts';
import { needsNewGateway } from '../../../core/telemetry/state-texts.ts';
import { loadSiteIds } from '../zones/site-members.ts';
import { statedUnitsOf } from '../../../core/telemetry/mapped-units.ts';
import { writeSentLabels } from '../metrics/metric-labels.ts';
import { writeDescriptions } from '../metrics/value-units.ts';
import { changeRegistryAndWarn } from '../../alerting/rules/unwatched-values.ts';

type SensorSettings = Pick<StoredAdoption, 'model' | 'fields'>;

interface PreviousAdoption extends StoredAdoption {
  /** Set if the sensor may as well be another one with the same id. */
  readonly isDoubtful?: boolean;
}

/** Given by Replace, which takes the device from whatever signs for it, and refuses what an adoption only warns of. */
interface ReplaceTerms {
  readonly without: string[] | undefined;
  readonly keepCalibration: boolean | undefined;
}

/** Registers a sensor that the gateway hears as a device, changes the settings of an adopted one, or replaces a device's sensor. */
export async function adoptSensor(
  stores: Stores,
  actor: Actor,
  gateway: string,
  input: AdoptSensor,
  terms?: ReplaceTerms,
): Promise<Outcome<RegistryWriteResult<{ readonly device: string; readonly warnings?: string[] }>>> {
  const { sensors, topics } = await watchGatewayInventory(stores.redis, gateway);
  const report = (await readGatewayReports(stores.redis)).get(gateway);
  const heard = sensors.find(({ sensor }) => sensor === input.sensor) ?? findMergedSensor(report, input.sensor);
  const refused = findRefusedDevices(report?.status.notes);
  const sought = { ...input, isAnyGateway: terms !== undefined };
  const adopted = await findPreviousAdoption(stores.database, gateway, sought, sensors);
  const affected = { devices: adopted === undefined ? [] : [adopted.device], site: input.site };
  const options = { needs: 'operator', revokesAccess: true, ...affected } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, version) => {
    const stored = await findGatewayToChange(client, actor, gateway);
    if (!stored.ok) return stored;
    if (stored.value.revoked) return rejectRevokedGateway(gateway);
    const previous = await findPreviousAdoption(client, gateway, sought, sensors);
    const device = await chooseDevice(client, gateway, input, { previous, heard });
    if (!device.ok) return device;
    const id = device.value;
    const isSame = previous !== undefined && mayBeSameSensor(previous, heard ?? input);
    const mayReplace = heard !== undefined && (terms !== undefined || (previous !== undefined && !isSame));
    const replacement = mayReplace
      ? await planReplacement(client, id, {
          heard,
          gateway,
          topics,
          previous,
          fields: input.fields,
          without: terms?.without,
        })
      : undefined;
    const { faults = [] } = replacement ?? {};
    if (terms !== undefined && faults.length > 0) return errorOutcome('schema-invalid', faults.join('; '));
    const kept = replacement === undefined ? previous : undefined;
    const isMoved = previous !== undefined && (previous.gateway !== gateway || previous.sensor !== input.sensor);
    const fields = replacement?.fields ?? input.fields ?? kept?.fields ?? null;
    const settings = {
      model: heard?.models?.find((model) => model === input.model?.toUpperCase()) ?? input.model ?? kept?.model ?? null,
      fields: kept !== undefined && isMoved ? await withStoredMetricNames(client, id, heard, fields) : fields,
    };
    const checked = checkSettings(settings, heard, { version: report?.status.version, isKept: kept !== undefined });
    if (!checked.ok) return checked;
    const fault =
      heard && input.fields && explainWrongFields(replacement?.fields ?? input.fields, heard, kept?.fields ?? {});
    if (fault !== undefined) return fieldErrorOutcome('fields', fault);

    const isKnown = previous !== undefined || terms !== undefined;
    const origin = heard?.origin ?? kept?.origin ?? null;
    const station = previous?.sensor === input.sensor ? undefined : heard?.station;
    const { lat = station?.lat, lon = station?.lon, alt_m: altM } = input;
    const site = await chooseSite(client, id, input, station !== undefined);
    if (!site.ok) return site;
    const registration = {
      id,
      name: input.name === undefined && !isKnown ? announcedName(heard) : input.name,
      site: site.value,
      position: lat === undefined || lon === undefined ? null : { lat, lon, altM },
      keys: [],
      apiKeys: [],
    };
    const registered = await writeDeviceRegistrations(
      client,
      actor,
      [registration],
      version,
      isKnown ? 'known' : 'new',
    );
    if (!registered.ok) return registered;
    // Its records take the longer to fill the quieter the ground is, so a learned interval would be too short.
    if (station !== undefined)
      await client.query('UPDATE devices SET report_interval_s = $2 WHERE id = $1', [
        id,
        SLOW_STATION_INTERVAL_US / 1e6,
      ]);
    if (isMoved && (replacement ?? terms) !== undefined) await releaseSensor(client, previous, version);
    if (replacement !== undefined) await forgetSensor(client, id, version, terms?.keepCalibration);
    await client.query(
      `INSERT INTO gateway_devices (device_id, gateway_id, sensor, model, fields, origin, saved_owner)
       VALUES ($1, $2, $3, $4, $5, $6, (SELECT owner FROM devices WHERE id = $1))
       ON CONFLICT (device_id) DO UPDATE SET gateway_id = excluded.gateway_id, sensor = excluded.sensor, model = excluded.model,
         fields = excluded.fields, origin = excluded.origin,
         saved_owner = CASE WHEN (SELECT trusted FROM gateways WHERE id = gateway_devices.gateway_id)
           THEN excluded.saved_owner ELSE gateway_devices.saved_owner END`,
      [id, gateway, input.sensor, settings.model, settings.fields && JSON.stringify(settings.fields), origin],
    );
    // A limit may be saved before the gateway's next report.
    const stated = statedUnitsOf(heard?.values ?? [], settings.fields);
    await writeDescriptions(
      client,
      [...stated].map(([metric, unit]) => ({ device: id, metric, unit, isStated: true })),
      version,
    );
    await writeSentLabels(client, id, heard?.values ?? [], settings.fields, version);
    if (previous?.gateway !== gateway) await attachDevice(client, id, { gateway, ...stored.value }, version);
    else if (input.resume === true) await renewRefusedKeys(client, id, refused.has(id));
    const event: AuditEvent = {
      action: 'device.adopt',
      subject: deviceAuditSubject(id),
      before: previous ? { gateway: previous.gateway, model: previous.model, fields: previous.fields } : null,
      after: { gateway, sensor: input.sensor, ...settings },
    };
    const audit = [...registered.value.audit, event];
    if (replacement !== undefined) {
      const [before, after] = [{ sensor: previous?.sensor ?? null }, { sensor: input.sensor }];
      audit.push({ action: 'device.replace', subject: event.subject, before, after });
    }
    const change = { heard, before: kept?.fields ?? {}, after: settings.fields ?? {} };
    const warnings = [
      ...faults,
      ...(replacement === undefined ? [] : [...replacement.warnings, ...(await warnOfMutes(client, id))]),
      ...(kept === undefined ? [] : await warnOfRenamedMetrics(client, id, change)),
      ...(kept === undefined ? [] : await warnOfRescaledCounters(client, id, change)),
      ...(await warnOfUnitlessLimits(client, id, stated)),
      ...warnOfRemovedEntries(change.before, change.after),
    ];
    return successResult({ result: { device: id, ...(warnings.length > 0 && { warnings }) }, audit });
  });
}

/** Resets all that belonged to a device's hardware. The gateway registers a new key for a device that has no key id. */
async function forgetSensor(
  client: PoolClient,
  device: string,
  version: string,
  keepCalibration?: boolean,
): Promise<void> {
  await forgetHardware(client, device, keepCalibration);
  await expireEnrolmentTokens(client, device, version);
  await client.query('DELETE FROM metric_descriptions WHERE device_id = $1 AND is_stated', [device]);
  await client.query('UPDATE gateway_devices SET key_id = NULL, metric_origins = NULL WHERE device_id = $1', [device]);
}

/** Ignores a sensor that its device gives up. Its gateway reloads its adoptions only if one of them has changed. */
async function releaseSensor(client: PoolClient, adoption: StoredAdoption, version: string): Promise<void> {
  await ignoreReplacedSensor(client, adoption);
  await client.query(
    'UPDATE devices SET registry_version = $2 WHERE id IN (SELECT device_id FROM gateway_devices WHERE gateway_id = $1)',
    [adoption.gateway, version],
  );
}

async function findPreviousAdoption(
  client: Pick<PoolClient, 'query'>,
  gateway: string,
  { sensor, device, isAnyGateway }: AdoptSensor & { readonly isAnyGateway: boolean },
  sensors: readonly HeardSensor[],
): Promise<PreviousAdoption | undefined> {
  const { rows } = await client.query<PreviousAdoption>(
    `${ADOPTIONS_SQL} JOIN devices d ON d.id = a.device_id
     WHERE d.retired_at IS NULL AND (g.id = $1 AND a.sensor = $2 OR (g.id = $1 OR $4) AND a.device_id = $3
        OR g.revoked_at IS NOT NULL AND ($3::text IS NULL OR a.device_id = $3))
     ORDER BY g.revoked_at DESC NULLS FIRST, (g.id = $1 AND a.sensor = $2) DESC, a.device_id`,
    [gateway, sensor, device ?? null, isAnyGateway],
  );
  if (device !== undefined || rows[0]?.gateway === gateway) return rows[0];
  const found = findResumable(sensors.find((each) => each.sensor === sensor) ?? { sensor }, rows, sensors);
  return found && { ...found.adoption, isDoubtful: !found.isCertain };
}

async function chooseDevice(
  client: PoolClient,
  gateway: string,
  { sensor, device, resume = false }: AdoptSensor,
  { previous, heard }: { readonly previous: PreviousAdoption | undefined; readonly heard: HeardSensor | undefined },
): Promise<Outcome<string>> {
  if (previous?.gateway === gateway && previous.sensor === sensor) {
    return device === undefined || device === previous.device
      ? successResult(previous.device)
      : errorOutcome('device-exists', `${sensor} is already adopted as ${previous.device}: retire that device first`);
  }
  if (previous?.isDoubtful === true) {
    const doubt = `${previous.device} had either ${sensor} or another sensor with a similar name`;
    return fieldErrorOutcome('device', `is needed, because ${doubt}: name the device that it continues, or a new one`);
  }
  // A sleeping sensor must be resumable unheard: its next message may be an alarm.
  if (heard === undefined && previous?.sensor !== sensor)
    return errorOutcome(
      'not-found',
      `the gateway ${gateway} has not heard a sensor ${sensor}: check the id, or try again a few seconds after its next message`,
    );
  // A retired device releases its sensor, which can then be adopted under another id.
  await client.query('DELETE FROM gateway_devices WHERE gateway_id = $1 AND sensor = $2', [gateway, sensor]);
  if (previous?.gateway === gateway) {
    const detail = `${previous.device} has the sensor ${previous.sensor}: replace that with --resume, or choose another device id`;
    return resume ? successResult(previous.device) : errorOutcome('device-exists', detail);
  }
  const { rowCount } = await client.query('SELECT FROM gateway_devices WHERE gateway_id = $1', [gateway]);
  if ((rowCount ?? 0) >= GATEWAY_LIMITS.adoptedSensors)
    return errorOutcome(
      'too-many-sensors',
      `a gateway has at most ${GATEWAY_LIMITS.adoptedSensors} sensors: add another`,
    );
  if (previous !== undefined) {
    const detail = `${previous.device} belonged to the revoked gateway ${previous.gateway}: resume it, or choose another device id`;
    return resume ? successResult(previous.device) : errorOutcome('device-exists', detail);
  }
  // Another gateway may already send the same station.
  const isTaken = heard?.station && (await client.query('SELECT FROM devices WHERE id = $1', [sensor])).rowCount;
  const id = deviceIdInputSchema.safeParse(device ?? (isTaken ? `${sensor}-${gateway}` : sensor));
  return id.success ? successResult(id.data) : fieldErrorOutcome('device', `is needed: ${sensor} is not a device id`);
}

/**
 * One `site` makes a station one vote, however many gateways send it, so it defaults to the station's id. The gateway
 * supplies that id, which must therefore move no device into or out of a site.
 * @returns undefined if the device's `site` stays as it is
 */
async function chooseSite(
  client: PoolClient,
  device: string,
  { sensor, site }: AdoptSensor,
  isNewStation: boolean,
): Promise<Outcome<string | null | undefined>> {
  if (site !== undefined || !isNewStation) return successResult(site);
  const { rows } = await client.query<{ site: string | null }>('SELECT site FROM devices WHERE id = $1', [device]);
  const current = rows[0]?.site;
  const siteIdOf = await loadSiteIds(client, [current, sensor]);
  if (siteIdOf(current) !== null) return successResult(undefined);
  if (siteIdOf(sensor) === null) return successResult(sensor);
  return fieldErrorOutcome('site', `is needed, because the station's id ${sensor} is also the name of a site`);
}

function checkSettings(
  { model, fields }: SensorSettings,
  heard: HeardSensor | undefined,
  { version = '', isKept }: { readonly version: string | undefined; readonly isKept: boolean },
): Outcome<undefined> {
  const [misread] = Object.entries(fields ?? {}).find(([, [, unit]]) => needsNewGateway(unit)) ?? [];
  if (misread !== undefined && isOlderGateway(version))
    return fieldErrorOutcome(
      'fields',
      `keeps or ignores a text of ${misread}, which a gateway of ${version} misreads: upgrade the gateway first`,
    );
  if (heard?.models !== undefined && !heard.models.includes(model ?? ''))
    return fieldErrorOutcome('model', `must be one of ${heard.models.join(', ')}`);
  // A new gateway may have heard only a retained message, whose numbers it leaves out.
  const unmapped = heard?.values.length === 0 && !isKept ? (heard.fields ?? []).map(({ field }) => field) : [];
  if (unmapped.length > 0 && Object.keys(fields ?? {}).length === 0)
    return fieldErrorOutcome('fields', `must map at least one of ${unmapped.join(', ')} to a metric and unit`);
  return successResult(undefined);
}

function explainWrongFields(fields: FieldMapping, heard: HeardSensor, previous: FieldMapping): string | undefined {
  const canRename = heard.suggested_names !== undefined;
  const metrics = canRename ? heard.values.map(({ metric }) => metric) : [];
  const sent = [...metrics, ...(heard.fields ?? []).map(({ field }) => field)];
  const mapped = Object.entries(previous).flatMap(([field, [metric]]) => (parseMetricName(field) ? [] : [metric]));
  const unlisted = sent.filter((name) => !Object.hasOwn(fields, name));
  for (const [field, [metric, unit]] of Object.entries(fields)) {
    const meant = sent.includes(field)
      ? undefined
      : unlisted.find((name) => name.toLowerCase() === field.toLowerCase());
    if (meant !== undefined) return `has ${field}, but the sensor sends ${meant}: names are case-sensitive`;
    // The raw fields of such a sensor have a colon, which a metric name cannot.
    if (canRename && unit !== null && parseMetricName(field) !== undefined)
      return `gives ${field} a unit, but this sensor states its own: give only the new name`;
    if (metrics.includes(metric) && unlisted.includes(metric) && !mapped.includes(metric))
      return `renames ${field} to ${metric}, which the sensor already sends`;
  }
  return undefined;
}

function announcedName(heard: HeardSensor | undefined): string | null {
  // Truncation can split a surrogate pair, which PostgreSQL rejects.
  const name = parseDeviceName((heard?.name ?? '').replaceAll(/\p{Cs}/gu, ''));
  return name.ok && name.value !== '' ? name.value : null;
}

/** A gateway replaces the keys of a device that has no key id. Working keys stay, as a device can have only so many. */
async function renewRefusedKeys(client: PoolClient, device: string, isRefused: boolean): Promise<void> {
  await client.query(
    `UPDATE gateway_devices a SET key_id = NULL WHERE a.device_id = $1 AND ($2 OR ${GATEWAY_KEY_REVOKED_SQL})`,
    [device, isRefused],
  );
}

/** Makes the gateway the only signer of a new or resumed device, and gives the device the owner that its trust implies. */
async function attachDevice(
  client: PoolClient,
  device: string,
  { gateway, trusted }: { readonly gateway: string; readonly trusted: boolean },
  registryVersion: string,
): Promise<void> {
  await revokeDeviceCredentials(client, [device], registryVersion);
  await client.query('UPDATE gateway_devices SET key_id = NULL WHERE device_id = $1', [device]);
  await client.query(
    `UPDATE devices d SET owner = coalesce($2, a.saved_owner), disabled = false, version = version + 1
     FROM gateway_devices a WHERE d.id = $1 AND a.device_id = $1`,
    [device, trusted ? null : gatewayOwner(gateway)],
  );
}
