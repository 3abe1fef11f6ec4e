import type { Duplex } from 'node:stream';
import { clientTextFrame } from './client-frame.ts';
import { FrameFollower } from './frame-follower.ts';

/** Close codes of RFC 6455. */
const POLICY_VIOLATION = 1008;
const GOODBYE_MS = 1000;

/** A subscriber's connection and the one to the broadcaster behind it: all that comes goes through as it is. */
export class RelayedSocket {
  readonly #client: Duplex;
  readonly #upstream: Duplex;
  readonly #frames = new FrameFollower();
  readonly #clientFrames = new FrameFollower('client');
  #goodbye: Buffer | undefined;

  /** @param head of the broadcaster's answer, which has not been sent yet */
  constructor(client: Duplex, upstream: Duplex, head: string) {
    this.#client = client;
    this.#upstream = upstream;
    const end = (): void => this.destroy();
    for (const socket of [client, upstream]) {
      socket.on('error', end);
      socket.on('close', end);
    }
    client.pipe(upstream);
    client.on('data', (chunk: Buffer) => this.#clientFrames.push(chunk));
    // Whoever reads slowly is the broadcaster's to judge: what waits for a reader waits there.
    client.on('drain', () => upstream.resume());
    upstream.on('data', (chunk: Buffer) => this.#pass(chunk));
    upstream.on('end', () => client.end());
    this.#pass(Buffer.from(head, 'latin1'));
  }

  /** Tells the subscriber why, between two frames, and ends both connections. */
  close(reason: string): void {
    if (this.#goodbye !== undefined) return;
    const payload = Buffer.concat([Buffer.of(POLICY_VIOLATION >> 8, POLICY_VIOLATION & 0xff), Buffer.from(reason)]);
    this.#goodbye = Buffer.concat([Buffer.of(0x88, payload.length), payload]);
    if (this.#frames.isBetweenFrames) this.#sayGoodbye(this.#goodbye);
    // A frame that never ends keeps nobody.
    else setTimeout(() => this.destroy(), GOODBYE_MS).unref();
  }

  /** Sends a message to the broadcaster on the subscriber's behalf. Returns false if the subscriber is in the middle of a frame. */
  sendUpstream(text: string): boolean {
    if (this.#goodbye !== undefined) return false;
    if (!this.#clientFrames.isBetweenFrames || !this.#upstream.writable) return false;
    this.#upstream.write(clientTextFrame(text));
    return true;
  }

  destroy(): void {
    this.#client.destroy();
    this.#upstream.destroy();
  }

  #pass(chunk: Buffer): void {
    const frameEnd = this.#frames.push(chunk);
    if (this.#goodbye !== undefined && frameEnd !== undefined) {
      this.#client.write(chunk.subarray(0, frameEnd));
      return this.#sayGoodbye(this.#goodbye);
    }
    if (!this.#client.write(chunk)) this.#upstream.pause();
  }

  #sayGoodbye(frame: Buffer): void {
    this.#upstream.removeAllListeners('data');
    this.#client.end(frame, () => this.destroy());
  }
}
