import { isPositionBefore, parsePlace, type AlertMessage, type Place } from './messages.ts';

/** The number of changes that a server retains by default; older ones are not replayed. */
const MAX_EARLY_ALERTS = 10_000;

/**
 * The position up to which the client has received the alert stream. It never moves back within an epoch.
 *
 * A connection that lacks the client's token advances a separate public position, so that the private changes of that
 * time can be replayed later.
 */
export class StreamPosition {
  #current: Place | undefined;
  #public: Place | undefined;
  /** By alert id, the last transition emitted ahead of `current`. The replay must not repeat it or an earlier one. */
  readonly #early = new Map<string, Place>();
  /** True if a position existed but cannot be resumed from. */
  #isLost: boolean;

  /** @param saved a persisted position; an invalid one counts as lost */
  constructor(saved: unknown) {
    this.#current = parsePlace(saved);
    this.#isLost = this.#current === undefined && (saved ?? undefined) !== undefined;
  }

  /** Undefined until the first position is known. */
  get current(): Place | undefined {
    return this.#current;
  }

  /** Where a connection without the token resumes. */
  get public(): Place | undefined {
    return isAhead(this.#public, this.#current) ? this.#public : this.#current;
  }

  /** Advances the position. Returns the new one, or undefined if it is not ahead of the current one. */
  moveTo({ epoch, cursor }: Place): Place | undefined {
    const place = { epoch, cursor };
    if (!isAhead(place, this.#current)) return undefined;
    this.#current = place;
    if (!isAhead(this.#public, place)) this.#forgetPublic();
    return place;
  }

  movePublicTo({ epoch, cursor }: Place): void {
    if (isAhead({ epoch, cursor }, this.public)) this.#public = { epoch, cursor };
  }

  /** Returns false for a transition that was already emitted or superseded. Call it before advancing the position. */
  admit(alert: AlertMessage, isAnonymous: boolean): boolean {
    const { alert_id: id, epoch, cursor } = alert;
    if (!isAnonymous) return isAhead(alert, this.#current) && isAhead(alert, this.#early.get(id));
    if (!isAhead(alert, this.public)) return false;
    this.#early.delete(id);
    this.#early.set(id, { epoch, cursor });
    const [oldest = id] = this.#early.keys();
    if (this.#early.size > MAX_EARLY_ALERTS) this.#early.delete(oldest);
    return true;
  }

  /** Clears the position, so that the next one is accepted even if it is earlier. */
  reset(): void {
    this.#current = undefined;
    this.#forgetPublic();
  }

  markLost(): void {
    this.reset();
    this.#isLost = true;
  }

  /** Returns whether the position was lost since the last call, and resets that flag. */
  takeLoss(): boolean {
    const wasLost = this.#isLost;
    this.#isLost = false;
    return wasLost;
  }

  #forgetPublic(): void {
    this.#public = undefined;
    this.#early.clear();
  }
}

/** Positions of different epochs cannot be compared, so the one that was received later, `place`, counts as ahead. */
function isAhead(place: Place | undefined, other: Place | undefined): boolean {
  return place !== undefined && (other?.epoch !== place.epoch || isPositionBefore(other, place));
}
