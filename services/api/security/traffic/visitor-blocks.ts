import ipaddr from 'ipaddr.js';
import type { Pool } from 'pg';
import type { ClientBlock } from '../../../../contracts/api/security.ts';
import { loadClientBlocks } from '../../../../control/security/traffic/list-blocks.ts';

/** Whom the API refuses, as it was a moment ago: nobody waits for the database to be refused. */
export class VisitorBlocks {
  readonly #database: Pool;
  readonly #refusedCountries: ReadonlySet<string>;
  #blocks: readonly ClientBlock[] = [];
  #byAddress: ReadonlyMap<string, readonly ClientBlock[]> = new Map();

  constructor(database: Pool, refusedCountries: readonly string[]) {
    this.#database = database;
    this.#refusedCountries = new Set(refusedCountries);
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

  /** What operators refuse, to everybody there. @param source as an address is counted */
  findForAll(source: string | null, country: string | null): Pick<ClientBlock, 'expires_at'> | undefined {
    if (country !== null && this.#refusedCountries.has(country)) return { expires_at: null };
    const [text = ''] = (source ?? '').split('/');
    return this.#blocks.find(
      (block) =>
        block.made_by !== 'system' &&
        isInForce(block) &&
        (block.country === null ? isIn(text, block.address ?? '') : block.country === country),
    );
  }

  /** Of whoever has not signed in, for what somebody at the address has tried. */
  findForStrangers(source: string | null): ClientBlock | undefined {
    return this.#find(source, null);
  }

  /** Of one account or token at one address. */
  findFor(source: string | null, who: string): ClientBlock | undefined {
    return this.#find(source, who);
  }

  #find(source: string | null, who: string | null): ClientBlock | undefined {
    // Nearly always there are none.
    if (this.#byAddress.size === 0) return undefined;
    return this.#byAddress.get(source ?? '')?.find((block) => block.who === who && isInForce(block));
  }
}

const isInForce = ({ expires_at: expiresAt }: ClientBlock): boolean =>
  expiresAt === null || Date.parse(expiresAt) > Date.now();

function isIn(address: string, network: string): boolean {
  if (!ipaddr.isValid(address)) return false;
  const parsed = ipaddr.parse(address);
  const [text = '', bits] = network.split('/');
  const around = ipaddr.parse(text);
  return around.kind() === parsed.kind() && parsed.match(around, Number(bits ?? (around.kind() === 'ipv4' ? 32 : 128)));
}
