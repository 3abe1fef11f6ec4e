/** Tells a change from a second delivery, and dates changes that share a source time. The platform keeps one value per time. */

const MAX_ENTRIES = 8;
/** Messages that share a time in whole seconds arrive within about this long. */
const BURST_S = 1.5;
/** A source that delivers its values later than this is uploading a log, whose times must be kept. */
const MAX_LIVE_LAG_S = 30;
const STEP_S = 0.001;
const STEP_IN_MESSAGE_S = 1e-6;

/** Times are Unix seconds. */
export interface ReceivedValue {
  readonly value: number | boolean | string;
  readonly sourceTime: number;
  readonly arrival: number;
  /** Fingerprint of the message. */
  readonly payload: string;
}

export interface DeliveryTraits {
  readonly retained?: boolean | undefined;
  readonly isBacklog?: boolean | undefined;
  /** The source may have set this value from a timer, in a message that is identical to an earlier one. */
  readonly isTimeout: boolean;
  /** The same message has just given another value for this time. */
  readonly isFurther?: boolean | undefined;
}

export class ValueHistory {
  readonly #entries: (ReceivedValue & { readonly time: number })[] = [];

  get latestTime(): number {
    return Math.max(0, ...this.#entries.map(({ time }) => time));
  }

  /** Returns the time under which to store the value, or undefined if it was received before. */
  add(received: ReceivedValue, traits: DeliveryTraits): number | undefined {
    const { sourceTime, arrival } = received;
    const preceding = this.#entries.filter((entry) => entry.sourceTime <= sourceTime);
    const isNewest = preceding.length === this.#entries.length;
    if (this.#isRepeat(received, traits, isNewest)) return undefined;
    const latest = preceding.toSorted((a, b) => a.time - b.time).at(-1);
    let time = sourceTime;
    if (latest !== undefined && traits.isFurther === true) time = Math.max(time, latest.time + STEP_IN_MESSAGE_S);
    else if (latest !== undefined && latest.time >= sourceTime) {
      const isLive = isNewest && traits.isBacklog !== true && latest.arrival - latest.time <= MAX_LIVE_LAG_S;
      time = Math.max(latest.time + STEP_S, isLive ? arrival : 0);
    }
    if (this.#entries.push({ ...received, time }) > MAX_ENTRIES) this.#entries.shift();
    return time;
  }

  #isRepeat({ value, sourceTime, arrival, payload }: ReceivedValue, traits: DeliveryTraits, isNewest: boolean) {
    const sameTime = this.#entries.filter((entry) => entry.sourceTime === sourceTime);
    const equal = sameTime.filter((entry) => entry.value === value);
    if (equal.length === 0) return false;
    if (traits.isFurther === true && sameTime.at(-1)?.arrival === arrival) return false;
    if (sameTime.at(-1)?.value === value || !isNewest || traits.retained === true) return true;
    // The value returns to an earlier one. That may be an alarm, or the source's clock may be coarse or stuck.
    const isClockStill = sameTime.some((entry) => entry.arrival - (sameTime[0]?.arrival ?? 0) > BURST_S);
    if (value === true || isClockStill || traits.isTimeout) return false;
    // Only a late copy of a message from a burst is a second delivery.
    const copy = equal.findLast((entry) => entry.payload === payload);
    return copy !== undefined && arrival - copy.arrival > BURST_S;
  }
}
