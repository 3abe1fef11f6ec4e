import { createHash, randomBytes } from 'node:crypto';
import type { NewEnrolmentToken } from '../../../contracts/operations/enrolment.ts';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkNewDeviceId } from '../devices/register-devices.ts';
import { checkNewOwner } from '../devices/stored-device.ts';
import { reissueEnrolmentToken } from './replace-hardware.ts';
import { loadSiteMoveCheck } from '../zones/site-members.ts';
import { changeRegistryAndWarn, type Warned } from '../../alerting/rules/unwatched-values.ts';

export interface IssuedEnrolmentToken {
  /** Plaintext enrolment token; never stored. */
  readonly token: string;
  readonly device: string | null;
  readonly expires_at: string;
}

/** Issues a token for a new device, or for a registered one without a valid key, whose attributes then stay as they are. */
export async function issueEnrolmentToken(
  stores: DatabaseStore,
  actor: Actor,
  { device: only, lat, lon, ttl_s: ttlS, ...described }: NewEnrolmentToken,
): Promise<Outcome<RegistryWriteResult<Warned<IssuedEnrolmentToken>>>> {
  const device = only ?? null;
  if (device !== null) {
    // Devices are never deleted, and one that is added meanwhile is checked again when it enrols.
    const known = await stores.database.query('SELECT FROM devices WHERE id = $1', [device]);
    if (known.rowCount !== 0) return await reissueEnrolmentToken(stores, actor, device, ttlS);
    const reserved = checkNewDeviceId(device);
    if (reserved !== undefined) return { ok: false, error: reserved };
  }
  const reservedOwner = checkNewOwner(described.owner);
  if (reservedOwner !== undefined) return { ok: false, error: reservedOwner };
  const token = createEnrolmentToken(randomBytes);
  const options = { needs: 'operator', devices: [], site: described.site } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, registryVersion) => {
    const { class: deviceClass, site, owner } = described;
    const move = { device: device ?? 'the device', from: null, to: site };
    const checkMove = await loadSiteMoveCheck(client, actor);
    const wrongSite = checkMove(move);
    if (wrongSite !== undefined) return { ok: false, error: wrongSite };
    const { rows } = await client.query<{ expires_at: Date; is_seen: boolean }>(
      `WITH made AS (
         INSERT INTO enrolment_tokens (hash, device_id, class, site, owner, position, expires_at, registry_version)
         VALUES ($1, $2, $3, $4, $5, ST_SetSRID(ST_MakePoint($6, $7), 4326)::geography, now() + $8 * interval '1 second', $9)
         RETURNING expires_at, position, site)
       SELECT expires_at, ${deviceVisibleSql('$10', 'made')} AS is_seen FROM made`,
      [
        ...[createHash('sha256').update(token).digest(), device, deviceClass, site, owner, lon ?? null, lat ?? null],
        ...[ttlS, registryVersion, actor.zones],
      ],
    );
    const [inserted] = rows;
    if (inserted?.is_seen !== true) {
      return errorOutcome('forbidden', `the device would be outside the zones of ${actor.name}`);
    }
    const expiresAt = inserted.expires_at.toISOString();
    const after = { device, ...described, lat: lat ?? null, lon: lon ?? null, expires_at: expiresAt };
    const subject = device === null ? 'device:*' : deviceAuditSubject(device);
    return successResult({
      result: { token, device, expires_at: expiresAt },
      audit: [{ action: 'enrolment-token.add', subject, before: null, after }],
    });
  });
}
