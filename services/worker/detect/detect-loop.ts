import { setTimeout as delay } from 'node:timers/promises';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { DevicePastAlert } from '../../../core/detection/engine/rule-evaluator.ts';
import type { GaugeSamples } from '../../../platform/metrics/metric-factory.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineTransientScript, type RedisScript } from '../../../platform/redis/script.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import { PastAlertLog } from '../alerts/past-alert-log.ts';
import { LateMinuteQueue } from '../late-minutes/late-minute-queue.ts';
import type { WorkerMetrics } from '../metrics.ts';
import { IngestOutageMonitor } from './ingest-outage-monitor.ts';
import { OwnedShards, type DetectDependencies, type OwnedShard } from './owned-shards.ts';
import type { DetectionCursor } from './lag-reporter.ts';
import { readShardRedisTime } from './log-time.ts';
import { TimeSlicer } from '../time-slicer.ts';
import { afterMaintenance, followsMaintenance, toPastAlertEntry } from './past-alerts.ts';
import { parsePackEntries, type PackLogEntry } from './parse-pack-entries.ts';
import type { DetectionRegistryCache } from './registry-cache.ts';
import type { RuleCostTracker } from './rule-cost-tracker.ts';
import { isEnabledDevice, EMPTY_DETECTION_OUTPUT } from './shard-detector.ts';
import { settleAllOrThrow, TransitionPublisher, type TransitionPublisherDependencies } from './transition-publisher.ts';

const READ_COUNT = 128;
/** Maximum rule time per shard and pass (plus one entry), so that an expensive shard cannot starve the others. */
const MAX_SHARD_WORK_MS = 50;
/** Each shard is checkpointed at this interval. After a crash, newer state is rebuilt from the log. */
const CHECKPOINT_INTERVAL_MS = 1000;
/** Shards are checkpointed a few at a time at this interval: serialising all at once would stall rules for 100 ms. */
const CHECKPOINT_STEP_MS = 100;
/** Fewer entries are not worth a step and its fsync, unless they changed the presence, which association needs. */
const CHECKPOINT_STEP_ENTRIES = 100;
/**
 * A heavy load that detection has kept up with for a while is checkpointed less often. Association and the health check
 * take a checkpoint that is 5 s old for a backlog. Association then holds triggers back, so with quorum rules only a
 * heavier load is worth the older checkpoint after a crash.
 */
const HEAVY_LOAD = { entriesPerMs: 0.05, entriesPerMsWithQuorums: 0.5, keptUpMs: 10_000, checkpointIntervalMs: 2000 };
/** While entries arrive, the timers of shards without any are checked at this interval instead of for each entry. */
const TIMERS_INTERVAL_MS = 50;
/** After a pass with this many entries, the next one waits for more, because a read costs as much as several entries. */
const BURST = { entries: 24, gatherMs: 10 };
/** Devices that one pass reconciles, over all shards. It takes a few milliseconds, and the next pass follows at once. */
const RECONCILED_PER_PASS = 256;
const PROBE_TTL_S = 3600;

export interface DetectionRedisConnections {
  /** Dedicated connection: a blocking read would stall other commands. */
  readonly reader: Redis;
  readonly redis: Redis;
}

interface EntryResult {
  readonly deviceZones: readonly string[];
  /** Time spent in rules only. */
  readonly tookMs: number;
}

interface LogBatch {
  readonly readAtUs: number | undefined;
  /** Devices were waiting to be reconciled, so the read did not wait for entries, and `readAtUs` is the present. */
  readonly isSweeping: boolean;
  readonly streams: ReadonlyMap<string, readonly StreamEntry[]>;
}

/** The context of one shard during a pass. */
interface ShardWork {
  readonly shard: number;
  readonly detection: OwnedShard;
  readonly publisher: TransitionPublisher;
  readonly entries: readonly StreamEntry[];
}

/**
 * Reads the log and turns readings into transitions. It runs independently of persistence, so alerts never wait for the
 * database.
 */
export class DetectionLoop {
  readonly #connections: DetectionRedisConnections;
  readonly #ackProbeScript: RedisScript;
  readonly #registry: DetectionRegistryCache;
  readonly #outputs: TransitionPublisherDependencies & DetectDependencies;
  readonly #times: RuleCostTracker;
  readonly #metrics: WorkerMetrics;
  readonly #shards: OwnedShards;
  readonly #downtime: IngestOutageMonitor;
  readonly #pastAlerts: PastAlertLog;
  readonly #lateMinutes: LateMinuteQueue;
  /** Monotonic time at which each shard's log was last read to its end. A failed pass does not update it. */
  readonly #caughtUpAtMs = new Map<number, number>();
  /** Each shard's fencing token, and the monotonic time at which it was acquired. */
  readonly #acquisitions = new Map<number, { readonly token: number; readonly atMs: number }>();
  readonly #maxShardWorkMs: number;
  #checkpointedAtMs = performance.now();
  /** Monotonic time of the last backlog or change of shards. */
  #behindAtMs = performance.now();
  #timersDueMs = 0;
  #unsavedEntries = 0;
  #hasUnsavedPresence = false;
  #hasQuorums = false;

