/** An id that cannot spell a sensor's name ends with the start of that name's fingerprint, its origin. */

export const HASH_LENGTH = 8;
const HASHED_ID = /^(?:(.+)-)?[0-9a-f]{8}$/;

export const hashOf = (origin: string): string => origin.slice(0, HASH_LENGTH);

export const endsWithHashOf = (id: string, origin: string): boolean =>
  id === hashOf(origin) || id.endsWith(`-${hashOf(origin)}`);

export const hasHash = (id: string): boolean => HASHED_ID.test(id);

/** Undefined if the id ends with no hash, or is only that. */
export const withoutHash = (id: string): string | undefined => HASHED_ID.exec(id)?.[1];
