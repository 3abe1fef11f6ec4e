import { pause } from '../pause.ts';
import type { HttpConnection } from '../transport/http-connection.ts';
import type { AttackKind } from './attack-kind.ts';
import type { AttackTally } from './attack-tally.ts';
import { sendAttack } from './attempt.ts';
import type { AttackGenerator } from './attack.ts';

export interface AttackerOptions {
  readonly kind: AttackKind;
  readonly forge: AttackGenerator;
  readonly connection: HttpConnection;
  readonly tally: AttackTally;
}

/** Well below the device rate limit, which attacks also consume: a 429 must not mask the expected response. */
const PERIOD_MS = 200;

/** Sends attack requests sequentially at a fixed interval until stopped. */
export async function runAttacker(parts: AttackerOptions, stop: AbortSignal, abandon: AbortSignal): Promise<void> {
  const { kind, forge, connection, tally } = parts;
  // Stagger the attackers' start times.
  await pause(Math.random() * PERIOD_MS, stop);
  while (!stop.aborted) {
    const attack = forge();
    const attempted = attack === undefined ? undefined : await sendAttack(connection, attack, abandon);
    if (attack !== undefined && attempted !== undefined) tally.record(kind, attempted.outcome, attack.required);
    await pause(PERIOD_MS, stop);
  }
}