  constructor(
    connections: DetectionRedisConnections,
    shardCount: number,
    collaborators: DetectDependencies & { readonly metrics: WorkerMetrics },
    maxShardWorkMs = MAX_SHARD_WORK_MS,
  ) {
    this.#maxShardWorkMs = maxShardWorkMs;
    this.#connections = connections;
    this.#ackProbeScript = defineTransientScript(connections.redis, 'ttAckProbe', 'ack-probe.lua', import.meta.url);
    this.#shards = new OwnedShards(connections.redis, shardCount, collaborators);
    this.#downtime = new IngestOutageMonitor(connections.redis);
    this.#pastAlerts = new PastAlertLog(connections.redis);
    this.#lateMinutes = new LateMinuteQueue(connections.redis);
    this.#registry = collaborators.registry;
    this.#outputs = collaborators;
    this.#times = collaborators.times;
    this.#metrics = collaborators.metrics;
  }

  /** Seconds since each shard's log was last read to its end. */
  get lagSeconds(): GaugeSamples<'shard'> {
    const nowMs = performance.now();
    return [...this.#caughtUpAtMs].map(([shard, atMs]) => [{ shard: String(shard) }, (nowMs - atMs) / 1000]);
  }

  get positions(): readonly DetectionCursor[] {
    return [...this.#shards.all].flatMap(([shard, { detector }]) => {
      const sinceMs = this.#acquisitions.get(shard)?.atMs;
      return sinceMs === undefined ? [] : [{ shard, position: detector.position, sinceMs }];
    });
  }

