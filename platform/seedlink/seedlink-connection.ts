/** One connection to a SeedLink server: lines during the handshake, then packets of version 3.1 or 4. */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { escapeControlChars } from '../../core/text/printable.ts';
import { parseRecordHeader, TRUNCATED } from '../seismic-files/record-header.ts';
import type { SeedLinkAddress } from './seedlink-address.ts';

export interface Packet {
  /** Undefined in a reply to `INFO`. */
  readonly sequence: bigint | undefined;
  readonly payload: Buffer;
  /** More packets of the same reply follow. */
  readonly isContinued?: boolean;
}

export const REPLY_TIMEOUT_S = 15;
export const MAX_INFO_BYTES = 2 ** 26;
const MAX_LINE_BYTES = 1024;
const USUAL_RECORD_BYTES = 512;
/** Also limits how much of the stream a damaged length can swallow. */
const MAX_RECORD_BYTES = 2 ** 14;

export class SeedLinkConnection {
  version: 3 | 4 = 3;
  wasGreeted = false;
  /** Reading stopped at bytes that are not a packet. */
  isDamaged = false;
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  #buffer: Buffer = Buffer.alloc(0);
  #deadline: NodeJS.Timeout | undefined;

  constructor(address: SeedLinkAddress) {
    const { host, port, isTls } = address;
    this.#socket = isTls ? connectTls({ host, port, servername: isIP(host) ? '' : host }) : connect(port, host);
    // The next read reports the error.
    this.#socket.setNoDelay().on('error', () => undefined);
    this.#chunks = this.#socket[Symbol.asyncIterator]();
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  /** Negotiates the newest common version. */
  async greet(): Promise<void> {
    this.setDeadline(REPLY_TIMEOUT_S, 'Check the address, and that the firewall allows its port');
    this.send(['HELLO']);
    const software = await this.readLine();
    if (!/^SeedLink/i.test(software)) throw new Error('it is not a SeedLink server. Check the port');
    this.wasGreeted = true;
    await this.readLine();
    if (!software.includes('SLPROTO:4.0')) return;
    this.send(['SLPROTO 4.0']);
    if ((await this.readLine()) === 'OK') this.version = 4;
  }

  /** Fails the connection unless it is called again in time. */
  setDeadline(seconds: number, fix = 'The server or the network may be overloaded'): void {
    clearTimeout(this.#deadline);
    const fail = (): unknown => this.#socket.destroy(new Error(`nothing arrived for ${seconds} s. ${fix}`));
    this.#deadline = setTimeout(fail, seconds * 1000).unref();
  }

  send(commands: readonly string[]): void {
    this.#socket.write(commands.map((command) => `${command}\r\n`).join(''));
  }

  async readLine(): Promise<string> {
    while (!this.#buffer.includes('\n')) {
      if (this.#buffer.length > MAX_LINE_BYTES) throw this.#damage('a reply is too long');
      await this.#fill(this.#buffer.length + 1);
    }
    const line = await this.#take(this.#buffer.indexOf('\n') + 1);
    return escapeControlChars(line.toString('latin1', 0, 200).trim());
  }

  async readPacket(): Promise<Packet> {
    await this.#fill(5);
    if (this.#buffer.toString('latin1', 0, 5) === 'ERROR') throw new Error(`it replied "${await this.readLine()}"`);
    const header = await this.#take(this.version === 4 ? 17 : 8);
    const text = header.toString('latin1');
    if (this.version === 4 && text.startsWith('SE')) {
      const [isInfo, length] = [text[2] === 'J', header.readUInt32LE(4)];
      if (length > (isInfo ? MAX_INFO_BYTES : MAX_RECORD_BYTES)) throw this.#damage(`a packet claims ${length} bytes`);
      await this.#take(header.readUInt8(16));
      return { sequence: isInfo ? undefined : header.readBigUInt64LE(8), payload: await this.#take(length) };
    }
    if (!/^SL(?:INFO..|[\da-f]{6})$/i.test(text)) throw this.#damage('a packet has no SeedLink header');
    const sequence = text.startsWith('SLINFO') ? undefined : BigInt(`0x${text.slice(2)}`);
    return { sequence, payload: await this.#takeRecord(), isContinued: text.endsWith('*') };
  }

  /** Names the cause and the fix, but not the server. */
  explain(error: unknown): string {
    const { code = '', message } = error as NodeJS.ErrnoException;
    let cause = code === '' ? message : `the connection failed (${code}). Check the address and the firewall`;
    if (/ENOTFOUND|EAI_/.test(code)) cause = 'the host is unknown. Check its name, and this machine’s name server';
    if (/TLS|SSL|EPROTO/.test(code)) cause = `TLS failed (${code}). Check that this is the server’s TLS port`;
    if (/CERT|SIGNATURE/.test(code)) {
      cause = `its certificate is not valid (${code}). Check the host name, or name a private authority in NODE_EXTRA_CA_CERTS`;
    }
    return cause;
  }

  close(): void {
    clearTimeout(this.#deadline);
    this.#socket.destroy();
  }

  /** Version 3 has no length field. A record that does not state its length is assumed to have the usual one. */
  async #takeRecord(): Promise<Buffer> {
    for (;;) {
      const header = parseRecordHeader(this.#buffer.subarray(0, MAX_RECORD_BYTES));
      if (header.ok) return await this.#take(header.value.length);
      const isIncomplete = header.error.startsWith(TRUNCATED) && this.#buffer.length < MAX_RECORD_BYTES;
      if (!isIncomplete) return await this.#take(USUAL_RECORD_BYTES);
      await this.#fill(this.#buffer.length + 1);
    }
  }

  async #take(length: number): Promise<Buffer> {
    await this.#fill(length);
    const bytes = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return bytes;
  }

  async #fill(length: number): Promise<void> {
    const chunks = [this.#buffer];
    for (let total = this.#buffer.length; total < length;) {
      const { value } = await this.#chunks.next();
      if (value === undefined) {
        throw new Error(
          'it closed the connection. If this repeats, check its connection limit and whether it needs TLS',
        );
      }
      chunks.push(value);
      total += value.length;
    }
    if (chunks.length > 1) this.#buffer = Buffer.concat(chunks);
  }

  #damage(problem: string): Error {
    this.isDamaged = true;
    return new Error(`the stream is damaged: ${problem}. If this repeats, tell the server’s operator`);
  }
}
