/** First host number per role, starting at 127.1.0.1, so that roles do not overlap and none uses 127.0.0.1. */
const FIRST_HOSTS = { device: 0x010001, attacker: 0x020001, victim: 0x030001 } as const;
export type AddressRole = keyof typeof FIRST_HOSTS;
/** Addresses per role; keeps each role within its own /16 of 127.0.0.0/8. */
export const MAX_LOCAL_ADDRESSES = 65_000;

/** A sender's source address in 127.0.0.0/8, which is all loopback on Linux. */
export function localAddressOf(index: number, role: AddressRole = 'device'): string {
  const host = FIRST_HOSTS[role] + index;
  return `127.${(host >>> 16) & 255}.${(host >>> 8) & 255}.${host & 255}`;
}

/** Loopback source addresses can only reach IPv4 loopback targets, and only Linux provides more than 127.0.0.1. */
export function canBindLocalAddress(target: URL, platform: NodeJS.Platform): boolean {
  return platform === 'linux' && (target.hostname === 'localhost' || /^127(\.[0-9]+){3}$/.test(target.hostname));
}
