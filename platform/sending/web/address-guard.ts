import { lookup, type LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { isInNetworks, parseAddress, parseNetwork } from '../../http/client-address.ts';

type Networks = Parameters<typeof isInNetworks>[1];
export type Resolve = (host: string) => Promise<readonly LookupAddress[]>;

const PROXIED_LOOKUP_TIMEOUT_MS = 1000;

/** Written as IPv6 in a manner of long ago, an address of any kind; the parser takes them for public ones. */
const COMPATIBLE = [parseNetwork('::/96')].filter((network) => network !== undefined);

/** Nothing is sent to an address of this host's own networks unless somebody has allowed it. */
export class RefusedAddressError extends Error {
  constructor(address: string) {
    super(`${address} is in a private network that TELLTALE_NOTIFIER_ALLOWED_NETWORKS does not name`);
  }
}

const resolveByDns: Resolve = (host) =>
  new Promise((resolve, reject) => {
    lookup(host, { all: true }, (error, addresses) => (error === null ? resolve(addresses) : reject(error)));
  });

/** Decides where what others have named may be reached: in public, and in the private networks that are allowed. */
export class AddressGuard {
  readonly #allowed: Networks;
  readonly #resolve: Resolve;

  constructor(allowed: Networks, resolve: Resolve = resolveByDns) {
    this.#allowed = allowed;
    this.#resolve = resolve;
  }

  mayReach(text: string): boolean {
    const address = parseAddress(text);
    if (address === undefined) return false;
    if (isInNetworks(address, this.#allowed)) return true;
    return address.range() === 'unicast' && !isInNetworks(address, COMPATIBLE);
  }

  /** For a host as URLs have it after parsing: HTTP libraries look up no address that is written out. */
  checkHost(hostname: string): void {
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    if (isIP(host) !== 0 && !this.mayReach(host)) throw new RefusedAddressError(host);
  }

  /**
   * For a host that a proxy will resolve. Networks with a mandatory proxy often have no public DNS, so a name that does
   * not resolve here in time is left to the proxy's own rules.
   */
  async checkProxiedHost(host: string): Promise<void> {
    if (isIP(host) !== 0) return this.checkHost(host);
    const addresses = await Promise.race([
      this.#resolve(host).catch(() => []),
      delay(PROXIED_LOOKUP_TIMEOUT_MS, [], { ref: false }),
    ]);
    const refused = addresses.find(({ address }) => !this.mayReach(address));
    if (refused !== undefined) throw new RefusedAddressError(`${host} (${refused.address})`);
  }

  /** For `connect`: one look-up, whose answer is the one that is connected to. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    this.#resolve(host).then(
      (addresses) => {
        const [first] = addresses;
        const refused = addresses.find(({ address }) => !this.mayReach(address));
        if (refused !== undefined) callback(new RefusedAddressError(`${host} (${refused.address})`), []);
        else if (first === undefined) callback(new Error(`${host} has no address`), []);
        else if (options.all === true) callback(null, [...addresses]);
        else callback(null, first.address, first.family);
      },
      (error: unknown) => callback(error instanceof Error ? error : new Error(String(error)), []),
    );
  };
}
