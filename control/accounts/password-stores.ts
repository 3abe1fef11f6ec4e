import type { AccountStores } from './stored-account.ts';

export interface PasswordStores extends AccountStores {
  readonly passwords: Passwords;
}

/** Deliberately slow: see platform/crypto/password-hashes.ts. */
export interface Passwords {
  hash(password: string): Promise<string>;
  /** @param hash undefined if the account has none; the call then takes as long and returns false */
  verify(hash: string | undefined, password: string): Promise<boolean>;
}
