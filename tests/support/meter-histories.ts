/** Generates a meter's history together with the truth about it, from which a plain oracle adds up consumption. */
import * as fc from 'fast-check';
import { HOUR_MS, MINUTE_MS } from '../../core/time/units.ts';

const readings = { count: fc.integer({ min: 1, max: 25 }), minutes: fc.constantFrom(2, 7, 20, 55), use: fc.nat(9) };

export const meterEvent = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom('run', 'run', 'late', 'void', 'dropout'), ...readings }) },
  fc.record({ kind: fc.constant('gap'), minutes: fc.constantFrom(70, 130, 500, 1500, 3100), use: fc.nat(300) }),
  fc.record({ kind: fc.constantFrom('reset', 'rollover', 'new-meter', 'new-meter'), minutes: fc.constantFrom(3, 90) }),
);
export type MeterEvent = typeof meterEvent extends fc.Arbitrary<infer Value> ? Value : never;

export interface SentReading {
  readonly atMs: number;
  readonly value: number;
  /** Increases with every reset and every new meter. */
  readonly epoch: number;
  readonly kind: MeterEvent['kind'];
}

/** Below this, a jump back to the earlier value could as well be consumption. */
const MATURE = 10_000;

export function playMeter(startMs: number, events: readonly MeterEvent[]): readonly SentReading[] {
  let atMs = startMs;
  let value = 50_000;
  let highest = value;
  let epoch = 0;
  const sent: SentReading[] = [{ atMs, value, epoch, kind: 'run' }];
  for (const event of events) {
    const { kind, minutes } = event;
    if ((kind === 'dropout' || kind === 'reset' || kind === 'rollover') && value < MATURE) continue;
    for (let index = 0; index < ('count' in event ? event.count : 1); index += 1) {
      atMs += minutes * MINUTE_MS;
      if ('use' in event) value += event.use;
      else {
        epoch += 1;
        highest = 2 * Math.max(highest, value);
        value = { reset: 0, rollover: 3, 'new-meter': highest }[event.kind];
      }
      // What gets deleted is wrong.
      const wrong = kind === 'void' ? value * 3 + index : undefined;
      sent.push({ atMs, value: kind === 'dropout' ? 0 : (wrong ?? value), epoch, kind });
    }
    if (kind === 'dropout') sent.push({ atMs: (atMs += 2 * MINUTE_MS), value, epoch, kind: 'run' });
  }
  return sent;
}

const hourOf = (atMs: number): number => Math.floor(atMs / HOUR_MS) * HOUR_MS;

/** What the meter has counted in a period, by the manual's rules. */
export function expectConsumption(sent: readonly SentReading[], fromMs: number, toMs: number) {
  const valid = sent.filter(({ kind }) => kind !== 'dropout' && kind !== 'void');
  let consumption: number | null = null;
  let estimated = false;
  for (const [index, { atMs, value, epoch }] of valid.entries()) {
    const before = valid[index - 1] ?? { atMs, value, epoch };
    const amount = epoch === before.epoch ? value - before.value : 0;
    const isGap = hourOf(atMs) - hourOf(before.atMs) > HOUR_MS;
    const startMs = isGap ? hourOf(before.atMs) + HOUR_MS : atMs;
    const endMs = isGap ? hourOf(atMs) + HOUR_MS : atMs + 1;
    const share = (Math.min(endMs, toMs) - Math.max(startMs, fromMs)) / (endMs - startMs);
    if (share <= 0) continue;
    consumption = (consumption ?? 0) + amount * share;
    estimated ||= isGap && (epoch !== before.epoch || (share < 1 && amount > 0));
  }
  return { consumption, estimated };
}
