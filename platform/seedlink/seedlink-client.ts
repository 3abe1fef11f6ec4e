import { parseRecordHeader } from '../seismic-files/record-header.ts';
import { listStreams } from './list-streams.ts';
import { findRefused, requestStations, stationOf } from './request-stations.ts';
import { RetrySchedule } from './retry-schedule.ts';
import type { SeedLinkAddress } from './seedlink-address.ts';
import { SeedLinkConnection } from './seedlink-connection.ts';

export interface SeedLinkSensor {
  readonly network: string;
  readonly station: string;
  readonly location: string;
  readonly channels: readonly string[];
}

export type SeedLinkState =
  /** `refused` lists stations as `NET.STA`. */
  | { readonly isConnected: true; readonly version: 3 | 4; readonly refused: readonly string[] }
  | { readonly isConnected: false; readonly reason: string };

interface SeedLinkOptions {
  readonly address: SeedLinkAddress;
  /** Receives the records of subscribed channels, and those with an unreadable header, to be dropped with a reason. */
  readonly onRecord: (record: Buffer) => void;
  readonly onState: (state: SeedLinkState) => void;
}

const SILENCE_S = 45;
/** The shortest interval that EarthScope's terms allow. */
const KEEP_ALIVE_MS = 240_000;
/** Older data is useless for a warning, and after a longer outage the numbers may be another server's. */
const RESUME_MS = 60_000;
/** Time for a working station to send its first record. */
const FIRST_RECORD_MS = 20_000;
const COMBINE_CHANGES_MS = 1000;

/** Streams the subscribed channels over one connection, and reconnects until it is disposed of. */
export class SeedLinkClient {
  readonly #options: SeedLinkOptions;
  readonly #sideConnections = new Set<SeedLinkConnection>();
  readonly #sequences = new Map<string, bigint>();
  readonly #retries = new RetrySchedule();
  #channels = new Set<string>();
  #connection: SeedLinkConnection | undefined;
  #timer: NodeJS.Timeout | undefined;
  #lastRecordMs = -Infinity;
  #isDisposed = false;

  constructor(options: SeedLinkOptions) {
    this.#options = options;
  }

  /** Replaces the subscription. That takes a new connection, so changes within a second are combined. */
  subscribe(sensors: readonly SeedLinkSensor[]): void {
    const channels = new Set(
      sensors.flatMap((each) =>
        each.channels.map((code) => `${each.network}.${each.station}.${each.location}.${code}`),
      ),
    );
    if (channels.size === this.#channels.size && [...channels].every((each) => this.#channels.has(each))) return;
    this.#channels = channels;
    const stations = new Set([...channels].map(stationOf));
    for (const station of this.#sequences.keys()) if (!stations.has(station)) this.#sequences.delete(station);
    this.#connectIn(this.#connection === undefined ? 0 : COMBINE_CHANGES_MS);
  }

  /**
   * Returns the server's channels as `NET.STA.LOC.CHA`. Uses a short-lived second connection: ringserver ignores the
   * request during a version 3 stream, and a list of megabytes would delay the records behind it.
   */
  listStreams(): Promise<string[]> {
    return this.#askAside(listStreams);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    clearTimeout(this.#timer);
    for (const connection of [this.#connection, ...this.#sideConnections]) connection?.close();
    this.#connection = undefined;
    return Promise.resolve();
  }

  async #askAside<Answer>(ask: (connection: SeedLinkConnection) => Promise<Answer>): Promise<Answer> {
    const connection = new SeedLinkConnection(this.#options.address);
    this.#sideConnections.add(connection);
    try {
      return await ask(connection);
    } catch (error) {
      throw new Error(connection.explain(error), { cause: error });
    } finally {
      connection.close();
      this.#sideConnections.delete(connection);
    }
  }

  #connectIn(ms: number): void {
    if (!this.#isDisposed) this.#timer ??= setTimeout(() => void this.#connect(), ms);
  }

  async #connect(): Promise<void> {
    this.#connection?.close();
    this.#timer = this.#connection = undefined;
    if (this.#channels.size === 0) return;
    const connection = (this.#connection = new SeedLinkConnection(this.#options.address));
    const startedMs = performance.now();
    if (startedMs - this.#lastRecordMs > RESUME_MS) this.#sequences.clear();
    try {
      await this.#stream(connection);
    } catch (error) {
      connection.close();
      if (this.#connection !== connection) return;
      // Resuming would meet the same damage again.
      if (connection.isDamaged && this.#lastRecordMs < startedMs) this.#sequences.clear();
      const { wasGreeted } = connection;
      const failed = { startedMs, endedMs: performance.now(), wasGreeted, lastRecordMs: this.#lastRecordMs };
      this.#connectIn(this.#retries.nextWaitMs(failed));
      this.#options.onState({ isConnected: false, reason: connection.explain(error) });
    }
  }

  async #stream(connection: SeedLinkConnection): Promise<void> {
    await connection.greet();
    const handshake = await requestStations(connection, [...this.#channels], this.#sequences);
    this.#options.onState({ isConnected: true, version: connection.version, refused: handshake.refused });
    const silent = new Set(handshake.unconfirmed);
    const check = setTimeout(() => void this.#reportRefusals(connection, handshake.refused, silent), FIRST_RECORD_MS);
    await this.#readRecords(connection, silent).finally(() => clearTimeout(check));
  }

  /** In batch mode, a refused station looks like one that is down, so the server is asked about the silent ones. */
  async #reportRefusals(
    connection: SeedLinkConnection,
    known: readonly string[],
    silent: ReadonlySet<string>,
  ): Promise<void> {
    if (silent.size === 0) return;
    // The stream does not depend on the answer.
    const found = await this.#askAside((aside) => findRefused(aside, [...silent])).catch(() => []);
    if (found.length === 0 || connection.isClosed) return;
    this.#options.onState({ isConnected: true, version: connection.version, refused: [...known, ...found] });
  }

  /** Removes each station that sends a record from `silent`. */
  async #readRecords(connection: SeedLinkConnection, silent: Set<string>): Promise<void> {
    let keptAliveMs = performance.now();
    while (this.#connection === connection) {
      connection.setDeadline(SILENCE_S, 'The stations or the server may be down');
      const { sequence, payload } = await connection.readPacket();
      if (sequence === undefined || this.#connection !== connection) continue;
      const header = parseRecordHeader(payload);
      if (header.ok && !this.#channels.has(header.value.channel)) continue;
      if (header.ok) {
        const station = stationOf(header.value.channel);
        this.#sequences.set(station, sequence);
        silent.delete(station);
      }
      this.#lastRecordMs = performance.now();
      this.#options.onRecord(payload);
      if (this.#lastRecordMs - keptAliveMs < KEEP_ALIVE_MS) continue;
      keptAliveMs = this.#lastRecordMs;
      connection.send(['INFO ID']);
    }
  }
}
