import { z } from 'zod';
import type { QueueEntry, ScalarSeries } from '../queue/entry.ts';

export const binaryStateSchema = z.object({
  device: z.string(),
  metric: z.string(),
  value: z.boolean(),
  timeUs: z.number(),
  /** Time of the last restatement of this metric, whatever its value was. */
  restatedUs: z.number().optional(),
  /** The platform has already had this value, and the sensor has not sent it again. */
  isRepeat: z.literal(true).optional(),
  /** `live`: on its way. `missed`: delayed, so it must be restated. */
  delivery: z.enum(['live', 'delivered', 'missed']),
});
export type BinaryState = z.output<typeof binaryStateSchema>;

const isBinary = (series: QueueEntry['series'][number]): series is ScalarSeries & { v: boolean } =>
  'v' in series && typeof series.v === 'boolean';

/**
 * The latest value of each binary metric. Doors, smoke and leak sensors send only changes, so after a delay the gateway
 * restates the value with the current time. That tells a rule how long it has held, and overtakes a backlog.
 */
export class BinaryStates {
  readonly #states = new Map<string, BinaryState>();

  constructor(saved: readonly BinaryState[] = []) {
    for (const state of saved) {
      const delivery = state.delivery === 'live' ? 'missed' : state.delivery;
      this.#states.set(`${state.device} ${state.metric}`, { ...state, delivery });
    }
  }

  list(): BinaryState[] {
    return [...this.#states.values()];
  }

  /** Ignores readings older than the state, and does not reopen one that was delivered. */
  record({ device, series }: QueueEntry, delivery: BinaryState['delivery'], nowUs: number): void {
    for (const each of series) {
      if (!('v' in each)) continue;
      const key = `${device} ${each.n}`;
      const known = this.#states.get(key);
      if (!isBinary(each)) {
        // A newer number supersedes the boolean. Store it as a delivered `false` instead of deleting it: that is never
        // restated, and its timestamp stops an older boolean from being recorded again.
        if (known !== undefined && each.t > known.timeUs)
          this.#states.set(key, { ...known, value: false, timeUs: each.t, delivery: 'delivered' });
        continue;
      }
      if (known?.restatedUs === each.t) {
        if (known.value === each.v) known.delivery = delivery;
        continue;
      }
      // A state from the future was stamped by a wrong clock, and must not mask later changes.
      if (known !== undefined && known.timeUs > each.t && known.timeUs <= nowUs + 30e6) continue;
      const restatedUs = known?.restatedUs;
      // Rules skip a reading that is dated before a restatement, so it needs its own.
      const isMasked = restatedUs !== undefined && each.t < restatedUs && restatedUs <= nowUs + 30e6;
      if (known?.timeUs === each.t && (isMasked || known.delivery !== 'live')) continue;
      const state = { device, metric: each.n, value: each.v, timeUs: each.t, restatedUs, isRepeat: each.restated };
      this.#states.set(key, { ...state, delivery: isMasked ? 'missed' : delivery });
    }
  }

  /** Marks for restating the values that have been on their way since before `cutoffUs`. */
  markDelayed(cutoffUs: number): void {
    for (const state of this.#states.values()) {
      if (state.delivery === 'live' && Math.max(state.timeUs, state.restatedUs ?? 0) < cutoffUs)
        state.delivery = 'missed';
    }
  }

  /** Returns a restatement of each missed value, once. */
  takeRestatements(stampUs: () => number, mayRestate: (state: BinaryState) => boolean): QueueEntry[] {
    const entries: QueueEntry[] = [];
    for (const state of this.#states.values()) {
      if (state.delivery !== 'missed') continue;
      state.delivery = 'delivered';
      if (!mayRestate(state)) continue;
      state.restatedUs = stampUs();
      entries.push({
        device: state.device,
        series: [{ n: state.metric, u: null, t: state.restatedUs, v: state.value, restated: state.isRepeat }],
      });
    }
    return entries;
  }

  /** Marks the values of these metrics that are on for restating: a rule saved after they were sent has not seen them. */
  restateAlarms(metrics: readonly string[]): void {
    for (const state of this.#states.values()) {
      if (!state.value || !metrics.includes(state.metric)) continue;
      if (state.delivery === 'delivered') state.isRepeat = true;
      state.delivery = 'missed';
    }
  }

  find(device: string, metric: string): BinaryState | undefined {
    return this.#states.get(`${device} ${metric}`);
  }

  /** Exempts the known off values of one device, or of all, from restating: a new all-clear needs a new message. */
  skipOffValues(device?: string): void {
    for (const state of this.#states.values())
      if (!state.value && (device === undefined || state.device === device)) state.delivery = 'delivered';
  }

  retainDevices(isAdopted: (device: string) => boolean): void {
    for (const [key, { device }] of this.#states) if (!isAdopted(device)) this.#states.delete(key);
  }
}
