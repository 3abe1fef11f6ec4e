import { createHash } from 'node:crypto';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { FirmwareImage, UploadedImage } from '../../../contracts/api/rollouts.ts';
import { MAX_IMAGE_BYTES, type SignedManifest } from '../../../contracts/protocol/management.ts';
import { successResult } from '../../../core/result.ts';
import { findImageWarnings } from '../../../core/rollouts/image-warnings.ts';
import { withdrawImage } from '../../../platform/redis/device-management.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import { isoTimeSql } from '../devices/maintenance-periods.ts';
import { changeRollouts } from './rollout-lock.ts';

const PIECE_BYTES = 256 * 1024;
const COLUMNS = `board, version, size, sha256, signature, ${isoTimeSql('created_at')} AS created_at`;

/** SQL condition: the rollout `r` installs the image `i`. */
export const ROLLS_OUT_IMAGE_SQL = `r.change->'firmware' = jsonb_build_object('board', i.board, 'version', i.version)`;
/** SQL condition: the rollout `r` can still change a device, or is still following one. */
export const IS_UNFINISHED_SQL = `(r.state NOT IN ('done', 'cancelled')
  OR r.id IN (SELECT rollout_id FROM rollout_devices WHERE attempt IS NOT NULL))`;

export async function listFirmwareImages({ database }: DatabaseStore): Promise<Outcome<PageOf<FirmwareImage>>> {
  const { rows } = await database.query<FirmwareImage>(
    `SELECT ${COLUMNS} FROM firmware_images ORDER BY board, string_to_array(version, '.')::int[] DESC`,
  );
  return successResult({ items: rows, next: null });
}

/** Only devices check the manifest's signature: the server holds no part of the firmware key. */
export async function uploadFirmwareImage(
  stores: Stores,
  actor: Actor,
  { board, version, size, sha256, signature }: SignedManifest,
  image: Uint8Array,
): Promise<Outcome<UploadedImage>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const refuse = (cause: string) =>
    fieldErrorOutcome('content', `${cause}: use the file that was signed, or sign it again`);
  if (image.length > MAX_IMAGE_BYTES) return fieldErrorOutcome('content', 'is larger than 8 MiB');
  if (image.length !== size) return refuse(`has ${image.length} bytes, but its manifest says ${size}`);
  if (createHash('sha256').update(image).digest('hex') !== sha256)
    return refuse('does not have the SHA-256 in its manifest');
  return await changeRollouts(stores, actor, 'admin', async (client) => {
    const { rows: others } = await client.query<FirmwareImage>(
      `SELECT ${COLUMNS} FROM firmware_images WHERE sha256 = $1 OR (board, version) = ($2, $3)`,
      [sha256, board, version],
    );
    if (others[0] !== undefined) {
      const cause = others[0].sha256 === sha256 ? 'this image is already uploaded as' : 'another image is';
      return errorOutcome(
        'firmware-exists',
        `${cause} ${others[0].board} ${others[0].version}: build and sign a new version, or delete that one first`,
      );
    }
    const created = { board, version, size, sha256, signature, created_at: new Date().toISOString() };
    await client.query(
      'INSERT INTO firmware_images (board, version, size, sha256, signature, created_at) VALUES ($1, $2, $3, $4, $5, $6)',
      Object.values(created),
    );
    for (let start = 0; start < size; start += PIECE_BYTES) {
      const piece = image.subarray(start, start + PIECE_BYTES);
      await client.query('INSERT INTO firmware_pieces VALUES ($1, $2, $3)', [sha256, start, piece]);
    }
    const subject = `firmware:${board}/${version}`;
    const warnings = findImageWarnings({ board, version }, image);
    return successResult({
      result: warnings.length === 0 ? created : { ...created, warnings },
      audit: [{ action: 'firmware.add', subject, before: null, after: { size, sha256 } }],
    });
  });
}

export async function deleteFirmwareImage(
  stores: Stores,
  actor: Actor,
  sha256: string,
): Promise<Outcome<FirmwareImage>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const deleted = await changeRollouts(stores, actor, 'admin', async (client) => {
    const { rows: users } = await client.query<{ id: string }>(
      `SELECT r.id FROM rollouts r JOIN firmware_images i ON ${ROLLS_OUT_IMAGE_SQL} WHERE i.sha256 = $1 AND ${IS_UNFINISHED_SQL}`,
      [sha256],
    );
    if (users[0] !== undefined) {
      const fix = 'cancel it, and wait until none of its devices is updating';
      return errorOutcome('firmware-in-use', `the rollout ${users[0].id} needs this image: ${fix}`);
    }
    const sql = `DELETE FROM firmware_images WHERE sha256 = $1 RETURNING ${COLUMNS}`;
    const [image] = (await client.query<FirmwareImage>(sql, [sha256])).rows;
    if (image === undefined) return errorOutcome('not-found', `there is no firmware image ${sha256}`);
    const subject = `firmware:${image.board}/${image.version}`;
    return successResult({
      result: image,
      audit: [{ action: 'firmware.delete', subject, before: { size: image.size, sha256 }, after: null }],
    });
  });
  if (deleted.ok) await withdrawImage(stores.redis, sha256);
  return deleted;
}