  get owned(): readonly OwnedShard[] {
    return [...this.#shards.all.values()];
  }

  /** The owned shards whose series have not been filled from the database. */
  get unfilled(): readonly (readonly [shard: number, OwnedShard])[] {
    return [...this.#shards.all].filter(([, { dirty }]) => dirty.isUnfilled);
  }

  /**
   * Reads and evaluates one batch of entries from each shard.
   *
   * @param shards fencing token of each shard that this worker owns; not empty
   * @param stop leaves unprocessed entries to the next pass or the next owner
   */
  async pass(shards: ReadonlyMap<number, number>, stop?: AbortSignal): Promise<void> {
    try {
      if (!this.#shards.isCurrent(shards)) await this.#syncShards(shards);
      if (this.#downtime.isDue) await this.#downtime.refresh();
      const readAtMs = performance.now();
      const batch = await this.#read();
      const { readAtUs, streams } = batch;
      const publisher = new TransitionPublisher(this.#outputs);
      const works: ShardWork[] = [];
      for (const [shard, detection] of this.#shards.all) {
        const entries = streams.get(detection.stream);
        if (entries === undefined && readAtUs === undefined) this.#caughtUpAtMs.set(shard, readAtMs);
        else works.push({ shard, detection, publisher, entries: entries ?? [] });
      }
      let areCaughtUp: readonly boolean[];
      try {
        // Shards run concurrently, so that a device lookup in one does not delay the others.
        areCaughtUp = await settleAllOrThrow(works.map((work) => this.#evaluateAll(work, batch, stop)));
      } finally {
        if (!publisher.isEmpty) await publisher.settle();
      }
      const past = works.flatMap(({ detection }) => detection.detector.states.takePastAlerts());
      if (past.length > 0) await this.#appendPastAlerts(past);
      for (const [index, { shard, detection, entries }] of works.entries()) {
        const minutes = detection.detector.takeLateMinutes();
        if (minutes.length > 0) await this.#lateMinutes.add(shard, minutes);
        if (areCaughtUp[index] === true) this.#caughtUpAtMs.set(shard, readAtMs);
        else this.#behindAtMs = readAtMs;
        detection.dirty.isTouched = true;
        this.#unsavedEntries += entries.length;
        this.#hasUnsavedPresence ||= detection.detector.hasChangedPresence;
      }
      const isFlowing = streams.size > 0 && areCaughtUp.every(Boolean);
      if (readAtUs !== undefined) this.#timersDueMs = isFlowing ? readAtMs + TIMERS_INTERVAL_MS : 0;
      this.#checkpointDueShards();
      if (isFlowing && works.reduce((sum, { entries }) => sum + entries.length, 0) >= BURST.entries)
        await delay(BURST.gatherMs);
    } catch (error) {
      // The in-memory state may be ahead of what was published, so reload it from the checkpoints.
      await this.#shards.clear();
      throw error;
    }
  }

  /** Checkpoints all shards. Call only after the last pass has ended. */
  async checkpoint(): Promise<void> {
    await this.#shards.checkpoint();
  }

  /** Waits for the background checkpoint writes. */
  async untilWritten(): Promise<void> {
    await this.#shards.untilWritten();
  }

  async #syncShards(shards: ReadonlyMap<number, number>): Promise<void> {
    for (const times of [this.#caughtUpAtMs, this.#acquisitions]) {
      for (const shard of times.keys()) if (!shards.has(shard)) times.delete(shard);
    }
    for (const [shard, token] of shards) {
      if (this.#acquisitions.get(shard)?.token === token) continue;
      this.#acquisitions.set(shard, { token, atMs: performance.now() });
      if (!this.#caughtUpAtMs.has(shard)) this.#caughtUpAtMs.set(shard, performance.now());
    }
    this.#behindAtMs = performance.now();
    await this.#shards.sync(shards);
  }

  /** Runs after the pass has published its live alerts, and before its checkpoint. */
  async #appendPastAlerts(found: readonly DevicePastAlert[]): Promise<void> {
    const entries = found.map(async (alert) => {
      const device = await this.#registry.device(alert.device);
      if (device === undefined) return [];
      const entry = toPastAlertEntry(alert, device, Date.now() * 1000);
      if (!followsMaintenance(alert)) return [entry];
      const paused = await this.#outputs.alerts.readPaused(`${alert.rule.id}|${alert.device}`);
      const linked = afterMaintenance(alert, entry, paused);
      return linked === undefined ? [] : [linked];
    });
    await this.#pastAlerts.append((await Promise.all(entries)).flat());
  }

  #checkpointDueShards(): void {
    const nowMs = performance.now();
    const sinceMs = nowMs - this.#checkpointedAtMs;
    const isBusy = this.#hasUnsavedPresence || this.#unsavedEntries >= CHECKPOINT_STEP_ENTRIES;
    if (sinceMs < (isBusy ? CHECKPOINT_STEP_MS : CHECKPOINT_INTERVAL_MS) || this.#shards.isWriting) return;
    const heavyPerMs = this.#hasQuorums ? HEAVY_LOAD.entriesPerMsWithQuorums : HEAVY_LOAD.entriesPerMs;
    const isHeavy = this.#unsavedEntries >= heavyPerMs * sinceMs && nowMs - this.#behindAtMs >= HEAVY_LOAD.keptUpMs;
    this.#unsavedEntries = 0;
    this.#hasUnsavedPresence = false;
    this.#checkpointedAtMs = nowMs;
    this.#shards.checkpointInBackground(sinceMs / (isHeavy ? HEAVY_LOAD.checkpointIntervalMs : CHECKPOINT_INTERVAL_MS));
  }

  /** Reads new entries, and the log time (Unix microseconds) up to which they are complete. */
  async #read(): Promise<LogBatch> {
    const from = new Map<string, string>();
    let hasTimers = false;
    let isSweeping = false;
    for (const { stream, detector, sweep } of this.#shards.all.values()) {
      from.set(stream, detector.position);
      hasTimers ||= detector.hasPendingTimers;
      isSweeping ||= sweep.isPending;
    }
    // Load the rules before the time, so that a change is never applied at a time before it.
    const rules = this.#registry.rules();
    this.#hasQuorums = (rules instanceof Promise ? await rules : rules).quorums.length > 0;
    const { reader } = this.#connections;
    const read = () => readStreams({ reader, count: READ_COUNT, field: ADMITTED_PACK_FIELD, waits: !isSweeping }, from);
    // Read the log time only if a timer or a registry change needs it, because it delays the entries.
    const needsTime = isSweeping || (hasTimers && performance.now() >= this.#timersDueMs);
    if (!needsTime) return { readAtUs: undefined, isSweeping, streams: await read() };
    // All shards of this loop are on one node, which replies in order: first the time, then the entries.
    const [shard = 0] = this.#shards.all.keys();
    const [readAtUs, streams] = await Promise.all([readShardRedisTime(reader, shard), read()]);
    return { readAtUs, isSweeping, streams };
  }

  /** Returns whether the shard's log was read to its end. */
  async #evaluateAll(
    work: ShardWork,
    { readAtUs, isSweeping }: LogBatch,
    stop: AbortSignal | undefined,
  ): Promise<boolean> {
    const { shard, entries, publisher } = work;
    const { detector, sweep, token } = work.detection;
    const { clockSteps } = detector;
    const packs = new Map<string, number>();
    const turns = new TimeSlicer();
    let isCaughtUp = entries.length < READ_COUNT;
    detector.setBacklog(!isCaughtUp);
    let workedMs = 0;
    let lastEntryUs = -Infinity;
    for (const logged of parsePackEntries(entries, this.#registry)) {
      // The budget counts this shard's own rule time, not wall time, so a cheap shard always finishes however long
      // others take.
      if (stop?.aborted === true || workedMs > this.#maxShardWorkMs) {
        isCaughtUp = false;
        break;
      }
      const turn = turns.next();
      if (turn !== undefined) await turn;
      const { deviceZones: zones, tookMs } = await this.#evaluate(work, logged);
      workedMs += tookMs;
      lastEntryUs = logged.atUs;
      for (const zone of zones) packs.set(zone, (packs.get(zone) ?? 0) + 1);
    }
    for (const [zone, count] of packs) this.#metrics.zonePacks.inc({ zone }, count);
    if (!isCaughtUp || stop?.aborted === true) return false;
    // The log is complete up to `readAtUs`, so timers up to that time can fire.
    // It was read before the entries, so it may predate them, or a step of the clock that they revealed.
    if (readAtUs === undefined || detector.clockSteps !== clockSteps) return true;
    const nowUs = Math.max(readAtUs, lastEntryUs);
    await this.#advanceTime(work, nowUs);
    detector.catchUp(await this.#registry.rules());
    if (isSweeping && sweep.isPending) {
      const caused = await sweep.step(nowUs, Math.ceil(RECONCILED_PER_PASS / this.#shards.all.size));
      publisher.publish({ lease: shard, token }, caused, undefined);
    }
    return true;
  }

  /** Hot path: skips `await` on cache hits to avoid a microtask per message. */
  async #evaluate(work: ShardWork, { id, atUs: entryUs, pack }: PackLogEntry): Promise<EntryResult> {
    const { shard, publisher } = work;
    const { detector, intake, token } = work.detection;
    const found = pack && this.#registry.device(pack.device);
    const device = found instanceof Promise ? await found : found;
    this.#downtime.recordArrival(entryUs);
    detector.states.downtime = this.#downtime.at(entryUs);
    // Fire due timers before any entry, so that their causes sort after the previous entry.
    if (detector.hasPendingTimers) await this.#advanceTime(work, entryUs);
    if (pack?.device === PROBE_DEVICE_ID) {
      const nonce = String(pack.nonce);
      publisher.enqueue(PROBE_DEVICE_ID, () => this.#ackProbe(nonce));
      detector.advance(id);
      return { deviceZones: [], tookMs: 0 };
    }
    let tookMs = 0;
    if (pack !== undefined && isEnabledDevice(device)) {
      const known = this.#registry.rules();
      const rules = known instanceof Promise ? await known : known;
      const startedMs = performance.now();
      const caused = detector.evaluate(id, pack, device, rules, entryUs);
      tookMs = performance.now() - startedMs;
      this.#times.record(shard, pack.device, tookMs);
      if (caused !== EMPTY_DETECTION_OUTPUT) publisher.publish({ lease: shard, token }, caused, pack.received_us);
    }
    if (pack !== undefined && device?.removed !== true) {
      intake.count(pack, device?.zones ?? [], Date.now(), detector.sensors.find(pack.device));
    }
    detector.advance(id);
    return { deviceZones: device?.zones ?? [], tookMs };
  }

  /** Acknowledges a health probe. It goes through the same publisher as alerts. */
  async #ackProbe(nonce: string): Promise<void> {
    const channel = databaseScopedChannel(this.#connections.redis, redisChannels.probes);
    await this.#ackProbeScript([redisKeys.lastProbeNonce], [nonce, PROBE_TTL_S, channel]);
  }

  async #advanceTime({ shard, detection, publisher }: ShardWork, completeUpToUs: number): Promise<void> {
    const { detector, token } = detection;
    if (!detector.hasPendingTimers) return;
    const rules = await this.#registry.rules();
    detector.states.downtime = this.#downtime.at(completeUpToUs);
    const caused = await detector.advanceTime(completeUpToUs, rules, (id) => this.#registry.device(id));
    publisher.publish({ lease: shard, token }, caused, undefined);
  }
}
