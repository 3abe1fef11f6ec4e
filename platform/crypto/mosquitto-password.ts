import { pbkdf2Sync, randomBytes } from 'node:crypto';

/** Few iterations suffice: an API key has over 200 random bits, so key stretching adds nothing. */
const ITERATIONS = 101;
const SALT_BYTES = 12;
const HASH_BYTES = 64;

/** Hashes a password in Mosquitto 2's `$7$` format (PBKDF2-SHA512). Takes about 0.2 ms. */
export function hashForMosquitto(password: string, salt = randomBytes(SALT_BYTES)): string {
  const hash = pbkdf2Sync(password, salt, ITERATIONS, HASH_BYTES, 'sha512');
  return `$7$${ITERATIONS}$${salt.toString('base64')}$${hash.toString('base64')}`;
}
