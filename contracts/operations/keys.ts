import { z } from 'zod';

const overlapError = 'must be a duration of at least 0s';

/** Seconds for which the replaced key stays valid. */
const overlap = z.number(overlapError).min(0, overlapError).default(3600);

/** A device's signing key; validated by `parsePublicKeyText`. */
export const newDeviceKeySchema = z.strictObject({
  key_id: z.string(),
  /** PEM, OpenSSH, JWK, or the point in base64url. */
  public_key: z.string(),
});
export type NewDeviceKey = z.output<typeof newDeviceKeySchema>;

export const keyRotationSchema = newDeviceKeySchema.extend({ overlap_s: overlap });
export type KeyRotation = z.output<typeof keyRotationSchema>;

export const apiKeyRotationSchema = z.strictObject({ overlap_s: overlap });
export type ApiKeyRotation = z.output<typeof apiKeyRotationSchema>;
