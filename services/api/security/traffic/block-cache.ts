import ipaddr from 'ipaddr.js';
import type { Pool } from 'pg';
import type { ClientBlock } from '../../../../contracts/api/security.ts';
import { loadClientBlocks } from '../../../../control/security/traffic/block-client.ts';

/** In-memory copy of the API blocks, so that checking a request needs no database query. */
export class ClientBlockCache {
  readonly #database: Pool;
  readonly #blockedCountries: ReadonlySet<string>;
  #blocks: readonly ClientBlock[] = [];
  #byAddress: ReadonlyMap<string, readonly ClientBlock[]> = new Map();

  constructor(database: Pool, blockedCountries: readonly string[]) {
    this.#database = database;
    this.#blockedCountries = new Set(blockedCountries);
  }

  get size(): number {
    return this.#blocks.length;
  }

  async refresh(): Promise<void> {
    this.#blocks = await loadClientBlocks(this.#database);
    const byAddress = new Map<string, ClientBlock[]>();
    for (const block of this.#blocks) {
      if (block.made_by !== 'system' || block.address === null) continue;
      byAddress.set(block.address, [...(byAddress.get(block.address) ?? []), block]);
    }
    this.#byAddress = byAddress;
  }

  /**
   * Finds an operator or country block, which applies to everyone.
   * @param source IPv4 address or IPv6 /64
   */
  findForAll(source: string | null, country: string | null): Pick<ClientBlock, 'expires_at'> | undefined {
    if (country !== null && this.#blockedCountries.has(country)) return { expires_at: null };
    const [text = ''] = (source ?? '').split('/');
    return this.#blocks.find(
      (block) =>
        block.made_by !== 'system' &&
        isActive(block) &&
        (block.country === null ? isInNetwork(text, block.address ?? '') : block.country === country),
    );
  }

  findForAnonymous(source: string | null): ClientBlock | undefined {
    return this.#find(source, null);
  }

  findFor(source: string | null, who: string): ClientBlock | undefined {
    return this.#find(source, who);
  }

  #find(source: string | null, who: string | null): ClientBlock | undefined {
    // Fast path: there are usually no blocks.
    if (this.#byAddress.size === 0) return undefined;
    return this.#byAddress.get(source ?? '')?.find((block) => block.who === who && isActive(block));
  }
}

const isActive = ({ expires_at: expiresAt }: ClientBlock): boolean =>
  expiresAt === null || Date.parse(expiresAt) > Date.now();

function isInNetwork(address: string, network: string): boolean {
  if (!ipaddr.isValid(address)) return false;
  const parsed = ipaddr.parse(address);
  const [text = '', bits] = network.split('/');
  const around = ipaddr.parse(text);
  return around.kind() === parsed.kind() && parsed.match(around, Number(bits ?? (around.kind() === 'ipv4' ? 32 : 128)));
}
