import { isIP, type LookupFunction } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { privateAddressFailure } from '../../../core/health/address-failure.ts';
import { isInNetworks, parseIpAddress, parseCidr } from '../../http/client-address.ts';
import { HostAddresses, type HostResolver } from './host-addresses.ts';

type Networks = Parameters<typeof isInNetworks>[1];

const PROXIED_LOOKUP_TIMEOUT_MS = 1000;

/** Deprecated IPv4-compatible IPv6 addresses can embed any IPv4 address, but the parser classifies them as public. */
const IPV4_COMPATIBLE_NETWORKS = [parseCidr('::/96')].filter((network) => network !== undefined);

/** The destination is in a private network that the operator has not allowed. */
export class ForbiddenAddressError extends Error {
  constructor(address: string) {
    super(privateAddressFailure(address));
  }
}

/** SSRF guard: user-configured destinations must be public or inside an allowed private network. */
export class SsrfGuard {
  readonly #allowed: Networks;
  readonly #resolve: HostResolver;

  constructor(allowed: Networks, resolve: HostResolver = new HostAddresses().resolve) {
    this.#allowed = allowed;
    this.#resolve = resolve;
  }

  isAllowed(text: string): boolean {
    const address = parseIpAddress(text);
    if (address === undefined) return false;
    if (isInNetworks(address, this.#allowed)) return true;
    return address.range() === 'unicast' && !isInNetworks(address, IPV4_COMPATIBLE_NETWORKS);
  }

  /** Checks an IP literal in a parsed URL. HTTP libraries skip `lookup` for literals. */
  checkHost(hostname: string): void {
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    if (isIP(host) !== 0 && !this.isAllowed(host)) throw new ForbiddenAddressError(host);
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
    const forbidden = addresses.find(({ address }) => !this.isAllowed(address));
    if (forbidden !== undefined) throw new ForbiddenAddressError(`${host} (${forbidden.address})`);
  }

  /** DNS lookup for `connect`. The checked addresses are the ones connected to, which prevents DNS rebinding. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    this.#resolve(host).then(
      (addresses) => {
        const [first] = addresses;
        const forbidden = addresses.find(({ address }) => !this.isAllowed(address));
        if (forbidden !== undefined) callback(new ForbiddenAddressError(`${host} (${forbidden.address})`), []);
        else if (first === undefined) callback(new Error(`${host} has no address`), []);
        else if (options.all === true) callback(null, [...addresses]);
        else callback(null, first.address, first.family);
      },
      (error: unknown) => callback(error instanceof Error ? error : new Error(String(error)), []),
    );
  };
}
