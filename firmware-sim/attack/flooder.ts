import { pause } from '../pause.ts';
import { sendAttack } from './attempt.ts';
import type { AttackerOptions } from './attacker.ts';
import { ACCEPTED_OUTCOME } from './required-outcome.ts';
import { FloodAllowance } from './flood-allowance.ts';

export const FLOOD_CONNECTIONS = 16;
/** A burst ends after this many rejections; the flooder then pauses so that the rate limit refills. */
const MAX_BURST_REJECTIONS = 50;
const MAX_BURST_MS = 2000;
const BETWEEN_BURSTS_MS = 4000;

/** Sends bursts at full speed over many connections from one source address. */
export async function runFlooder(parts: AttackerOptions, stop: AbortSignal, abandon: AbortSignal): Promise<void> {
  const allowance = new FloodAllowance(performance.now());
  while (!stop.aborted) {
    const burst = new Burst(stop);
    const lanes = Array.from({ length: FLOOD_CONNECTIONS }, () => runLane(parts, allowance, burst, abandon));
    await Promise.all(lanes);
    await pause(BETWEEN_BURSTS_MS, stop);
  }
  const excess = allowance.excess(performance.now());
  if (excess > 0) parts.tally.recordOverLimit(parts.kind, excess);
}

class Burst {
  rejections = 0;
  readonly #startedMs = performance.now();
  readonly #stop: AbortSignal;

  constructor(stop: AbortSignal) {
    this.#stop = stop;
  }

  get isOver(): boolean {
    const isLong = performance.now() - this.#startedMs > MAX_BURST_MS;
    return this.#stop.aborted || isLong || this.rejections >= MAX_BURST_REJECTIONS;
  }
}

async function runLane(
  { kind, forge, connection, tally }: AttackerOptions,
  allowance: FloodAllowance,
  burst: Burst,
  abandon: AbortSignal,
): Promise<void> {
  while (!burst.isOver) {
    const attack = forge();
    const attempted = attack === undefined ? undefined : await sendAttack(connection, attack, abandon);
    if (attack === undefined || attempted === undefined) return;
    if (attempted.outcome.code === ACCEPTED_OUTCOME.code) allowance.recordAccepted();
    else burst.rejections += 1;
    allowance.recordPolicy(attempted.reply?.rateLimitPolicy);
    tally.record(kind, attempted.outcome, attack.required);
  }
}
