import type { Writable } from 'node:stream';
import type { PGlite } from '@electric-sql/pglite';
import { encodeMessage, type FrontendMessage } from './wire-protocol.ts';

const STARTUP = encodeMessage('', '\0\x03\0\0user\0postgres\0database\0postgres\0\0');
const READY_AND_IDLE = encodeMessage('Z', 'I');
/**
 * PGlite cannot wait for more input within a statement, and takes the lack of it for the end of its only session. This
 * follows every statement, so that a COPY FROM STDIN fails instead. PostgreSQL ignores it at any other time.
 */
const COPY_FAIL = encodeMessage('f', 'the embedded database does not support it\0');
const ROLLBACK = encodeMessage('Q', 'ROLLBACK\0');
/**
 * A Sync would commit the statements of an unfinished extended query, so a ROLLBACK comes first. After an error,
 * PostgreSQL skips everything up to the Sync, so another one follows.
 */
const ABORT = [ROLLBACK, encodeMessage('S'), ROLLBACK];

/**
 * Lends PGlite's only session to one client at a time, in the order of arrival. A client keeps it until it is idle:
 * outside a transaction, and after the Sync of an extended query, whose unnamed statement all clients share.
 */
export class SharedSession {
  readonly #db: PGlite;
  #owner: Writable | undefined;
  readonly #waiting = new Map<Writable, () => void>();

  constructor(db: PGlite) {
    this.#db = db;
  }

  /** Returns PostgreSQL's reply to a login, which serves for all clients. Call it before the first `run`. */
  async logIn(): Promise<Buffer> {
    const parts: Buffer[] = [];
    await this.#execute(STARTUP, (data) => parts.push(data));
    return Buffer.concat(parts);
  }

  isHeldBy(client: Writable): boolean {
    return this.#owner === client;
  }

  /** Waits for the client's turn, executes the messages, and writes the replies to the client. */
  async run(client: Writable, messages: readonly FrontendMessage[]): Promise<void> {
    let isIdle = !this.isHeldBy(client);
    if (isIdle && client.writable) await this.#waitForTurn(client);
    // A client that has given up may already have sent a newer statement on another connection.
    if (!client.writable) return;
    client.cork();
    for (const { type, bytes } of messages) {
      let tail: Buffer = Buffer.alloc(0);
      await this.#execute('QE'.includes(type) ? Buffer.concat([bytes, COPY_FAIL]) : bytes, (data) => {
        tail = Buffer.concat([tail, data.subarray(-READY_AND_IDLE.length)]).subarray(-READY_AND_IDLE.length);
        client.write(data);
      });
      if (type !== 'H') isIdle = 'QSF'.includes(type) && tail.equals(READY_AND_IDLE);
    }
    client.uncork();
    if (isIdle) this.#passOn();
  }

  /** Rolls back what the client has left unfinished. Call it after the client's last `run` has returned. */
  async leave(client: Writable): Promise<void> {
    if (!this.isHeldBy(client)) return;
    for (const message of ABORT) await this.#execute(message, () => undefined);
    this.#passOn();
  }

  /** Also returns if the client disconnects first. */
  async #waitForTurn(client: Writable): Promise<void> {
    this.#owner ??= client;
    if (this.isHeldBy(client)) return;
    await new Promise<void>((resolve) => {
      const resume = (): void => {
        this.#waiting.delete(client.off('close', resume));
        resolve();
      };
      this.#waiting.set(client.on('close', resume), resume);
    });
  }

  #passOn(): void {
    const [client, resume] = this.#waiting.entries().next().value ?? [];
    this.#owner = client;
    resume?.();
  }

  async #execute(message: Buffer, onReply: (data: Buffer) => void): Promise<void> {
    // The data is a view of PostgreSQL's send buffer, so it is copied.
    await this.#db.execProtocolRawStream(message, { onRawData: (data) => onReply(Buffer.from(data)) });
  }
}
