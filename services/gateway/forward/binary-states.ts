import { z } from 'zod';
import type { QueueEntry, ScalarSeries } from '../queue/entry.ts';

export const binaryStateSchema = z.object({
  device: z.string(),
  metric: z.string(),
  value: z.boolean(),
  timeUs: z.number(),
  /** `live`: on its way. `missed`: too old for the live lane, so it must be restated. */
  delivery: z.enum(['live', 'delivered', 'missed']),
});
export type BinaryState = z.output<typeof binaryStateSchema>;

const isBinary = (series: QueueEntry['series'][number]): series is ScalarSeries & { v: boolean } =>
  'v' in series && typeof series.v === 'boolean';

/**
 * The latest value of each binary metric. Smoke and leak sensors send only changes, so an alarm from during an outage
 * would otherwise wait at the end of the backlog.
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
      if (!isBinary(each)) continue;
      const key = `${device} ${each.n}`;
      const known = this.#states.get(key);
      // A state from the future was stamped by a wrong clock, and must not mask later changes.
      if (known !== undefined && known.timeUs > each.t && known.timeUs <= nowUs + 30e6) continue;
      if (known?.timeUs === each.t && known.delivery === 'delivered') continue;
      this.#states.set(key, { device, metric: each.n, value: each.v, timeUs: each.t, delivery });
    }
  }

  /** Returns the states that missed the live lane, each once. */
  takeMissed(): BinaryState[] {
    const missed = this.list().filter(({ delivery }) => delivery === 'missed');
    for (const state of missed) state.delivery = 'delivered';
    return missed;
  }

  /** Marks the values of these metrics that are on for restating: a rule saved after they were sent has not seen them. */
  restateAlarms(metrics: readonly string[]): void {
    for (const state of this.#states.values())
      if (state.value && metrics.includes(state.metric)) state.delivery = 'missed';
  }

  /** Whether this value is newer than the last known one and differs from it. */
  isChange(device: string, metric: string, value: number | boolean, timeUs: number): boolean {
    const known = this.#states.get(`${device} ${metric}`);
    return known !== undefined && known.value !== value && known.timeUs < timeUs;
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
