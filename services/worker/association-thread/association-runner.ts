import { extname } from 'node:path';
import type { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { stayAwake } from '../../../platform/lifecycle/solo.ts';
import type { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { whileLeaseHeld } from '../lease/leased-pass.ts';
import { ThreadHandle } from '../threads/thread-handle.ts';
import type { WorkerContext } from '../worker-context.ts';
import { createAssociation, type AssociationCalls } from './association.ts';
import type { WarnedZoneResolver } from '../associate/warned-zone-resolver.ts';

/**
 * At shutdown, a thread that is still busy after this long is terminated, so that it does not delay the handover. The
 * next worker resumes from its last checkpoint.
 */
const STOP_GRACE_MS = 1000;
/** Above this detection lag, work that can wait leaves the cores to detection, which also produces the triggers. */
const DETECT_LAG_THRESHOLD_MS = 250;
/** Above this lag of its own, the thread does the same, because a new earthquake's triggers may be among the unread. */
const ASSOCIATE_LAG_THRESHOLD_MS = 1000;

/**
 * Runs association in its own thread from the moment that a quorum rule exists. Until then, the main thread runs the same
 * code, which only has to skip triggers and end the alerts of deleted rules.
 */
export class AssociationRunner {
  /** Until the first pass has loaded the thread, or found that none is needed. */
  isStarting = true;
  readonly #context: WorkerContext;
  readonly #registry: DetectionRegistryCache;
  readonly #local: ReturnType<typeof createAssociation>;
  readonly #detectLagMs: () => number;
  #thread: ThreadHandle<AssociationCalls> | undefined;
  /** Monotonic time at which the trigger stream was last read to its end, or was another worker's. */
  #caughtUpAtMs = performance.now();
  #isStopping = false;
  /** The value that the thread has last been sent. */
  #isLagging = false;

  constructor(context: WorkerContext, registry: DetectionRegistryCache, alerts: AlertLog, detectLagMs: () => number) {
    const { redis, shards, metrics, log } = context;
    const reader = context.openRedis('worker-associate');
    const options = { reader, redis, shardCount: shards.length, registry, alerts, metrics, log };
    this.#context = context;
    this.#registry = registry;
    this.#detectLagMs = detectLagMs;
    this.#local = createAssociation(options, context.databases.read);
    registry.onClear = () => this.#thread?.notify('clearRegistry', undefined);
  }

  get zones(): WarnedZoneResolver {
    return this.#local.publisher.zones;
  }

  /** Keeps growing while the thread is busy, stuck or being replaced. Undefined without the lease. */
  get lagSeconds(): number | undefined {
    return this.#hasLease ? (performance.now() - this.#caughtUpAtMs) / 1000 : undefined;
  }

  get #hasLease(): boolean {
    return this.#context.leases.tokenOf('triggers') !== undefined;
  }

  /** Processes one batch of triggers. A worker without the lease only keeps its thread ready for a takeover. */
  async pass(stop: AbortSignal): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const onStop = (): void => void (timer = setTimeout(() => void this.close(), STOP_GRACE_MS));
    stop.addEventListener('abort', onStop);
    try {
      if (!this.#hasLease) this.#caughtUpAtMs = performance.now();
      await this.#startThreadIfNeeded().finally(() => (this.isStarting = false));
      this.#reportLag();
      await whileLeaseHeld(this.#context.leases, 'triggers', (token) => this.#associate(token, stop))(stop);
    } finally {
      stop.removeEventListener('abort', onStop);
      clearTimeout(timer);
    }
  }

  async findLate(stop: AbortSignal): Promise<void> {
    await (this.#thread?.call('findLate', undefined, stop) ?? this.#local.calls.findLate(undefined, stop));
  }

  /** The main thread times a drill. The publisher must know of it, to end it before a real alert. */
  async followDrill(): Promise<void> {
    const { drill } = this.#local.publisher;
    const before = drill.running;
    await drill.pass(Date.now());
    if (drill.running !== undefined) stayAwake();
    if (drill.running !== before) this.#thread?.notify('setDrill', drill.running);
  }

  /** Must not be called during a pass. */
  async checkpoint(): Promise<void> {
    if (this.#thread === undefined) await this.#local.calls.checkpoint();
    else if (!this.#thread.hasExited) await this.#thread.call('checkpoint', undefined);
  }

  async close(): Promise<void> {
    this.#isStopping = true;
    await this.#thread?.terminate();
  }

  /** A new thread starts from the checkpoint, as another worker would. */
  async #startThreadIfNeeded(): Promise<void> {
    const isNeeded = this.#thread?.hasExited ?? (await this.#registry.rules()).quorums.length > 0;
    if (!isNeeded || this.#isStopping) return;
    const file = new URL(`./association-thread-main${extname(import.meta.url)}`, import.meta.url);
    this.#thread = new ThreadHandle(file, this.#context, (error) =>
      this.#context.log.error({ err: error }, 'the association thread crashed; replacing it'),
    );
    this.#isLagging = false;
    await this.#thread.call('loadRules', undefined);
  }

  #reportLag(): void {
    const associateLagMs = performance.now() - this.#caughtUpAtMs;
    const isLagging = this.#detectLagMs() > DETECT_LAG_THRESHOLD_MS || associateLagMs > ASSOCIATE_LAG_THRESHOLD_MS;
    if (isLagging !== this.#isLagging) this.#thread?.notify('setLagging', isLagging);
    this.#isLagging = isLagging;
  }

  async #associate(token: number, stop: AbortSignal): Promise<void> {
    const lagS = await (this.#thread?.call('associate', token, stop) ?? this.#local.calls.associate(token, stop));
    if (lagS !== undefined) this.#caughtUpAtMs = performance.now() - lagS * 1000;
  }
}
