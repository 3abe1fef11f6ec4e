export interface ConnectionLimitSettings {
  readonly max: number;
  readonly maxPerAddress: number;
  readonly maxPerAccount: number;
}

export type ConnectionLimitReason = 'too-many' | 'too-many-of-address';

export class ConnectionLimiter {
  readonly #settings: ConnectionLimitSettings;
  readonly #countByAddress = new Map<string, number>();
  readonly #countByAccount = new Map<string, number>();
  #open = 0;

  constructor(settings: ConnectionLimitSettings) {
    this.#settings = settings;
  }

  get open(): number {
    return this.#open;
  }

  /** Counts a new connection, or returns why it is rejected. */
  admit(address: string): ConnectionLimitReason | undefined {
    const { max, maxPerAddress } = this.#settings;
    const count = this.#countByAddress.get(address) ?? 0;
    if (this.#open >= max) return 'too-many';
    if (count >= maxPerAddress) return 'too-many-of-address';
    this.#open += 1;
    this.#countByAddress.set(address, count + 1);
    return undefined;
  }

  release(address: string): void {
    this.#open -= 1;
    decrement(this.#countByAddress, address);
  }

  /** Counts a new connection of the account. Returns false if the account is at its limit. */
  admitAccount(account: string): boolean {
    const count = this.#countByAccount.get(account) ?? 0;
    if (count >= this.#settings.maxPerAccount) return false;
    this.#countByAccount.set(account, count + 1);
    return true;
  }

  releaseAccount(account: string): void {
    decrement(this.#countByAccount, account);
  }
}

function decrement(counts: Map<string, number>, key: string): void {
  const count = counts.get(key) ?? 0;
  if (count <= 1) counts.delete(key);
  else counts.set(key, count - 1);
}
