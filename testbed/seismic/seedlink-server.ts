/** A SeedLink server on loopback that can stall and disconnect. To repeat or reorder records, publish them that way. */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { parseRecordHeader } from '../../platform/seismic-files/record-header.ts';

/** What differs between servers. `tests/support/seedlink.ts` has version 3.1, and SeisComP's server. */
export interface Dialect {
  readonly hello: string;
  /** Rewrites a command as version 4. */
  readonly translate?: (command: string) => string;
  readonly packet: (record: Buffer, sequence: number, station: string) => Buffer;
  /** @param stations the `LOC_B_S_SS` of each `NET_STA` */
  readonly info: (stations: ReadonlyMap<string, ReadonlySet<string>>) => Buffer;
  /** Of several commands that arrive together, only the last one is answered. */
  readonly overwritesReplies?: boolean;
  /** Accepts `BATCH`, which ends its replies to the handshake. */
  readonly hasBatch?: boolean;
  /** Refuses `SELECT` and `DATA` after a refused station, instead of applying them to the previous one. */
  readonly remembersRefusal?: boolean;
  /** Each station has its own sequence numbers. */
  readonly numbersByStation?: boolean;
}

interface StationRequest {
  readonly station: string;
  readonly selectors: RegExp[];
  from: number;
}

interface Session {
  readonly socket: Socket;
  readonly stations: Map<string, StationRequest>;
  /** What `SELECT` and `DATA` apply to. */
  current?: StationRequest | undefined;
  isBatch?: boolean;
  /** How many times commands have arrived. A client that waits for replies needs a round trip for each. */
  reads: number;
  isStreaming: boolean;
}

interface Entry {
  readonly station: string;
  readonly stream: string;
  readonly sequence: number;
  readonly record: Buffer;
}

const RING_RECORDS = 20_000;
const LINE_END = /[\r\n]+/;
const OK = 'OK\r\n';
const ERROR = 'ERROR\r\n';

export const VERSION_4: Dialect = {
  hello: 'SeedLink v4.0 (test) :: SLPROTO:4.0',
  packet: (record, sequence, station) => frame(record[0] === 0x4d ? '3D' : '2D', record, sequence, station),
  info: (stations) => {
    const station = [...stations].map(([id, streams]) => ({ id, stream: [...streams].map((each) => ({ id: each })) }));
    return frame('JI', Buffer.from(JSON.stringify({ station })), 0, '');
  },
};

export class SeedLinkServer {
  readonly sessions = new Set<Session>();
  /** Sequence number of the first record. */
  firstSequence = 1;
  address = '';
  readonly #stations = new Map<string, Set<string>>();
  readonly #nextSequences = new Map<string, number>();
  readonly #ring: Entry[] = [];
  readonly #dialect: Dialect;
  readonly #server: Server;

