import { NOT_TOLD, type Told } from '../../../core/place-warning/decide.ts';

/** The names of the two hashes in `redisKeys`. */
export type LedgerHash = 'pushLevels' | 'pushClosings';

/** The level of a subscriber whose warning was withdrawn. */
const WITHDRAWN = 99;

/** What each subscriber was told about one earthquake, as numbers that only rise, so that copies merge by maximum. */
export class PushLedger {
  readonly #hashes = { pushLevels: new Map<string, number>(), pushClosings: new Map<string, number>() };

  get isEmpty(): boolean {
    return this.#hashes.pushLevels.size === 0;
  }

  toldOf(id: string): Told {
    const level = this.#hashes.pushLevels.get(id);
    if (level === undefined) return NOT_TOLD;
    if (level === WITHDRAWN) return { level, end: 'withdrawn' };
    const isClosed = level === this.#hashes.pushClosings.get(id);
    return { level, end: isClosed ? 'closed' : undefined };
  }

  /** Returns whether the number has risen. */
  raise(hash: LedgerHash, id: string, level: number): boolean {
    const isHigher = level > (this.#hashes[hash].get(id) ?? 0);
    if (isHigher) this.#hashes[hash].set(id, level);
    return isHigher;
  }
}

/** A closing is stored with the level that it closed, so a higher level reopens the warning. */
export const toLedgerEntry = ({ level, end }: Told): readonly [LedgerHash, number] =>
  end === 'closed' ? ['pushClosings', level] : ['pushLevels', end === 'withdrawn' ? WITHDRAWN : level];
