/** Width of a slot, in microseconds. */
const SLOT_US = 100_000;
const SLOTS = 1024;

interface Timer {
  /** Unix microseconds. */
  readonly dueUs: number;
  /** The slot for the due time, or the current slot if the timer was already overdue when set. */
  readonly slot: Set<string>;
}

/**
 * Hashed timing wheel with one timer per key. Setting a timer is O(1). A timer due more than one revolution (102 s)
 * ahead is skipped once per revolution.
 */
export class TimerWheel {
  /** Slots are allocated lazily, because a wheel may hold few timers. */
  readonly #slots: (Set<string> | undefined)[] = Array<undefined>(SLOTS).fill(undefined);
  readonly #timers = new Map<string, Timer>();
  /** Every timer due before this time has fired. */
  #nowUs = -Infinity;

  get size(): number {
    return this.#timers.size;
  }

  /** @param dueUs Unix microseconds; a timer in the past fires with the next advance */
  set(key: string, dueUs: number): void {
    this.delete(key);
    const slot = (this.#slots[slotIndex(tickOf(Math.max(dueUs, this.#nowUs)))] ??= new Set());
    this.#timers.set(key, { dueUs, slot });
    slot.add(key);
  }

  delete(key: string): void {
    this.#timers.get(key)?.slot.delete(key);
    this.#timers.delete(key);
  }

  /**
   * Removes and returns the keys due before `nowUs`, ordered by time and then key. Returns none if time went backwards.
   */
  advance(nowUs: number): readonly string[] {
    if (nowUs < this.#nowUs) return [];
    const last = tickOf(nowUs);
    const first = Math.max(tickOf(this.#nowUs), last - SLOTS + 1);
    this.#nowUs = nowUs;
    const due: (readonly [string, number])[] = [];
    for (let tick = first; tick <= last && this.#timers.size > 0; tick += 1) {
      const slot = this.#slots[slotIndex(tick)];
      if (slot === undefined) continue;
      for (const key of slot) {
        const dueUs = this.#timers.get(key)?.dueUs ?? Infinity;
        if (dueUs < nowUs) due.push([key, dueUs]);
      }
    }
    for (const [key] of due) this.delete(key);
    return due.sort(([a, aUs], [b, bUs]) => aUs - bUs || (a < b ? -1 : 1)).map(([key]) => key);
  }
}

function slotIndex(tick: number): number {
  return ((tick % SLOTS) + SLOTS) % SLOTS;
}

function tickOf(timeUs: number): number {
  return Math.floor(timeUs / SLOT_US);
}
