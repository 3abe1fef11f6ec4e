import { randomBytes } from 'node:crypto';
import { parseLatestAlertRecord, type LatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import { TRANSITION_FIELD } from '../../../contracts/alerts/alert-transition.ts';
import { parseCursor, type StreamCursor } from '../../../contracts/alerts/cursor.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';

export interface StreamEndPosition {
  readonly epoch: string;
  readonly end: StreamCursor;
  /** Number of entries ever added to the stream. */
  readonly added: number;
  /** Number of entries that the stream still holds. */
  readonly length: number;
}

export interface RawStreamEntry {
  readonly at: StreamCursor;
  readonly json: string | undefined;
}

const PAGE_SIZE = 1000;
const SCAN_COUNT = 500;
const EPOCH_BYTES = 9;

/** Reads the alert stream in Redis. Methods reject if Redis is unavailable. */
export class AlertStreamReader {
  readonly #redis: Redis;
  readonly #settle: RedisScript;

  constructor(redis: Redis) {
    this.#redis = redis;
    this.#settle = defineLuaScript(redis, 'ttSettleAlertEpoch', 'settle-epoch.lua', import.meta.url);
  }

  /**
   * @param seen the caller's epoch and last cursor
   * @param hasGap true if entries after that cursor are missing, which starts a new epoch
   */
  async end(seen: { readonly epoch: string; readonly end: StreamCursor }, hasGap = false): Promise<StreamEndPosition> {
    const newEpoch = randomBytes(EPOCH_BYTES).toString('base64url');
    const reply = await this.#settle(
      [redisKeys.alerts, redisKeys.alertEpoch],
      [seen.epoch, seen.end.ms, seen.end.seq, newEpoch, hasGap ? '1' : '0'],
    );
    const [epoch, end, added, length] = Array.isArray(reply) ? (reply as unknown[]) : [];
    return { epoch: String(epoch), end: cursorOf(String(end)), added: Number(added), length: Number(length) };
  }

  /** One page of entries after the cursor, oldest first. */
  async after({ ms, seq }: StreamCursor): Promise<readonly RawStreamEntry[]> {
    return (await this.#redis.xrange(redisKeys.alerts, `(${ms}-${seq}`, '+', 'COUNT', PAGE_SIZE)).map(rawEntry);
  }

  /** The last `count` entries, oldest first. */
  async last(count: number): Promise<readonly RawStreamEntry[]> {
    const newestFirst: RawStreamEntry[] = [];
    let before = '+';
    while (newestFirst.length < count) {
      const pageSize = Math.min(PAGE_SIZE, count - newestFirst.length);
      const page = await this.#redis.xrevrange(redisKeys.alerts, before, '-', 'COUNT', pageSize);
      newestFirst.push(...page.map(rawEntry));
      const last = page.at(-1)?.[0];
      if (last === undefined || page.length < pageSize) break;
      before = `(${last}`;
    }
    return newestFirst.reverse();
  }

  async records(): Promise<readonly LatestAlertRecord[]> {
    const records: LatestAlertRecord[] = [];
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.alertRecords, cursor, 'COUNT', SCAN_COUNT);
      for (let i = 1; i < flat.length; i += 2) {
        const record = parseLatestAlertRecord(flat[i] ?? '');
        if (record !== undefined) records.push(record);
      }
      cursor = next;
    } while (cursor !== '0');
    return records;
  }
}

function rawEntry([id, fields]: [id: string, fields: string[]]): RawStreamEntry {
  const at = fields.findIndex((name, index) => index % 2 === 0 && name === TRANSITION_FIELD);
  return { at: cursorOf(id), json: at < 0 ? undefined : fields[at + 1] };
}

function cursorOf(id: string): StreamCursor {
  const cursor = parseCursor(id);
  if (cursor === undefined) throw new Error(`Redis returned ${id} instead of a cursor`);
  return cursor;
}
