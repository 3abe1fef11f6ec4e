import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Samples } from '../../../platform/metrics/metric-set.ts';
import { channelIn } from '../../../platform/redis/channel-in.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import { causeAt } from '../alerts/cause-at.ts';
import { PastAlertLog } from '../alerts/past-alert-log.ts';
import type { WorkerMetrics } from '../metrics.ts';
import { DowntimeWatch } from './downtime-watch.ts';
import { HeldDetections, type DetectCollaborators, type Detection } from './held-detections.ts';
import type { DetectPlace } from './lag-reports.ts';
import { readLogTime } from './log-time.ts';
import { TimeSlicer } from '../time-slicer.ts';
import { toPastAlertEntry } from './past-alerts.ts';
import { readPacks, type LoggedPack } from './read-packs.ts';
import type { RegistryView } from './registry-view.ts';
import type { RuleTimes } from './rule-times.ts';
import { isWatched, NOTHING_CAUSED, type ShardDetector } from './shard-detector.ts';
import { allOrFirstFailure, Telling, type Told } from './telling.ts';

const READ_COUNT = 128;
/** What takes rules long in one shard keeps those of others waiting no longer than this, or than one entry takes. */
const TURN_MS = 50;
/** State younger than this is made again from the log after a crash. */
const CHECKPOINT_EVERY_MS = 1000;
/** A part of the shards at a time: to write down all of them keeps rules waiting for a tenth of a second. */
const KEEP_EVERY_MS = 100;
const PROOF_KEPT_S = 3600;

export interface DetectConnections {
  /** Blocks while it reads, so it is shared with nothing. */
  readonly reader: Redis;
  readonly redis: Redis;
}

interface Evaluated {
  /** Of the device. */
  readonly zones: readonly string[];
  /** Rules alone. */
  readonly tookMs: number;
}

interface Read {
  readonly askedAtUs: number | undefined;
  readonly streams: ReadonlyMap<string, readonly StreamEntry[]>;
}

/** One of the shards in a pass. */
interface ShardWork {
  readonly shard: number;
  readonly detection: Detection;
  readonly telling: Telling;
}

/** Reads the log beside persistence, not behind it, and turns readings into transitions: an alert does not wait for the database. */
export class DetectLoop {
  readonly #connections: DetectConnections;
  readonly #prove: Script;
  readonly #registry: RegistryView;
  readonly #told: Told;
  readonly #times: RuleTimes;
  readonly #metrics: WorkerMetrics;
  readonly #held: HeldDetections;
  readonly #downtime: DowntimeWatch;
  readonly #pastAlerts: PastAlertLog;
  /** When the logs of the shards had last been read to their end, by the monotonic clock. A pass that fails leaves it as it is. */
  readonly #caughtUpAtMs = new Map<number, number>();
  /** Since when this worker has them, by the same clock. */
  readonly #heldSinceMs = new Map<number, number>();
  #keptAtMs = performance.now();

  constructor(
    connections: DetectConnections,
    shardCount: number,
    collaborators: DetectCollaborators & { readonly metrics: WorkerMetrics },
  ) {
    this.#connections = connections;
    this.#prove = defineScript(connections.redis, 'ttPassProof', 'pass-proof.lua', import.meta.url);
    this.#held = new HeldDetections(connections.redis, shardCount, collaborators);
    this.#downtime = new DowntimeWatch(connections.redis);
    this.#pastAlerts = new PastAlertLog(connections.redis);
    this.#registry = collaborators.registry;
    this.#told = collaborators;
    this.#times = collaborators.times;
    this.#metrics = collaborators.metrics;
  }

  /** Since all of the log had been seen, of each shard. */
  get lagSeconds(): Samples<'shard'> {
    const nowMs = performance.now();
    return [...this.#caughtUpAtMs].map(([shard, atMs]) => [{ shard: String(shard) }, (nowMs - atMs) / 1000]);
  }

  get places(): readonly DetectPlace[] {
    return [...this.#held.all].flatMap(([shard, { detector }]) => {
      const sinceMs = this.#heldSinceMs.get(shard);
      return sinceMs === undefined ? [] : [{ shard, position: detector.position, sinceMs }];
    });
  }

