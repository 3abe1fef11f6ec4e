import type { PoolClient } from 'pg';
import { formatUtcMinute } from '../../../core/health/texts/catalogue.ts';
import { loadRulesSelecting } from '../../alerting/limits/load-limits.ts';
import { rulesWatching } from '../../alerting/limits/watching-rules.ts';
import { mutedUntilField } from '../../alerting/rules/muted-until.ts';
import { loadTargetsWithSeries } from '../../alerting/rules/watched-devices.ts';
import { endCalibrations } from '../calibrations/record-calibration.ts';
import { restartAllCounters } from '../meters/restarts.ts';

/**
 * Resets what belonged to a device's hardware. Detection forgets its part when it sees `replaced_at`, and learns anew
 * once the device has a newer key. The caller raises the device's registry version.
 */
export async function forgetHardware(client: PoolClient, id: string, keepCalibration = false): Promise<void> {
  await client.query('UPDATE devices SET replaced_at = now(), stale_after_s = NULL WHERE id = $1', [id]);
  await client.query('UPDATE metrics SET stale_after_s = NULL, sends_changes = NULL WHERE device_id = $1', [id]);
  await restartAllCounters(client, id);
  if (!keepCalibration) await endCalibrations(client, id);
}

/** A broken sensor is often muted, and the mute outlasts it. */
export async function warnOfMutes(client: PoolClient, id: string): Promise<string[]> {
  const [target] = await loadTargetsWithSeries(client, null, id);
  if (target === undefined) return [];
  return rulesWatching(await loadRulesSelecting(client, target), target).flatMap(({ headline, mutes }) => {
    const { muted_until: until } = mutedUntilField(mutes, id);
    if (until === undefined) return [];
    return `"${headline}" is muted until ${formatUtcMinute(until)}, also for the new hardware: end the mute on the device's page`;
  });
}

export async function expireEnrolmentTokens(client: PoolClient, id: string, registryVersion: string): Promise<void> {
  await client.query(
    `UPDATE enrolment_tokens SET expires_at = to_timestamp(0), registry_version = $2 WHERE device_id = $1 AND used_at IS NULL`,
    [id, registryVersion],
  );
}
