import type { AccountStores } from './stored-account.ts';

export interface PasswordStores extends AccountStores {
  readonly passwords: PasswordHashing;
}

/** Password hashing, which is deliberately slow; see platform/crypto/password-hashes.ts. */
export interface PasswordHashing {
  hash(password: string): Promise<string>;
  /** Without a hash it returns false after the usual delay, so timing does not reveal which accounts have a password. */
  verify(hash: string | undefined, password: string): Promise<boolean>;
}