  /**
   * @param shards to their fencing tokens: those that this worker has; at least one
   * @param stop   leaves the entries that have not begun to the next pass, of whoever has the shards then
   */
  async pass(shards: ReadonlyMap<number, number>, stop?: AbortSignal): Promise<void> {
    try {
      await this.#follow(shards);
      await this.#downtime.refresh();
      const askedAtMs = performance.now();
      const { askedAtUs, streams } = await this.#read();
      const telling = new Telling(this.#told);
      let seen: readonly (readonly [shard: number, isWhole: boolean])[];
      try {
        // Shards beside each other: one that has to look a device up keeps no other waiting.
        seen = await allOrFirstFailure(
          [...this.#held.all].map(async ([shard, detection]) => {
            const entries = streams.get(redisKeys.readings(shard)) ?? [];
            return [shard, await this.#evaluateAll({ shard, detection, telling }, entries, askedAtUs, stop)] as const;
          }),
        );
      } finally {
        await telling.settle();
      }
      await this.#appendPastAlerts();
      for (const [shard, isWhole] of seen) if (isWhole) this.#caughtUpAtMs.set(shard, askedAtMs);
      this.#keepWhatIsDue();
    } catch (error) {
      // Memory may be ahead of what went out; the checkpoints are not.
      await this.#held.clear();
      throw error;
    }
  }

  /** Once the passes have ended. */
  async checkpoint(): Promise<void> {
    await this.#held.keep();
  }

  /** What passes have left to be written beside the next ones. */
  async untilWritten(): Promise<void> {
    await this.#held.untilWritten();
  }

  async #follow(shards: ReadonlyMap<number, number>): Promise<void> {
    for (const times of [this.#caughtUpAtMs, this.#heldSinceMs]) {
      for (const shard of times.keys()) if (!shards.has(shard)) times.delete(shard);
    }
    for (const shard of shards.keys()) {
      if (this.#heldSinceMs.has(shard)) continue;
      this.#heldSinceMs.set(shard, performance.now());
      this.#caughtUpAtMs.set(shard, performance.now());
    }
    await this.#held.follow(shards);
  }

  /** After the live alerts of the pass, and before its checkpoint. */
  async #appendPastAlerts(): Promise<void> {
    const found = [...this.#held.all.values()].flatMap(({ detector }) => detector.states.takePastAlerts());
    if (found.length === 0) return;
    const devices = await Promise.all(found.map(async ({ device }) => await this.#registry.device(device)));
    const nowUs = Date.now() * 1000;
    await this.#pastAlerts.append(
      found.flatMap((alert, index) =>
        devices[index] === undefined ? [] : [toPastAlertEntry(alert, devices[index], nowUs)],
      ),
    );
  }

  #keepWhatIsDue(): void {
    const nowMs = performance.now();
    const sinceMs = nowMs - this.#keptAtMs;
    if (sinceMs < KEEP_EVERY_MS || this.#held.isWriting) return;
    this.#keptAtMs = nowMs;
    this.#held.keepBeside(sinceMs / CHECKPOINT_EVERY_MS);
  }

  /** New entries, and the time up to which there are no others: by the clock that gives entries their ids, Unix microseconds. */
  async #read(): Promise<Read> {
    const rules = await this.#registry.rules();
    // An alert should not wait for the time that nobody needs.
    const isNeeded = ({ detector, lookedUpAt }: Detection): boolean =>
      detector.mayChange(rules) || lookedUpAt !== this.#registry.changes;
    const { reader } = this.#connections;
    // All shards of this loop lie on one node, which answers in order: first the time, then the entries.
    const [shard = 0] = this.#held.all.keys();
    const [askedAtUs, streams] = await Promise.all([
      [...this.#held.all.values()].some(isNeeded) ? readLogTime(reader, shard) : undefined,
      readStreams(
        { reader, count: READ_COUNT, field: ADMITTED_PACK_FIELD },
        new Map([...this.#held.all].map(([shard, { detector }]) => [redisKeys.readings(shard), detector.position])),
      ),
    ]);
    return { askedAtUs, streams };
  }

  /** Whether the log was read to its end. */
  async #evaluateAll(
    work: ShardWork,
    entries: readonly StreamEntry[],
    askedAtUs: number | undefined,
    stop: AbortSignal | undefined,
  ): Promise<boolean> {
    const { detector } = work.detection;
    const packs = new Map<string, number>();
    const turns = new TimeSlicer();
    let isWhole = entries.length < READ_COUNT;
    let workedMs = 0;
    for (const logged of readPacks(entries, this.#registry)) {
      // By its own work, not by the clock: where there is little to do all of it is done, however long others take.
      if (stop?.aborted === true || workedMs > TURN_MS) {
        isWhole = false;
        break;
      }
      const turn = turns.next();
      if (turn !== undefined) await turn;
      const { zones, tookMs } = await this.#evaluate(work, logged);
      workedMs += tookMs;
      for (const zone of zones) packs.set(zone, (packs.get(zone) ?? 0) + 1);
    }
    for (const [zone, count] of packs) this.#metrics.zonePacks.inc({ zone }, count);
    if (!isWhole || stop?.aborted === true) return false;
    // Who has not been heard of by then was silent.
    if (askedAtUs === undefined) return true;
    await this.#advanceTime(work, askedAtUs);
    detector.catchUp(await this.#registry.rules());
    await this.#dismissUnwatched(work, askedAtUs);
    return true;
  }

  /** Awaits nothing that is there already: that would take a turn each time, thousands of times a second. */
  async #evaluate(work: ShardWork, { id, pack }: LoggedPack): Promise<Evaluated> {
    const { shard, telling } = work;
    const { detector, intake, token } = work.detection;
    const found = pack && this.#registry.device(pack.device);
    const device = found instanceof Promise ? await found : found;
    const entryUs = causeAt(id, 0).entryMs * 1000;
    this.#downtime.noteArrival(entryUs);
    detector.states.downtime = this.#downtime.at(entryUs);
    // Whatever the entry is: what time changes has its place behind the one before.
    if (this.#mayChange(detector)) await this.#advanceTime(work, entryUs);
    if (pack?.device === PROBE_DEVICE_ID) {
      const proof = String(pack.nonce);
      telling.send(PROBE_DEVICE_ID, () => this.#passOn(proof));
      detector.advance(id);
      return { zones: [], tookMs: 0 };
    }
    let tookMs = 0;
    if (pack !== undefined && isWatched(device)) {
      const known = this.#registry.rules();
      const rules = known instanceof Promise ? await known : known;
      const startedMs = performance.now();
      const caused = detector.evaluate(id, pack, device, rules, Date.now() * 1000);
      tookMs = performance.now() - startedMs;
      this.#times.note(shard, pack.device, tookMs);
      if (caused !== NOTHING_CAUSED) telling.tell({ lease: shard, token }, caused, pack.received_us);
    }
    if (pack !== undefined) {
      intake.count(pack, device?.zones ?? [], Date.now(), detector.sensors.find(pack.device)?.intervalUs);
    }
    detector.advance(id);
    return { zones: device?.zones ?? [], tookMs };
  }

  /** As an alert would go, and beside them. */
  async #passOn(proof: string): Promise<void> {
    const channel = channelIn(this.#connections.redis, redisChannels.probes);
    await this.#prove([redisKeys.lastProbeNonce], [proof, PROOF_KEPT_S, channel]);
  }

  async #dismissUnwatched({ shard, detection, telling }: ShardWork, nowUs: number): Promise<void> {
    const { changes } = this.#registry;
    if (detection.lookedUpAt === changes) return;
    const { detector, token } = detection;
    const rules = await this.#registry.rules();
    const caused = await detector.dismissUnwatched(nowUs, rules, (id) => this.#registry.device(id));
    telling.tell({ lease: shard, token }, caused, undefined);
    detection.lookedUpAt = changes;
  }

  /** Whether time or other rules can change anything. */
  #mayChange(detector: ShardDetector): boolean {
    const rules = this.#registry.rules();
    return rules instanceof Promise || detector.mayChange(rules);
  }

  async #advanceTime({ shard, detection, telling }: ShardWork, heardUpToUs: number): Promise<void> {
    const { detector, token } = detection;
    const rules = await this.#registry.rules();
    if (!detector.mayChange(rules)) return;
    detector.states.downtime = this.#downtime.at(heardUpToUs);
    const caused = await detector.advanceTime(heardUpToUs, rules, (id) => this.#registry.device(id));
    telling.tell({ lease: shard, token }, caused, undefined);
  }
}
