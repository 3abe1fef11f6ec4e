import { isPositionBefore, parsePlace, type Place } from './messages.ts';

/** The position up to which the client has received the alert stream. It never moves back within an epoch. */
export class StreamPosition {
  #current: Place | undefined;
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

  /** Advances the position. Returns the new one, or undefined if it is not ahead of the current one. */
  moveTo({ epoch, cursor }: Place): Place | undefined {
    const place = { epoch, cursor };
    if (this.#current?.epoch === epoch && !isPositionBefore(this.#current, place)) return undefined;
    this.#current = place;
    return place;
  }

  /** Clears the position, so that the next one is accepted even if it is earlier. */
  reset(): void {
    this.#current = undefined;
  }

  markLost(): void {
    this.#current = undefined;
    this.#isLost = true;
  }

  /** Returns whether the position was lost since the last call, and resets that flag. */
  takeLoss(): boolean {
    const wasLost = this.#isLost;
    this.#isLost = false;
    return wasLost;
  }
}