  /** @param channels `NET.STA.LOC.CHA` of the streams on offer. Other stations are refused until they publish. */
  static async start(channels: readonly string[], dialect = VERSION_4): Promise<SeedLinkServer> {
    const server = new SeedLinkServer(dialect);
    for (const channel of channels) server.#offer(channel);
    await once(server.#server.listen(0, '127.0.0.1'), 'listening');
    server.address = `127.0.0.1:${(server.#server.address() as AddressInfo).port}`;
    return server;
  }

  private constructor(dialect: Dialect) {
    this.#dialect = dialect;
    this.#server = createServer({ noDelay: true }, (socket) => this.#serve(socket));
  }

  /** Number of stations that clients are streaming. */
  get subscribed(): number {
    return [...this.sessions].reduce((sum, each) => sum + (each.isStreaming ? each.stations.size : 0), 0);
  }

  /** @param channel needed only if the record's header is damaged */
  publish(record: Buffer, channel?: string): void {
    const header = parseRecordHeader(record);
    const { station, stream } = this.#offer(channel ?? (header.ok ? header.value.channel : ''));
    const entry = { station, stream, sequence: this.#nextSequence(station), record };
    this.#nextSequences.set(this.#counterOf(station), entry.sequence + 1);
    if (this.#ring.push(entry) > RING_RECORDS) this.#ring.shift();
    for (const session of this.sessions) this.#send(session, entry);
  }

  /** The open connections go silent for good, as behind a firewall that has forgotten them. */
  stall(): void {
    for (const session of this.sessions) session.isStreaming = false;
  }

  disconnect(): void {
    this.stall();
    for (const { socket } of this.sessions) socket.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disconnect();
    await once(this.#server.close(), 'close');
  }

  #counterOf(station: string): string {
    return this.#dialect.numbersByStation === true ? station : 'all';
  }

  #nextSequence(station: string): number {
    return this.#nextSequences.get(this.#counterOf(station)) ?? this.firstSequence;
  }

  #offer(channel: string): Pick<Entry, 'station' | 'stream'> {
    const [network, code, location, band = ''] = channel.split('.');
    const [station, stream] = [`${network}_${code}`, [location, ...band.split('')].join('_')];
    this.#stations.set(station, (this.#stations.get(station) ?? new Set<string>()).add(stream));
    return { station, stream };
  }

  #send({ socket, stations, isStreaming }: Session, { station, stream, sequence, record }: Entry): void {
    const request = stations.get(station);
    if (!isStreaming || request === undefined || sequence < request.from) return;
    if (request.selectors.some((each) => each.test(stream)))
      socket.write(this.#dialect.packet(record, sequence, station));
  }

  #serve(socket: Socket): void {
    const session: Session = { socket, stations: new Map(), reads: 0, isStreaming: false };
    this.sessions.add(session);
    socket.on('close', () => this.sessions.delete(session));
    let unfinished = '';
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      session.reads += 1;
      const lines = (unfinished + chunk.toString()).split(LINE_END);
      unfinished = lines.pop() ?? '';
      const commands = lines.filter((line) => line !== '').map((line) => this.#dialect.translate?.(line) ?? line);
      const replies = commands.flatMap((command) => this.#execute(session, command) ?? []);
      for (const reply of this.#dialect.overwritesReplies === true ? replies.slice(-1) : replies) socket.write(reply);
    });
  }

  /** Returns the reply, if there is one. */
  #execute(session: Session, command: string): Buffer | string | undefined {
    const [verb = '', argument = ''] = command.split(' ');
    if (verb === 'HELLO') return `${this.#dialect.hello}\r\nTelltale testbed\r\n`;
    if (verb === 'INFO') return this.#dialect.info(argument === 'ID' ? new Map() : this.#stations);
    if (verb === 'SLPROTO') return OK;
    if (verb === 'BATCH' && this.#dialect.hasBatch === true) {
      session.isBatch = true;
      return OK;
    }
    if (verb === 'END') {
      session.isStreaming = true;
      for (const entry of this.#ring) this.#send(session, entry);
      return undefined;
    }
    const isAccepted = verb === 'STATION' ? this.#open(session, argument) : this.#refine(session, verb, argument);
    if (session.isBatch === true) return undefined;
    return isAccepted ? OK : ERROR;
  }

  #open(session: Session, station: string): boolean {
    if (!this.#stations.has(station)) {
      if (this.#dialect.remembersRefusal === true) session.current = undefined;
      return false;
    }
    session.current = { station, selectors: [], from: Infinity };
    session.stations.set(station, session.current);
    return true;
  }

  #refine({ current }: Session, verb: string, argument: string): boolean {
    if (current === undefined) return false;
    if (verb === 'SELECT') current.selectors.push(new RegExp(`^${argument.replace(/[?*]/g, '.$&')}$`));
    else if (verb === 'DATA')
      current.from = Math.min(Number(argument || Infinity), this.#nextSequence(current.station));
    else return false;
    return true;
  }
}

function frame(format: string, payload: Buffer, sequence: number, station: string): Buffer {
  const header = Buffer.from(`SE${format}`.padEnd(17) + station);
  header.writeUInt32LE(payload.length, 4);
  header.writeBigUInt64LE(BigInt(sequence), 8);
  header[16] = station.length;
  return Buffer.concat([header, payload]);
}
