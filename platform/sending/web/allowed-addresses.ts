import { networkInterfaces } from 'node:os';
import type { ServerAddress } from '../../../core/health/address-failure.ts';
import { parseIpAddress } from '../../http/client-address.ts';
import type { Supervisor } from '../../lifecycle/supervisor.ts';

const PRIVATE_RANGES = ['private', 'loopback', 'carrierGradeNat', 'uniqueLocal'];
/** Cloud metadata services that are not at a link-local address. */
const METADATA_ADDRESSES = ['100.100.100.200', 'fd00:ec2::254', 'fd20:ce::254'];

export const canonicalAddressOf = (text: string): string | undefined => parseIpAddress(text)?.toString();

export const listOwnAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((each = []) =>
    each.flatMap(({ address }) => canonicalAddressOf(address) ?? []),
  );

/** Why the console can never allow this server; undefined if it can. */
export function explainUnallowable(
  { address, port }: ServerAddress,
  ports: Pick<Supervisor, 'localPorts' | 'storePorts'> | undefined,
): string | undefined {
  const parsed = parseIpAddress(address);
  if (parsed === undefined) return `${address} is not an IP address`;
  const range = parsed.range();
  if (range === 'unicast') return `${address} is a public address, which needs no permission`;
  if (!PRIVATE_RANGES.includes(range) || METADATA_ADDRESSES.includes(parsed.toString()))
    return `${address} is a link-local or reserved address, which can never be allowed: use the server's address on your LAN`;
  const isLocal = (): boolean => range === 'loopback' || listOwnAddresses().includes(parsed.toString());
  if (ports?.storePorts.includes(port) === true || (ports?.localPorts.includes(port) === true && isLocal()))
    return `port ${port} is one of Telltale's own, which can never be allowed: check the port of your server`;
  return undefined;
}

/** The private servers that an admin has allowed in the console. */
export class AllowedAddresses {
  /** Called when the list has changed. */
  onChange: () => void = () => undefined;
  readonly #supervisor: Supervisor | undefined;
  readonly #mayGrow: boolean;
  #servers: readonly ServerAddress[] = [];

  /** @param hasNetworksSetting whether a setting names the allowed networks, so that the console adds none */
  constructor(supervisor: Supervisor | undefined, hasNetworksSetting: boolean) {
    this.#supervisor = supervisor;
    this.#mayGrow = supervisor !== undefined && !hasNetworksSetting;
  }

  /** Checks each server again, because Telltale's ports may have changed since it was allowed. */
  replace(servers: readonly ServerAddress[]): void {
    this.#servers = servers.filter((server) => explainUnallowable(server, this.#supervisor) === undefined);
    this.onChange();
  }

  has({ address, port }: ServerAddress): boolean {
    return this.#servers.some((each) => each.port === port && each.address === canonicalAddressOf(address));
  }

  /** Why the console, where it decides, would never allow this server. */
  explainRefusal(server: ServerAddress): string | undefined {
    return this.#mayGrow ? explainUnallowable(server, this.#supervisor) : undefined;
  }

  /** Whether the console would allow this server if an admin asked. */
  isAllowable(server: ServerAddress): boolean {
    return this.#mayGrow && explainUnallowable(server, this.#supervisor) === undefined;
  }
}
