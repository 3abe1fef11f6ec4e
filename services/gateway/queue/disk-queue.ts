import { mkdir, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomically } from '../../../platform/files/durable-files.ts';
import { errorCodeOf } from '../data-directory.ts';
import { countReadings, type QueueEntry } from './entry.ts';
import { decodeSegment, encodeEntry, formatSegmentName, parseSegmentName, type SegmentName } from './segment-format.ts';
import { SegmentWriter } from './segment-writer.ts';

const MAX_SEGMENT_BYTES = 1024 * 1024;
/** Bounds what is sent again after a crash. The platform stores a repeated reading once. */
const DELIVERED_SEGMENT_AGE_MS = 5000;
/** The open segment is sealed for the backlog lane at most this often. */
const MIN_SEGMENT_AGE_MS = 1000;
/** Entries kept in memory while the disk refuses writes. */
const MAX_UNWRITTEN_READINGS = 50_000;
const READ_RETRY_MS = 60_000;

export interface Segment {
  name: SegmentName;
  bytes: number;
  /** Undelivered readings. */
  readings: number;
  /** Offsets of the entries that the live lane holds. */
  readonly live: Set<number>;
  /** Offsets of the entries that were delivered or discarded. */
  readonly settled: Set<number>;
  state: 'open' | 'sealed' | 'draining' | 'removed';
  /** Monotonic time before which its backlog cannot be sent. */
  retryAtMs: number;
  damagedLines: number;
}

/** An entry and its place in the queue. It has no segment while the disk refuses writes. */
export interface QueueRecord {
  readonly entry: QueueEntry;
  segment: Segment | undefined;
  offset: number;
  isLive: boolean;
}

export interface BacklogBatch {
  readonly records: readonly QueueRecord[];
  /** Keeps the records that were not settled, and offers them again after the delay. */
  finish(retryInMs: number): Promise<void>;
}

export interface DiskQueueOptions {
  readonly directory: string;
  readonly maxBytes: number;
  readonly nowUs: () => number;
  /** Saves state derived from the entries: a restart reads only the newest segments. */
  readonly checkpoint: () => Promise<void>;
  readonly onLoss: (reason: 'overflow' | 'disk_full', readings: number) => void;
  readonly onDamage: (lines: number) => void;
}

interface OpenSegment {
  readonly segment: Segment;
  readonly writer: SegmentWriter;
  readonly openedMs: number;
}

/**
 * Append-only log of unsigned readings in segment files. Delivery is at least once: entries have absolute times, which
 * make a repetition harmless. A segment is deleted once all its entries are settled.
 */
export class DiskQueue {
  /** Code of the last failed disk operation, until a write succeeds. */
  diskError: string | undefined;
  /** Bytes appended since the start. */
  appendedBytes = 0;
  readonly #options: DiskQueueOptions;
  readonly #segmentBytes: number;
  /** Oldest first. */
  readonly #segments = new Set<Segment>();
  /** With the function that reports each as safe. */
  readonly #unwritten = new Map<QueueRecord, () => void>();
  #unwrittenReadings = 0;
  #unwrittenRetryAtMs = 0;
  #open: OpenSegment | undefined;
  #sequence = 0;
  #bytes = 0;
  #isDirty = false;
  #fileOperations: Promise<void> = Promise.resolve();

  constructor(options: DiskQueueOptions) {
    this.#options = options;
    this.#segmentBytes = Math.min(MAX_SEGMENT_BYTES, options.maxBytes / 8);
  }

