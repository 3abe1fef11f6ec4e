import type { LookupAddress } from 'node:dns';
import { isIP, isIPv4, type LookupFunction, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { allowableAddressFailure, privateAddressFailure } from '../../../core/health/address-failure.ts';
import { isInNetworks, parseIpAddress, parseCidr } from '../../http/client-address.ts';
import type { AllowedAddresses } from './allowed-addresses.ts';
import { HostAddresses, type HostResolver } from './host-addresses.ts';

type Networks = Parameters<typeof isInNetworks>[1];

const PROXIED_LOOKUP_TIMEOUT_MS = 1000;

/** Deprecated IPv4-compatible IPv6 addresses can embed any IPv4 address, but the parser classifies them as public. */
const IPV4_COMPATIBLE_NETWORKS = [parseCidr('::/96')].filter((network) => network !== undefined);

/** The destination is in a private network that the operator has not allowed. */
export class ForbiddenAddressError extends Error {}

export const portOf = ({ port, protocol }: Pick<URL, 'port' | 'protocol'>): number =>
  Number(port) || (protocol === 'https:' ? 443 : 80);

/** SSRF guard: user-configured destinations must be public, inside an allowed private network, or an allowed server. */
export class SsrfGuard {
  readonly #networks: Networks;
  readonly #resolve: HostResolver;
  readonly #servers: AllowedAddresses | undefined;
  /** Open connections to the allowed servers. */
  readonly #sockets = new Set<Socket>();

  constructor(networks: Networks, resolve: HostResolver = new HostAddresses().resolve, servers?: AllowedAddresses) {
    this.#networks = networks;
    this.#resolve = resolve;
    this.#servers = servers;
    if (servers) servers.onChange = () => this.#sockets.forEach((socket) => this.checkPeer(socket));
  }

  /** Whether every port of this address may be reached. */
  isAllowed(text: string): boolean {
    const address = parseIpAddress(text);
    if (address === undefined) return false;
    if (isInNetworks(address, this.#networks)) return true;
    return address.range() === 'unicast' && !isInNetworks(address, IPV4_COMPATIBLE_NETWORKS);
  }

  /** Checks an IP literal in a parsed URL. HTTP libraries skip `lookup` for literals. */
  checkHost(hostname: string, port: number): void {
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    if (isIP(host) !== 0) this.#choose(host, [{ address: host, family: isIP(host) }], port);
  }

  /**
   * For a host that a proxy will resolve. Networks with a mandatory proxy often have no public DNS, so a name that does
   * not resolve here in time is left to the proxy's own rules.
   */
  async checkProxiedHost(host: string, port: number): Promise<void> {
    if (isIP(host) !== 0) return this.checkHost(host, port);
    const addresses = await Promise.race([
      this.#resolve(host).catch(() => []),
      delay(PROXIED_LOOKUP_TIMEOUT_MS, [], { ref: false }),
    ]);
    // The proxy may take any of them.
    for (const address of addresses) this.#choose(host, [address], port);
  }

  /** DNS lookup for `connect`. The checked addresses are the ones connected to, which prevents DNS rebinding. */
  lookupFor(port: number): LookupFunction {
    return (host, options, callback) => {
      this.#resolve(host)
        .then((found) => this.#choose(host, found, port))
        .then(
          (addresses) => {
            const [first] = addresses;
            if (first === undefined) callback(new Error(`${host} has no address`), []);
            else if (options.all === true) callback(null, [...addresses]);
            else callback(null, first.address, first.family);
          },
          (error: unknown) => callback(error instanceof Error ? error : new Error(String(error)), []),
        );
    };
  }

  /** Closes a connection whose peer is not allowed, now or once its permission is withdrawn. Returns why it did. */
  checkPeer(socket: Socket): ForbiddenAddressError | undefined {
    const { remoteAddress: address = 'an unknown address', remotePort: port = 0 } = socket;
    if (this.isAllowed(address)) return undefined;
    if (this.#servers?.has({ address, port }) !== true) {
      socket.destroy();
      return this.#refusal(address, [address], port);
    }
    if (!this.#sockets.has(socket)) this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    return undefined;
  }

  /** Returns the addresses to connect to: the allowed servers among them, or else all, if none is refused. */
  #choose(host: string, found: readonly LookupAddress[], port: number): readonly LookupAddress[] {
    const refused = found.filter(({ address }) => !this.isAllowed(address));
    if (refused.length === 0) return found;
    const servers = refused.filter(({ address }) => this.#servers?.has({ address, port }));
    if (servers.length > 0) return servers;
    const addresses = refused.map(({ address }) => address);
    throw this.#refusal(host, addresses, port);
  }

  #refusal(host: string, addresses: readonly string[], port: number): ForbiddenAddressError {
    const allowable = addresses.filter((address) => this.#servers?.isAllowable({ address, port }));
    // Servers on a LAN often listen only on IPv4, although their names have both kinds of address.
    const address = allowable.find((each) => isIPv4(each)) ?? allowable[0];
    if (address !== undefined) return new ForbiddenAddressError(allowableAddressFailure({ address, port }));
    const [first = host] = addresses;
    const never = this.#servers?.explainRefusal({ address: first, port });
    return new ForbiddenAddressError(never ?? privateAddressFailure(host === first ? host : `${host} (${first})`));
  }
}
