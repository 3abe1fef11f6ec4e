/** Offers the stations that have both a description and a stream, and subscribes to the adopted ones. */
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { stationsOfEpochs, type PublicStation } from '../../../platform/fdsn/find-stations.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { stationOf } from '../../../platform/seedlink/request-stations.ts';
import { parseSeedLinkAddress } from '../../../platform/seedlink/seedlink-address.ts';
import { SeedLinkClient, type SeedLinkState } from '../../../platform/seedlink/seedlink-client.ts';
import { parseRecordHeader } from '../../../platform/seismic-files/record-header.ts';
import { StateFile } from '../data-directory.ts';
import { describeDisconnection, type InputStatus } from '../inputs/input.ts';
import type { MessageRouterOptions } from '../message-router.ts';
import { countReadings } from '../queue/entry.ts';
import type { GatewaySetup } from '../setup.ts';
import type { StatusReporter } from '../status-reporter.ts';
import { FeedStation } from './feed-station.ts';
import { StationCatalogue } from './station-catalogue.ts';
import { YoungGeneration } from './young-generation.ts';

type FeedParts = Pick<MessageRouterOptions, 'clock' | 'adoptions' | 'inventory' | 'forwarder' | 'metrics'> & {
  readonly reporter: StatusReporter;
  readonly log: Logger;
};

interface Server {
  readonly address: string;
  readonly client: SeedLinkClient;
  streams: ReadonlySet<string>;
  listError?: string | undefined;
  /** Undefined without a subscription. */
  state?: SeedLinkState | undefined;
}

const CONNECTING = 'connecting';
const FIRST_RETRY_MS = 2000;
const MAX_RETRY_MS = 900_000;

const describeAvoided = (conflict: string): string => `A station uses another sensor, because ${conflict}.`;

export class StationFeed {
  readonly #parts: FeedParts;
  readonly #catalogue: StationCatalogue;
  /** By server: its described channels, so that a restart does not wait for its list. */
  readonly #streamsFile: StateFile<Record<string, string[]>>;
  readonly #urls: readonly string[];
  readonly #servers: Server[] = [];
  readonly #youngGeneration = new YoungGeneration();
  readonly #stop = new AbortController();
  readonly #catalogueErrors = new Map<string, string>();
  #stations = new Map<string, FeedStation>();
  /** The stations that `--stations` names without a wildcard. */
  readonly #named: readonly string[];
  #logged: ReadonlySet<string> = new Set();
  #connected: readonly string[] = [];

  constructor({ directory, settings }: GatewaySetup, parts: FeedParts) {
    this.#parts = parts;
    this.#catalogue = new StationCatalogue(directory, settings);
    this.#streamsFile = new StateFile(directory, 'streams.json', z.record(z.string(), z.array(z.string())));
    this.#urls = settings.fdsn ?? [];
    this.#named = (settings.stations ?? []).filter((pattern) => !/[*?]/.test(pattern));
    for (const text of settings.seedlink ?? []) {
      const address = parseSeedLinkAddress(text);
      if (!address.ok) continue;
      const client = new SeedLinkClient({
        address: address.value,
        onRecord: (record) => this.#receive(record, server),
        onState: (state) => {
          server.state = state;
          this.#logChanges();
        },
      });
      const server: Server = { address: text, client, streams: new Set(), listError: CONNECTING };
      this.#servers.push(server);
    }
  }