  /** Lists the segments. Returns the records of the newest ones as live: release those that are not. */
  async recover(): Promise<QueueRecord[]> {
    const { directory } = this.#options;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const files = (await readdir(directory)).sort();
    for (const file of files) {
      if (file.endsWith('.log.tmp')) await rm(join(directory, file));
      const name = parseSegmentName(file);
      if (name === undefined) continue;
      const segment = this.#addSegment(name, 'sealed');
      this.#resize(segment, (await stat(join(directory, file))).size);
    }
    const records: QueueRecord[] = [];
    let remainingBytes = this.#bytes;
    for (const [index, segment] of [...this.#segments].entries()) {
      // By size too, because each restart during an outage leaves a small segment.
      const isNewest = remainingBytes <= 2 * this.#segmentBytes || index >= this.#segments.size - 2;
      remainingBytes -= segment.bytes;
      if (segment.name.readings !== undefined && !isNewest) continue;
      for (const record of (await this.#read(segment)) ?? []) {
        record.isLive = true;
        segment.live.add(record.offset);
        records.push(record);
      }
    }
    return records;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get readings(): number {
    let readings = this.#unwrittenReadings;
    for (const segment of this.#segments) readings += segment.readings;
    return readings;
  }

  /** Unix seconds at which the oldest segment with undelivered readings was started. */
  get backlogSinceS(): number | undefined {
    for (const segment of this.#segments) if (segment.readings > 0) return segment.name.createdS;
    return undefined;
  }

  /** The record starts in the live lane. */
  append(entry: QueueEntry): QueueRecord {
    const record: QueueRecord = { entry, segment: undefined, offset: 0, isLive: true };
    if (this.#write(record)) return record;
    this.#unwritten.set(record, () => undefined);
    this.#unwrittenReadings += countReadings(entry.series);
    for (const oldest of this.#unwritten.keys()) {
      if (this.#unwrittenReadings <= MAX_UNWRITTEN_READINGS) break;
      this.#options.onLoss('disk_full', countReadings(oldest.entry.series));
      this.#forgetUnwritten(oldest)?.();
    }
    return record;
  }

  /** Resolves when the record's source may be acknowledged: it is on disk, or the platform has it. */
  async whenSafe(record: QueueRecord): Promise<void> {
    if (this.#unwritten.has(record)) await new Promise<void>((resolve) => this.#unwritten.set(record, resolve));
    else if (record.segment === this.#open?.segment) await this.#sync();
    else await this.#fileOperations;
  }

  /** Moves a record from the live lane to the backlog. */
  release(record: QueueRecord): void {
    record.isLive = false;
    if (record.segment?.live.delete(record.offset) === true) record.segment.retryAtMs = 0;
  }

  /** Marks a record as delivered or discarded. */
  settle(record: QueueRecord): void {
    const { segment, offset, entry } = record;
    if (segment === undefined) return this.#forgetUnwritten(record)?.();
    if (segment.settled.has(offset)) return;
    segment.live.delete(offset);
    segment.settled.add(offset);
    segment.readings -= countReadings(entry.series);
    if (segment.readings <= 0 && segment.state === 'sealed') this.#remove(segment);
  }

  /** The backlog of the oldest segment that is due. Finish a batch before requesting the next. */
  async nextBacklog(): Promise<BacklogBatch | undefined> {
    const nowMs = performance.now();
    const unwritten = [...this.#unwritten.keys()].filter(({ isLive }) => !isLive);
    if (unwritten.length > 0 && nowMs >= this.#unwrittenRetryAtMs) {
      this.#unwrittenRetryAtMs = nowMs + MIN_SEGMENT_AGE_MS;
      return { records: unwritten, finish: () => Promise.resolve() };
    }
    const open = this.#open;
    if (open !== undefined && open.segment.retryAtMs === 0 && nowMs - open.openedMs >= MIN_SEGMENT_AGE_MS) this.#seal();
    await this.#fileOperations;
    for (const segment of this.#segments) {
      if (segment.state !== 'sealed' || segment.retryAtMs > nowMs) continue;
      segment.state = 'draining';
      segment.retryAtMs = Infinity;
      const records = (await this.#read(segment))?.filter(({ offset }) => !segment.live.has(offset));
      if (records !== undefined) return { records, finish: (inMs) => this.#finish(segment, records, inMs) };
      segment.state = 'sealed';
      segment.retryAtMs = nowMs + READ_RETRY_MS;
    }
    return undefined;
  }

  /** Call about once a second. */
  maintain(): void {
    for (const record of this.#unwritten.keys()) {
      if (!this.#write(record)) break;
      void this.#sync().then(this.#forgetUnwritten(record));
    }
    if (this.#isDirty) void this.#sync();
    const open = this.#open;
    if (open?.segment.readings === 0 && performance.now() - open.openedMs >= DELIVERED_SEGMENT_AGE_MS) this.#seal();
  }

  async close(): Promise<void> {
    this.maintain();
    if (this.#unwrittenReadings > 0) this.#options.onLoss('disk_full', this.#unwrittenReadings);
    this.#seal();
    await this.#fileOperations;
  }

  #write(record: QueueRecord): boolean {
    const line = encodeEntry(record.entry);
    if (this.#open !== undefined && this.#open.segment.bytes >= this.#segmentBytes) this.#seal();
    try {
      this.#open ??= this.#openSegment();
      record.offset = this.#open.writer.append(line);
    } catch (error) {
      this.diskError = errorCodeOf(error);
      // Frees the space of delivered entries, and gets past a limit on the file size.
      if (this.#open !== undefined && this.#open.segment.bytes > 0) this.#seal();
      return false;
    }
    const { segment } = this.#open;
    record.segment = segment;
    if (record.isLive) segment.live.add(record.offset);
    else segment.retryAtMs = 0;
    segment.readings += countReadings(record.entry.series);
    this.#resize(segment, segment.bytes + line.length);
    this.appendedBytes += line.length;
    this.diskError = undefined;
    this.#isDirty = true;
    if (this.#bytes > this.#options.maxBytes) this.#dropOldest();
    return true;
  }

  /** Never rejects: withholding acknowledgements on a failing disk would also stop live alarms. */
  async #sync(): Promise<void> {
    this.#isDirty = false;
    try {
      await this.#open?.writer.sync();
    } catch (error) {
      this.diskError = errorCodeOf(error);
    }
  }

  #forgetUnwritten(record: QueueRecord): (() => void) | undefined {
    const reportSafe = this.#unwritten.get(record);
    if (this.#unwritten.delete(record)) this.#unwrittenReadings -= countReadings(record.entry.series);
    return reportSafe;
  }

  #dropOldest(): void {
    for (const segment of this.#segments) {
      if (this.#bytes <= this.#options.maxBytes) return;
      if (segment.state !== 'sealed') continue;
      this.#options.onLoss('overflow', segment.readings);
      this.#remove(segment);
    }
  }

  #openSegment(): OpenSegment {
    const createdS = Math.max(0, Math.floor(this.#options.nowUs() / 1e6));
    const name = { sequence: this.#sequence + 1, createdS, readings: undefined };
    const writer = new SegmentWriter(this.#pathOf(name));
    return { segment: this.#addSegment(name, 'open'), writer, openedMs: performance.now() };
  }

  #addSegment(name: SegmentName, state: Segment['state']): Segment {
    const segment: Segment = {
      name,
      state,
      bytes: 0,
      readings: name.readings ?? 0,
      live: new Set(),
      settled: new Set(),
      retryAtMs: state === 'open' ? Infinity : 0,
      damagedLines: 0,
    };
    this.#sequence = name.sequence;
    this.#segments.add(segment);
    return segment;
  }

  #seal(): void {
    if (this.#open === undefined) return;
    const { segment, writer } = this.#open;
    this.#open = undefined;
    segment.state = 'sealed';
    this.#enqueue(() => writer.close());
    this.#enqueue(() => this.#options.checkpoint());
    if (segment.readings === 0) this.#remove(segment);
    else this.#enqueue(() => this.#rename(segment));
  }

  #remove(segment: Segment): void {
    segment.state = 'removed';
    this.#segments.delete(segment);
    this.#resize(segment, 0);
    this.#enqueue(() => rm(this.#pathOf(segment.name), { force: true }));
  }

  async #rename(segment: Segment): Promise<void> {
    const name = { ...segment.name, readings: Math.max(0, segment.readings) };
    await rename(this.#pathOf(segment.name), this.#pathOf(name));
    segment.name = name;
  }

  /** Returns the unsettled records, or undefined if the file cannot be read now. */
  async #read(segment: Segment): Promise<QueueRecord[] | undefined> {
    let bytes = Buffer.alloc(0);
    try {
      await this.#fileOperations;
      bytes = await readFile(this.#pathOf(segment.name));
    } catch (error) {
      if (errorCodeOf(error) !== 'ENOENT') {
        this.diskError = errorCodeOf(error);
        return undefined;
      }
      this.#options.onDamage(1);
    }
    const { entries, damagedLines } = decodeSegment(bytes);
    if (damagedLines > segment.damagedLines) this.#options.onDamage(damagedLines - segment.damagedLines);
    segment.damagedLines = damagedLines;
    const records = [...entries]
      .filter(([offset]) => !segment.settled.has(offset))
      .map(([offset, entry]) => ({ entry, segment, offset, isLive: false }));
    segment.readings = records.reduce((sum, { entry }) => sum + countReadings(entry.series), 0);
    return records;
  }

  async #finish(segment: Segment, records: readonly QueueRecord[], retryInMs: number): Promise<void> {
    const rest = records.filter(({ offset }) => !segment.settled.has(offset));
    if (segment.readings <= 0) return this.#remove(segment);
    // A retry time of 0 means that the live lane released more records meanwhile.
    if (segment.retryAtMs !== 0 && rest.length > 0) {
      if (segment.live.size === 0 && segment.settled.size > 0) this.#enqueue(() => this.#compact(segment, rest));
      segment.retryAtMs = performance.now() + retryInMs;
      await this.#fileOperations;
    }
    segment.state = 'sealed';
  }

  /** Rewrites a segment, so that one device that cannot send does not retain the readings of all others. */
  async #compact(segment: Segment, rest: readonly QueueRecord[]): Promise<void> {
    const content = Buffer.concat(rest.map(({ entry }) => encodeEntry(entry)));
    try {
      await writeFileAtomically(this.#pathOf(segment.name), content);
    } finally {
      // Offsets may have changed even after a failure. Forgetting them only repeats deliveries.
      segment.settled.clear();
    }
    segment.damagedLines = 0;
    this.#resize(segment, content.length);
    await this.#rename(segment);
  }

  #resize(segment: Segment, bytes: number): void {
    this.#bytes += bytes - segment.bytes;
    segment.bytes = bytes;
  }

  #enqueue(operation: () => Promise<void>): void {
    this.#fileOperations = this.#fileOperations.then(operation).catch((error: unknown) => {
      this.diskError = errorCodeOf(error);
    });
  }

  #pathOf(name: SegmentName): string {
    return join(this.#options.directory, formatSegmentName(name));
  }
}
