import { isAlertSeenBy, SELECT_ALERT, type StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { findQuorum } from './event-of-alert.ts';
import { AFTER_MS, EvidenceKeeper, type EvidenceStores } from './keep-evidence.ts';
import { StoredUpTo } from './stored-up-to.ts';

/** What devices hold back before they send it. */
const ON_ITS_WAY_MS = 5000;
/** So long behind its last vote there is something to look at, though more is to come. */
const FIRST_LOOK_MS = 12_000;
/** A quorum that goes on for longer is kept as it is. */
const LONGEST_MS = 600_000;
const MOST_AT_ONCE = 100;

/** Copies the readings around each alert while they are kept: once a while after it began, for whoever looks, and once when they are all stored. */
export class KeepEvidenceLoop {
  readonly #stores: EvidenceStores;
  readonly #storedUpTo: StoredUpTo;
  readonly #keeper: EvidenceKeeper;

  constructor(stores: EvidenceStores, shards: readonly number[]) {
    this.#stores = stores;
    this.#storedUpTo = new StoredUpTo(stores.redis, shards);
    this.#keeper = new EvidenceKeeper(stores);
  }

  async pass(stop?: AbortSignal): Promise<void> {
    const { rows } = await this.#stores.read.query<StoredAlert>(
      `${SELECT_ALERT} WHERE a.evidence IN ('due', 'begun') AND ${isAlertSeenBy('$1')} ORDER BY a.raised_at LIMIT ${MOST_AT_ONCE}`,
      [null],
    );
    if (rows.length === 0) return;
    const storedMs = (await this.#storedUpTo.readMs()) - ON_ITS_WAY_MS;
    let fault: unknown;
    for (const alert of rows) {
      if (stop?.aborted === true) return;
      // One that fails again and again must not keep the others waiting.
      await this.#look(alert, storedMs).catch((error: unknown) => (fault ??= error));
    }
    if (fault !== undefined) throw new Error('evidence of an alert was not kept', { cause: fault });
  }

  async #look(alert: StoredAlert, storedMs: number): Promise<void> {
    const found = findQuorum(alert);
    if (found === undefined) {
      if (storedMs >= alert.began_ms + AFTER_MS) await this.#keeper.keepDevice(alert, storedMs);
      return;
    }
    const isOver = alert.state !== 'active' || storedMs >= alert.raised_ms + LONGEST_MS;
    if (isOver && storedMs >= found.span.toMs) await this.#keeper.keepQuorum(alert, found, true);
    else if (alert.copied === 'due' && storedMs >= (found.votes.at(-1)?.ms ?? 0) + FIRST_LOOK_MS) {
      await this.#keeper.keepQuorum(alert, found, false);
    }
  }
}