  async open(): Promise<void> {
    await this.#catalogue.load();
    const saved = await this.#streamsFile.read(() => undefined);
    for (const server of this.#servers) server.streams = new Set(saved?.[server.address]);
    this.update();
    for (const url of this.#urls) {
      const refresh = () => this.#catalogue.refresh(url, this.#parts.clock.nowUs(), this.#stop.signal);
      void this.#repeat(24 * HOUR_MS, refresh, (error) => {
        if (error === undefined) this.#catalogueErrors.delete(url);
        else this.#catalogueErrors.set(url, `Cannot update the stations: ${error}.`);
      });
    }
    for (const server of this.#servers) {
      const list = async () => (server.streams = new Set(await server.client.listStreams()));
      void this.#repeat(HOUR_MS, list, (error) => (server.listError = error));
    }
  }

  /** Call when the adoptions have changed. */
  update(): void {
    const { clock, adoptions } = this.#parts;
    const nowUs = clock.nowUs();
    const epochs = this.#catalogue.epochs.filter(({ startUs, endUs }) => startUs <= nowUs && nowUs < endUs);
    const streamed = epochs.filter(({ channel }) => this.#servers.some(({ streams }) => streams.has(channel)));
    const ids = streamed.map(({ channel }) => channel);
    const saved = this.#servers.map(({ address, streams }) => [address, ids.filter((id) => streams.has(id))] as const);
    this.#streamsFile.write(Object.fromEntries(saved)).catch(() => undefined);
    const isAdopted = ({ id }: PublicStation): boolean => adoptions.deviceOf(id) !== undefined;
    const offered = stationsOfEpochs(streamed, nowUs);
    const offeredIds = new Set(offered.map(({ id }) => id));
    const others = epochs.filter(({ channel }) => !offeredIds.has(stationOf(channel)));
    // An adopted station stays while no server lists it, because it may only be down.
    const sensors = [...stationsOfEpochs(others, nowUs).filter(isAdopted), ...offered];
    const layout = ({ used, main }: PublicStation): string =>
      [main.rateHz, main.quantity, ...used.map(({ id }) => id)].join();
    const before = this.#stations;
    this.#stations = new Map();
    for (const sensor of sensors) {
      const known = before.get(sensor.id);
      const station = known && layout(known.sensor) === layout(sensor) ? known : new FeedStation(sensor);
      station.sensor = sensor;
      this.#stations.set(sensor.id, station);
    }
    const adopted = [...this.#stations.values()].map(({ sensor }) => sensor).filter(isAdopted);
    const lists = ({ streams }: Server, { used }: PublicStation): boolean => used.some(({ id }) => streams.has(id));
    for (const server of this.#servers) {
      const wanted = adopted.filter(
        (each) => lists(server, each) || !this.#servers.some((other) => lists(other, each)),
      );
      if (wanted.length === 0) server.state = undefined;
      server.client.subscribe(
        wanted.map(({ main, used }) => {
          const [network = '', station = '', location = ''] = main.id.split('.');
          return { network, station, location, channels: used.map(({ id }) => id.slice(-3)) };
        }),
      );
    }
  }

  /** Releases the samples that have waited long enough for another axis. */
  tick(): void {
    this.#youngGeneration.tick();
    const nowUs = this.#parts.clock.nowUs();
    for (const station of this.#stations.values()) if (station.dueUs <= nowUs) this.#release(station, nowUs);
  }

  sensors(): HeardSensor[] {
    return [...this.#stations.values()].map((station) => station.describe());
  }

  inputs(): InputStatus[] {
    return this.#servers.map(({ address, state, listError }) => {
      const connected = state?.isConnected ?? listError === undefined;
      const error = state?.isConnected === false ? state.reason : connected ? undefined : listError;
      return { kind: 'seedlink', address, connected, error: error === CONNECTING ? null : (error ?? null) };
    });
  }

  notes(): string[] {
    const notes = [...this.#catalogueErrors.values(), ...this.#catalogue.problems.values()];
    const suspended = [...this.#stations].flatMap(([id, { suspension }]) => (suspension === undefined ? [] : id));
    if (suspended.length > 0) notes.push(`Suspended stations: ${suspended.join(', ')}.`);
    const [avoided, ...more] = [...this.#stations.values()].flatMap(({ sensor }) => sensor.avoidedConflict ?? []);
    const others = more.length === 0 ? '' : ` The log names ${more.length} more.`;
    if (avoided !== undefined) notes.push(describeAvoided(avoided) + others);
    for (const { address, state } of this.#servers)
      if (state?.isConnected && state.refused.length > 0) notes.push(`${address} refuses ${state.refused.join(', ')}.`);
    if (this.#catalogue.epochs.length === 0 || this.#servers.some(({ listError }) => listError)) return notes;
    const unknown = this.#named.filter((id) => !this.#stations.has(id));
    if (this.#stations.size === 0)
      notes.push('No listed station has a stream. Check that --seedlink and --fdsn are of the same data centre.');
    else if (unknown.length > 0) notes.push(`No description or no stream: ${unknown.join(', ')}. Check --stations.`);
    return notes;
  }

  #logChanges(): void {
    this.#logConnections();
    this.#logProblems();
  }

  #logConnections(): void {
    const addresses = this.inputs().flatMap(({ address, connected }) => (connected ? address : []));
    for (const address of addresses)
      if (!this.#connected.includes(address)) this.#parts.log.info(`connected to the SeedLink server ${address}`);
    this.#connected = addresses;
  }

  #logProblems(): void {
    const errors = this.inputs().flatMap((input) => (input.error === null ? [] : describeDisconnection(input)));
    const problems = new Set([...errors, ...this.notes(), ...this.#conflicts()]);
    for (const problem of problems) if (!this.#logged.has(problem)) this.#parts.log.warn(problem);
    this.#logged = problems;
  }

  *#conflicts(): Generator<string> {
    for (const [id, { suspension, sensor }] of this.#stations) {
      if (suspension !== undefined) yield `Suspended ${id}: ${suspension}.`;
      if (sensor.avoidedConflict !== undefined) yield describeAvoided(sensor.avoidedConflict);
    }
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#servers.map(({ client }) => client[Symbol.asyncDispose]()));
  }

  async #repeat(everyMs: number, load: () => Promise<unknown>, report: (error?: string) => void): Promise<void> {
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted;) {
      const error = await load().then(
        () => undefined,
        (cause: unknown) => (cause instanceof Error ? cause.message : String(cause)),
      );
      if (this.#stop.signal.aborted) return;
      report(error);
      this.update();
      this.#logChanges();
      failures = error === undefined ? 0 : failures + 1;
      const waitMs = failures === 0 ? everyMs : Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** failures);
      await delay(waitMs, undefined, { signal }).catch(() => undefined);
    }
  }

  #receive(record: Buffer, { address }: Server): void {
    const { clock, inventory, metrics, reporter } = this.#parts;
    metrics.messages.labels('seedlink').inc();
    const header = parseRecordHeader(record);
    if (!header.ok) {
      metrics.decodeDrops.labels('malformed').inc();
      return reporter.note('record', `Dropped a record from ${address} that ${header.error}.`);
    }
    const { channel } = header.value;
    const station = this.#stations.get(stationOf(channel));
    if (station === undefined) return;
    const nowUs = clock.nowUs();
    const wasSuspended = station.suspension !== undefined;
    const [code, reason] = station.add(header.value, record, nowUs) ?? [];
    if (wasSuspended !== (station.suspension !== undefined)) this.#logProblems();
    if (code !== undefined) {
      metrics.decodeDrops.labels(code).inc();
      inventory.recordDrop(station.sensor.id, nowUs / 1e6, { code, message: `A record of ${channel} ${reason}.` });
    }
    this.#release(station, nowUs);
  }

  #release(station: FeedStation, nowUs: number): void {
    const { adoptions, forwarder, metrics } = this.#parts;
    const device = adoptions.deviceOf(station.sensor.id);
    for (const series of station.release(nowUs)) {
      if (device === undefined) continue;
      metrics.queued.inc(countReadings(series));
      forwarder.submit({ device, series });
    }
  }
}
