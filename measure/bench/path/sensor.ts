import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import { HttpLoadConnection, type LoadTarget } from '../load/load-connection.ts';
import type { HttpReply } from '../load/reply-reader.ts';
import { encodeHttpRequest } from '../load/sign-requests.ts';
import type { PlacedSensor } from './sensor-networks.ts';

type BytesOf = (sensor: PlacedSensor, second: number) => Buffer;

/** For one second of the run, `contentOf` returns the pack body to sign, or `requestOf` a pre-signed request. */
export type LoadSensorCallbacks = ({ readonly contentOf: BytesOf } | { readonly requestOf: BytesOf }) & {
  readonly acknowledged: (sensor: PlacedSensor, sentAtMs: number) => void;
  /** The pack will be retried; status 0 is a broken connection. */
  readonly rejected: (status: number) => void;
};

const ACCEPTED = 202;
/** Replay detected: an earlier attempt was admitted, but its response was lost. */
const REPLAY_DETECTED = 409;
const RECONNECT_MS = 200;
/** Ingest's Keep-Alive timeout. A request on a connection that was idle for longer can race with its closing. */
const MAX_IDLE_MS = 6000;

/** A load-test device that buffers packs until they are acknowledged and sends them in order, one at a time. */
export class LoadSensor {
  readonly placed: PlacedSensor;
  readonly #target: LoadTarget;
  readonly #events: LoadSensorCallbacks;
  readonly #signer: HttpSignatureSigner;
  readonly #waiting: number[] = [];
  /** The in-flight request. It may already have been admitted, so it is resent unchanged. */
  #inFlight: Buffer | undefined;
  #connection: HttpLoadConnection | undefined;
  #nonce = 0;
  #notBeforeMs = 0;
  #idleSinceMs = Infinity;
  #isEnded = false;

  constructor(placed: PlacedSensor, target: LoadTarget, events: LoadSensorCallbacks) {
    this.placed = placed;
    this.#target = target;
    this.#events = events;
    this.#signer = new HttpSignatureSigner(placed.device);
  }

  /** Number of unacknowledged packs. */
  get waiting(): number {
    return this.#waiting.length;
  }

  measure(second: number): void {
    this.#waiting.push(second);
    this.#flush();
  }

  /** Discards the queued packs, except the one in flight. */
  giveUp(): void {
    this.#waiting.length = this.#inFlight === undefined ? 0 : 1;
  }

  close(): void {
    this.#isEnded = true;
    this.#connection?.abort('the load has ended');
  }

  /** Connects on demand, because ingest closes idle connections. */
  #flush(): void {
    if (this.#isEnded || this.#waiting.length === 0) return;
    if (this.#connection?.isIdle === true && performance.now() - this.#idleSinceMs > MAX_IDLE_MS) {
      this.#connection.abort('idle for too long');
    }
    if (this.#connection !== undefined) {
      this.#connection.resume();
      return;
    }
    const connection = new HttpLoadConnection(this.#target, {
      next: () => this.#next(),
      replied: (reply, sentAtMs) => this.#onReply(reply, sentAtMs),
      broken: () => this.#events.rejected(0),
      ended: () => this.#reconnect(),
    });
    this.#connection = connection;
    this.#idleSinceMs = Infinity;
    connection.open().then(
      () => connection.start(),
      () => this.#reconnect(),
    );
  }

  #reconnect(): void {
    this.#connection = undefined;
    if (this.#waiting.length > 0) setTimeout(() => this.#flush(), RECONNECT_MS);
  }

  #next(): Buffer | 'later' {
    const [second] = this.#waiting;
    if (second === undefined || performance.now() < this.#notBeforeMs) return 'later';
    const [events, { placed }] = [this.#events, this];
    this.#inFlight ??=
      'requestOf' in events ? events.requestOf(placed, second) : this.#sign(events.contentOf(placed, second));
    return this.#inFlight;
  }

  #sign(content: Buffer): Buffer {
    const nowS = Math.floor(Date.now() / 1000);
    this.#nonce = Math.max(this.#nonce + 1, firstNonceAfterBoot(nowS));
    return encodeHttpRequest(this.#signer.signContent(content, nowS, this.#nonce), `127.0.0.1:${this.#target.port}`);
  }

  #onReply({ status, retryAfterS = 1 }: HttpReply, sentAtMs: number): void {
    this.#inFlight = undefined;
    this.#idleSinceMs = performance.now();
    const [second] = this.#waiting;
    if (second === undefined) return;
    if (status === ACCEPTED || status === REPLAY_DETECTED) {
      this.#waiting.shift();
      this.#events.acknowledged(this.placed, sentAtMs);
      return;
    }
    this.#events.rejected(status);
    this.#notBeforeMs = performance.now() + retryAfterS * 1000;
    setTimeout(() => this.#flush(), retryAfterS * 1000 + 1);
  }
}
