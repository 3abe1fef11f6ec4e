import { COMMON_PASSWORDS } from './common-passwords.ts';

export const MIN_PASSWORD_LENGTH = 12;
/** Limits the time spent hashing attacker-supplied input. */
export const MAX_PASSWORD_LENGTH = 512;

/**
 * Returns a user-facing reason to reject the password, or undefined if it is acceptable.
 * @param names the account's own names, which are not allowed as its password
 */
export function explainWeakPassword(password: string, names: readonly string[]): string | undefined {
  const length = Array.from(password).length;
  if (length < MIN_PASSWORD_LENGTH) return `use at least ${MIN_PASSWORD_LENGTH} characters; a few words are fine`;
  if (length > MAX_PASSWORD_LENGTH) return `use at most ${MAX_PASSWORD_LENGTH} characters`;
  const folded = password.normalize('NFKC').toLowerCase();
  if (COMMON_PASSWORDS.has(folded)) return 'this is one of the most common passwords; choose another one';
  if (new Set(folded).size === 1) return 'this is one character repeated; choose another one';
  const isName = names.some((name) => name !== '' && folded === name.normalize('NFKC').toLowerCase());
  return isName ? 'this is your own name; choose another one' : undefined;
}
