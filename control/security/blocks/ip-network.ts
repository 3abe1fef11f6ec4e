import ipaddr from 'ipaddr.js';
import { successResult, failureResult, type Result } from '../../../core/result.ts';

/** Blocking a shorter prefix than this is usually a mistake and needs confirmation. */
const MIN_PREFIX_BITS = { ipv4: 8, ipv6: 16 } as const;
/** All addresses with the same IPv6 prefix of this length count as one sender. */
const IPV6_SENDER_BITS = 64;

export interface IpNetwork {
  /** Canonical CIDR form, as in PostgreSQL: `192.0.2.7/32`, `2001:db8::/64`. */
  readonly text: string;
  readonly address: ipaddr.IPv4 | ipaddr.IPv6;
  readonly bits: number;
}

/** Parses an IP address or CIDR network into canonical form. */
export function parseNetwork(text: string): Result<IpNetwork, string> {
  const [addressText = '', bitsText, ...rest] = text.split('/');
  if (rest.length > 0 || addressText.includes('%')) return notANetwork(text);
  const isIpv4 = ipaddr.IPv4.isValidFourPartDecimal(addressText);
  if (!isIpv4 && !ipaddr.IPv6.isValid(addressText)) return notANetwork(text);
  const address = isIpv4 ? ipaddr.IPv4.parse(addressText) : ipaddr.IPv6.parse(addressText);
  if (address instanceof ipaddr.IPv6 && address.isIPv4MappedAddress()) {
    return failureResult(
      `${text} is an IPv4 address that is written as IPv6: write ${address.toIPv4Address().toString()}`,
    );
  }
  const all = isIpv4 ? 32 : 128;
  if (bitsText !== undefined && !/^(0|[1-9][0-9]{0,2})$/.test(bitsText)) return notANetwork(text);
  const bits = bitsText === undefined ? all : Number(bitsText);
  if (bits > all) return notANetwork(text);
  const network = networkOf(address, bits);
  const canonical = `${network.toString()}/${bits}`;
  if (!isIpv4 && bits > IPV6_SENDER_BITS) {
    const sender = networkOf(address, IPV6_SENDER_BITS).toString();
    return failureResult(`all addresses of an IPv6 /64 count as one sender: write ${sender}/${IPV6_SENDER_BITS}`);
  }
  if (network.toString() !== address.toString()) {
    return failureResult(`${text} has bits beyond its prefix: did you mean ${canonical}?`);
  }
  return successResult({ text: canonical, address: network, bits });
}

export function isWideNetwork({ address, bits }: IpNetwork): boolean {
  return bits < MIN_PREFIX_BITS[address.kind()];
}

/** @param source an IPv4 address, or the /64 of an IPv6 address */
export function networkContains({ address, bits }: IpNetwork, source: string): boolean {
  const [text = ''] = source.split('/');
  if (!ipaddr.isValid(text)) return false;
  const other = ipaddr.parse(text);
  return other.kind() === address.kind() && other.match(address, bits);
}

function networkOf(address: ipaddr.IPv4 | ipaddr.IPv6, bits: number): ipaddr.IPv4 | ipaddr.IPv6 {
  const bytes = address.toByteArray().map((byte, index) => {
    const kept = Math.min(8, Math.max(0, bits - index * 8));
    return byte & (0xff << (8 - kept)) & 0xff;
  });
  return ipaddr.fromByteArray(bytes);
}

function notANetwork(text: string): Result<never, string> {
  return failureResult(`${text} is not an address or network, such as 192.0.2.7, 10.0.0.0/8 or 2001:db8::/64`);
}
