import { isIPv4 } from 'node:net';
import ipaddr from 'ipaddr.js';
import type { Logger } from '../log/logger.ts';

type Address = ipaddr.IPv4 | ipaddr.IPv6;
type Range = [Address, number];

/** IPv6 clients are grouped by /64, because one subscriber usually controls the whole prefix. */
const IPV6_PREFIX_BITS = 64;

/**
 * Parses an IP address or CIDR network. Returns undefined for invalid text and for ambiguous forms such as `010.0.0.1`
 * and `10.1`.
 */
export function parseCidr(text: string): Range | undefined {
  const withBits = text.includes('/') ? text : `${text}/${text.includes(':') ? 128 : 32}`;
  const isValid = withBits.includes(':')
    ? ipaddr.isValidCIDR(withBits)
    : ipaddr.IPv4.isValidCIDRFourPartDecimal(withBits);
  return isValid ? ipaddr.parseCIDR(withBits) : undefined;
}

export function isInNetworks(address: Address, networks: readonly Range[]): boolean {
  return networks.some(([network, bits]) => network.kind() === address.kind() && address.match(network, bits));
}

const MAX_CACHED_PEERS = 10_000;
const WARNING_INTERVAL_MS = 3_600_000;

/** Parses an IP address. An IPv4-mapped IPv6 address is returned as IPv4. */
export function parseIpAddress(text: string): Address | undefined {
  // The library tries each notation in turn, and does so three times.
  if (isIPv4(text)) return new ipaddr.IPv4(text.split('.').map(Number));
  return ipaddr.isValid(text) ? ipaddr.process(text) : undefined;
}

/**
 * Parses an entry of X-Forwarded-For, to which some proxies add a port, brackets or quotes. Without brackets, a port that
 * could be the last group of an IPv6 address is read as that.
 */
function parseForwardedAddress(entry: string): Address | undefined {
  const text = entry.replace(/^"(.*)"$/, '$1');
  return parseIpAddress(text) ?? parseIpAddress(text.replace(/:\d{1,5}$/, '').replace(/^\[(.*)\]$/, '$1'));
}

/** Returns the key for rate limits and blocks: the address for IPv4, its /64 for IPv6. */
export function rateLimitKeyOfAddress(address: Address): string {
  if (address.kind() === 'ipv4') return address.toString();
  const bytes = address.toByteArray();
  const network = bytes.map((byte, index) => (index < IPV6_PREFIX_BITS / 8 ? byte : 0));
  return `${ipaddr.fromByteArray(network).toString()}/${IPV6_PREFIX_BITS}`;
}

/**
 * Resolves a request's client address: the peer or, if that is a trusted proxy, the last untrusted address in
 * X-Forwarded-For. Earlier entries may be forged.
 */
export class ClientAddressResolver {
  readonly #trusted: readonly Range[];
  readonly #sources = new Map<string, string>();
  readonly #log: Pick<Logger, 'warn'> | undefined;
  #warnedMs = -Infinity;

  constructor(trustedProxies: readonly Range[], log?: Pick<Logger, 'warn'>) {
    this.#trusted = trustedProxies;
    this.#log = log;
  }

  /** Returns the client's key for rate limits and blocks; undefined if the peer has no address. */
  sourceOf(peer: string, forwardedFor: string): string | undefined {
    // Without trusted proxies the result depends only on the peer, so it can be cached.
    const cached = this.#trusted.length === 0 ? this.#sources.get(peer) : undefined;
    if (cached !== undefined) return cached;
    const address = this.find(peer, forwardedFor);
    if (address === undefined) return undefined;
    const source = rateLimitKeyOfAddress(address);
    if (this.#trusted.length === 0) {
      if (this.#sources.size >= MAX_CACHED_PEERS) this.#sources.clear();
      this.#sources.set(peer, source);
    }
    return source;
  }

  isTrustedProxy(peer: string): boolean {
    const address = this.#trusted.length === 0 ? undefined : parseIpAddress(peer);
    return address !== undefined && isInNetworks(address, this.#trusted);
  }

  find(peer: string, forwardedFor: string): Address | undefined {
    const hops = [...forwardedFor.split(',').map((hop) => hop.trim()), peer];
    let nearest: Address | undefined;
    for (let index = hops.length - 1; index >= 0; index -= 1) {
      const entry = hops[index] ?? '';
      const address = parseForwardedAddress(entry);
      if (address === undefined) {
        if (nearest !== undefined && forwardedFor !== '') this.#warnOfEntry(nearest, entry);
        return nearest;
      }
      nearest = address;
      if (!isInNetworks(address, this.#trusted)) return address;
    }
    return nearest;
  }

  #warnOfEntry(proxy: Address, entry: string): void {
    if (performance.now() - this.#warnedMs < WARNING_INTERVAL_MS) return;
    this.#warnedMs = performance.now();
    this.#log?.warn(
      { proxy: proxy.toString(), entry: entry.slice(0, 64) },
      "a trusted proxy's X-Forwarded-For entry is not an IP address, so its clients share its rate limits and blocks",
    );
  }
}
