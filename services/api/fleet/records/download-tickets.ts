import { createHash, randomBytes } from 'node:crypto';
import { TICKET_TTL_S } from '../../../../contracts/api/endpoints/records.ts';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import type { Actor } from '../../../../control/actor.ts';
import type { ReadingsExport } from '../../../../control/fleet/records/export-readings.ts';
import type { AlertExport } from '../../../../control/seismic/export-file.ts';
import type { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../../platform/redis/open-redis.ts';

interface Download {
  readonly actor: Actor;
  readonly plan: ReadingsExport | AlertExport;
}

/**
 * Single-use tickets for browser downloads, which cannot send a bearer token. Sealed, so that write access to Redis
 * does not grant access to readings.
 */
export class DownloadTickets {
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;

  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async issue(download: Download): Promise<string> {
    const ticket = randomBytes(32).toString('base64url');
    const context = contextOf(ticket);
    const sealed = this.#keyRing.seal(JSON.stringify(download), context);
    await this.#redis.set(redisKeys.downloadTicket(context.row), sealed, 'EX', TICKET_TTL_S);
    return ticket;
  }

  /** Returns undefined for a ticket that is unknown, used or expired. */
  async redeem(ticket: string): Promise<Download | undefined> {
    const context = contextOf(ticket);
    const sealed = await this.#redis.getdel(redisKeys.downloadTicket(context.row));
    return sealed === null ? undefined : (JSON.parse(this.#keyRing.open(sealed, context)) as Download);
  }
}

function contextOf(ticket: string) {
  return { table: 'downloads', column: 'ticket', row: createHash('sha256').update(ticket).digest('hex') };
}
