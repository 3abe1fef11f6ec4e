import { finished } from 'node:stream';
import type { FastifyReply } from 'fastify';
import type { Actor } from '../../../../control/actor.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';

const MAX_RUNNING = 4;
/** One caller cannot take all slots. */
const MAX_PER_ACTOR = 2;
const RETRY_AFTER_S = 10;

/** Limits the exports and reports that one API process produces at a time. */
export class RunningExports {
  readonly #running = new Map<FastifyReply, Actor['name']>();

  /** Fails if the actor cannot start another one now. */
  check({ name }: Actor): Outcome<null> {
    const own = [...this.#running.values()].filter((each) => each === name).length;
    if (own < MAX_PER_ACTOR && this.#running.size < MAX_RUNNING) return { ok: true, value: null };
    const cause = own < MAX_PER_ACTOR ? 'too many' : `${own} of your`;
    const { error } = errorOutcome('quota-exceeded', `${cause} exports or reports are running: wait for one to end`);
    return { ok: false, error: { ...error, retryAfterS: RETRY_AFTER_S } };
  }

  /** Takes a slot until the response ends. The signal is aborted then, or when the client leaves. */
  admit(actor: Actor, reply: FastifyReply): Outcome<AbortSignal> {
    const free = this.check(actor);
    if (!free.ok) return free;
    const ended = new AbortController();
    this.#running.set(reply, actor.name);
    finished(reply.raw, () => {
      this.#running.delete(reply);
      ended.abort();
    });
    return { ok: true, value: ended.signal };
  }

  /** Breaks all transfers, which would otherwise delay the shutdown. */
  abortAll(): void {
    for (const reply of this.#running.keys()) breakTransfer(reply);
  }
}

/** Resets the connection: behind an HTTP/1.0 proxy, a normal close would look like the end of the file. */
export function breakTransfer({ raw }: FastifyReply): void {
  if (raw.socket?.destroyed === false) raw.socket.resetAndDestroy();
}
