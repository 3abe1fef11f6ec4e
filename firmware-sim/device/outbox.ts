import type { SignedEnvelope, PackSigner } from '../envelope/envelope.ts';
import type { NonceCounter } from '../fleet/nonce-counter.ts';
import type { Pack } from '../pack.ts';
import { abortableSleep } from '../pause.ts';
import type { Random } from '../random.ts';
import type { Transport } from '../transport/transport.ts';
import { nextDeliveryAction, type RetryState, type NextDeliveryAction } from './decide-step.ts';
import type { DeviceClock } from './device-clock.ts';
import type { OutboxObserver } from './outbox-observer.ts';

/** The server rejects envelopes older than 300 s; re-signing earlier leaves time for a last attempt. */
const SIGN_AGAIN_AFTER_MS = 240_000;
const DEFAULT_CAPACITY_PACKS = 10_000;

export interface OutboxOptions {
  readonly signer: Pick<PackSigner, 'sign'>;
  readonly nonces: NonceCounter;
  readonly clock: DeviceClock;
  readonly transport: Transport;
  readonly observer: OutboxObserver;
  readonly random: Random;
  readonly capacityPacks?: number;
}

interface Entry {
  readonly pack: Pack;
  readonly postedMs: number;
}

/** A device's FIFO send queue, with one pack in flight. A pack stays queued until it has a final outcome. */
export class Outbox {
  readonly #options: OutboxOptions;
  readonly #signal: AbortSignal;
  readonly #entries: Entry[] = [];
  #pumping: Promise<void> = Promise.resolve();
  #isPumping = false;

  /** Aborting `signal` stops all sending; queued packs remain unacknowledged. */
  constructor(options: OutboxOptions, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
  }

  get unacknowledgedReadings(): number {
    return this.#entries.reduce((sum, { pack }) => sum + pack.readings.length, 0);
  }

  post(pack: Pack): void {
    const { capacityPacks = DEFAULT_CAPACITY_PACKS, observer } = this.#options;
    if (this.#entries.length >= capacityPacks) {
      observer.overflowed(pack);
      return;
    }
    this.#entries.push({ pack, postedMs: performance.now() });
    if (!this.#isPumping) this.#pumping = this.#pump();
  }

  /** Resolves when the outbox is empty or the signal aborted. */
  async idle(): Promise<void> {
    await this.#pumping;
  }

  async #pump(): Promise<void> {
    this.#isPumping = true;
    for (let entry = this.#entries[0]; entry !== undefined; entry = this.#entries[0]) {
      if (!(await this.#settle(entry))) break;
      this.#entries.shift();
    }
    this.#isPumping = false;
  }

  /** Delivers one pack with retries. Returns false if aborted before a final outcome. */
  async #settle({ pack, postedMs }: Entry): Promise<boolean> {
    const { transport, observer, random } = this.#options;
    const history: RetryState = {
      readings: pack.readings.length,
      repeats: transport.repeats,
      sends: 0,
      failures: 0,
      tooOld: 0,
      clockWasSet: false,
    };
    let envelope = this.#sign(pack);
    observer.sending(pack);
    while (!this.#isAbandoned()) {
      if (this.#isStale(envelope)) {
        observer.retried('stale');
        envelope = this.#sign(pack);
        history.sends = 0;
      }
      history.sends += 1;
      const delivery = await transport.deliver(envelope, this.#signal);
      if (delivery.kind === 'unanswered' && this.#isAbandoned()) return false;
      observer.attempted(delivery);
      const step = nextDeliveryAction(delivery, history, random);
      switch (step.kind) {
        case 'acknowledged':
          observer.acknowledged(pack, envelope.nonce, step.outcome, performance.now() - postedMs);
          return true;
        case 'dropped':
          observer.rejected(pack, step.code);
          return true;
        case 'send-again':
        case 'sign-again':
          observer.retried(step.reason);
          await abortableSleep(step.waitMs, this.#signal);
          history.failures += 1;
          if (step.kind === 'sign-again') envelope = this.#signAgain(pack, history, step);
      }
    }
    return false;
  }

  #signAgain(
    pack: Pack,
    history: RetryState,
    step: Extract<NextDeliveryAction, { kind: 'sign-again' }>,
  ): SignedEnvelope {
    const { clock, nonces } = this.#options;
    if (step.trueTimeMs !== undefined) {
      clock.set(step.trueTimeMs);
      history.clockWasSet = true;
    } else {
      if (history.tooOld > 0) nonces.skipAhead(clock.nowS());
      history.tooOld += 1;
    }
    history.sends = 0;
    return this.#sign(pack);
  }

  #sign(pack: Pack): SignedEnvelope {
    const { signer, nonces, clock } = this.#options;
    return signer.sign(pack, clock.nowS(), nonces.take());
  }

  #isAbandoned(): boolean {
    return this.#signal.aborted;
  }

  #isStale({ createdS }: SignedEnvelope): boolean {
    return this.#options.clock.nowMs() - createdS * 1000 > SIGN_AGAIN_AFTER_MS;
  }
}
