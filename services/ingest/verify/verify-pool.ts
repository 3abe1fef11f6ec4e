import { extname } from 'node:path';
import type * as PiscinaPackage from 'piscina';
import type { Piscina, PiscinaTask } from 'piscina';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { createSignatureVerifier } from '../../../platform/crypto/create-verifier.ts';
import type { SignatureBackend } from '../../../platform/crypto/signature-verifier.ts';
import { lazyPackage } from '../../../platform/lifecycle/lazy-package.ts';
import type { EnvelopeToVerify, EnvelopeMetadata, VerificationResult, EnvelopeBatch } from './envelope.ts';
import { decodeVerificationResults, type VerificationResultBatch } from './verified-batch.ts';
import { verifyEnvelope } from './verify-envelope.ts';

const loadPiscina = lazyPackage<typeof PiscinaPackage>('piscina');

export interface VerifierThreadPoolOptions {
  readonly verifier: SignatureBackend;
  readonly threads: number;
  readonly maxReadingAgeUs: number;
  readonly maxReadingAheadUs: number;
}

/**
 * Each batch also leads to one call of Redis and one pass of detection. Batches of 64 return in bursts that leave the
 * other core idle, which costs 7 to 10 percent on 2 cores. Watch verify_queue_depth.
 */
const MAX_BATCH = 32;
/** One batch is processed while the next waits in the thread's port, so that the thread never idles. */
const BATCHES_PER_LANE = 2;
/** Total for all threads, since each device always uses the same one. A key takes 2.8 kB. */
const MAX_CACHED_KEYS = 100_000;
/** Queue limit per thread: about half a second of work. Beyond it, clients are told to retry later. */
const MAX_WAITING_PER_LANE = 8192;
/**
 * Light traffic is verified on the event loop, because waking a thread costs more than a signature. That may take
 * `budgetMs` of each `windowMs`, so that a flood cannot hold up the loop.
 */
const INLINE = { windowMs: 100, budgetMs: 10, maxBytes: 16_384, cachedKeys: 5000 };

interface QueuedEnvelope {
  readonly envelope: EnvelopeToVerify;
  readonly settle: (verification: VerificationResult) => void;
  readonly fail: (error: unknown) => void;
}

interface Lane {
  waiting: QueuedEnvelope[];
  batchesInFlight: number;
}

interface Threads {
  readonly piscina: Piscina<EnvelopeBatch, VerificationResultBatch>;
  /** Resolves when every thread has started. Rejects if one fails to start. */
  readonly ready: Promise<unknown>;
}

interface PoolObservers {
  /** Receives each batch's round-trip time. */
  readonly observeSeconds: (seconds: number) => void;
  readonly onStartFailure: (error: unknown) => void;
}

/**
 * Worker threads that verify and parse envelopes. A device always uses the same thread, which caches its imported key.
 * Envelopes that arrive while a thread is busy form its next batch. Light traffic is verified without a thread, so
 * the threads start only when they are first needed.
 */
export class VerifierThreadPool {
  readonly #options: VerifierThreadPoolOptions;
  readonly #lanes: readonly Lane[];
  readonly #observers: PoolObservers;
  readonly #verifyHere: (envelope: EnvelopeToVerify) => VerificationResult;
  #window = { untilMs: 0, spentMs: 0 };
  #threads: Threads | undefined;
  /** Whether every thread has started. */
  hasThreads = false;
  /** Whether verified waveforms are encoded as chunks. */
  chunksEnabled = false;

  constructor(options: VerifierThreadPoolOptions, observers: PoolObservers) {
    this.#options = options;
    this.#observers = observers;
    const verifier = createSignatureVerifier(options.verifier, INLINE.cachedKeys);
    this.#verifyHere = (envelope) =>
      verifyEnvelope(envelope, verifier, Object.assign({ chunksEnabled: this.chunksEnabled }, options));
    this.#lanes = Array.from({ length: options.threads }, () => ({ waiting: [], batchesInFlight: 0 }));
  }

  get threads(): number {
    return this.#lanes.length;
  }

  get waiting(): number {
    return this.#lanes.reduce((sum, lane) => sum + lane.waiting.length, 0);
  }

  /** Returns undefined when the queue is full. */
  verify(envelope: EnvelopeToVerify): Promise<VerificationResult> | undefined {
    const index = shardOf(envelope.deviceId, this.#lanes.length);
    const lane = this.#lanes[index];
    if (lane === undefined || lane.waiting.length >= MAX_WAITING_PER_LANE) return undefined;
    // An envelope must not overtake an earlier one of its device.
    const verified = lane.waiting.length + lane.batchesInFlight === 0 ? this.#verifyInline(envelope) : undefined;
    if (verified !== undefined) return Promise.resolve(verified);
    return new Promise((settle, fail) => {
      lane.waiting.push({ envelope, settle, fail });
      // Deferred, so that envelopes from the same event-loop iteration join the batch.
      if (lane.waiting.length === 1) setImmediate(() => this.#send(lane, index));
    });
  }

  async close(): Promise<void> {
    // Node can abort the whole process when a thread is terminated while it loads its modules.
    await this.#threads?.ready.catch(() => undefined);
    await this.#threads?.piscina.destroy();
  }

  #requireThreads(): Threads {
    if (this.#threads === undefined) {
      this.#threads = startThreads(this.#options);
      this.#threads.ready.then(() => (this.hasThreads = true), this.#observers.onStartFailure);
    }
    return this.#threads;
  }

  /** Returns undefined if the envelope is left to a thread, because it is too large or the budget is spent. */
  #verifyInline(envelope: EnvelopeToVerify): VerificationResult | undefined {
    const startedMs = performance.now();
    if (startedMs >= this.#window.untilMs) this.#window = { untilMs: startedMs + INLINE.windowMs, spentMs: 0 };
    if (this.#window.spentMs >= INLINE.budgetMs || envelope.content.length > INLINE.maxBytes) {
      if (this.hasThreads) return undefined;
      // The event loop goes on verifying while the threads load, so that no alert waits for them.
      this.#requireThreads();
    }
    const verification = this.#verifyHere(envelope);
    const tookMs = performance.now() - startedMs;
    this.#window.spentMs += tookMs;
    this.#observers.observeSeconds(tookMs / 1000);
    return verification;
  }

  #send(lane: Lane, index: number): void {
    while (lane.waiting.length > 0 && lane.batchesInFlight < BATCHES_PER_LANE) {
      const batch = lane.waiting.slice(0, MAX_BATCH);
      lane.waiting = lane.waiting.slice(MAX_BATCH);
      lane.batchesInFlight += 1;
      void this.#run(batch, index).finally(() => {
        lane.batchesInFlight -= 1;
        this.#send(lane, index);
      });
    }
  }

  async #run(batch: readonly QueuedEnvelope[], index: number): Promise<void> {
    const task = taskFor(index, batch, this.chunksEnabled);
    const startedMs = performance.now();
    try {
      // @ts-expect-error Piscina infers this list's type from the wrong overload of Node's `postMessage`.
      const verified = await this.#requireThreads().piscina.run(task, { transferList: [task.bytes.buffer] });
      this.#observers.observeSeconds((performance.now() - startedMs) / 1000);
      const verifications = decodeVerificationResults(verified);
      for (const [position, waiting] of batch.entries()) {
        const verification = verifications[position];
        if (verification === undefined) waiting.fail(new Error('a verify thread returned too few results'));
        else waiting.settle(verification);
      }
    } catch (error) {
      for (const waiting of batch) waiting.fail(error);
    }
  }
}

function startThreads(options: VerifierThreadPoolOptions): Threads {
  const piscina = new (loadPiscina().Piscina)<EnvelopeBatch, VerificationResultBatch>({
    filename: new URL(`./verify-thread${extname(import.meta.url)}`, import.meta.url).href,
    minThreads: options.threads,
    maxThreads: options.threads,
    idleTimeout: Infinity,
    recordTiming: false,
    concurrentTasksPerWorker: BATCHES_PER_LANE,
    workerData: { ...options, maxCachedKeys: Math.ceil(MAX_CACHED_KEYS / options.threads) },
    // Workers are numbered as they start. A replacement gets a higher number, so the lanes shift once.
    loadBalancer: (task, workers) => {
      const inOrder = workers.toSorted((a, b) => a.id - b.id);
      return inOrder[laneOf(task) % Math.max(1, inOrder.length)] ?? null;
    },
  });
  // A busy thread that dies fails its tasks. An idle one is replaced, but its unhandled error event would end the
  // process.
  piscina.on('error', () => undefined);
  const firstTasks = Array.from({ length: options.threads }, (_, lane) => piscina.run(taskFor(lane, [], false)));
  return { piscina, ready: Promise.all(firstTasks) };
}

function taskFor(lane: number, batch: readonly QueuedEnvelope[], chunksEnabled: boolean) {
  return { ...toVerifyBatch(batch), chunksEnabled, [loadPiscina().queueOptionsSymbol]: { lane } };
}

function laneOf(task: PiscinaTask): number {
  const options: unknown = Reflect.get(task, loadPiscina().queueOptionsSymbol);
  return typeof options === 'object' && options !== null && 'lane' in options ? Number(options.lane) : 0;
}

function toVerifyBatch(
  batch: readonly QueuedEnvelope[],
): Omit<EnvelopeBatch, 'chunksEnabled'> & { readonly bytes: Uint8Array<ArrayBuffer> } {
  const lengths: number[] = [];
  let length = 0;
  for (const { envelope } of batch) {
    lengths.push(envelope.signature.length, envelope.signed.length, envelope.content.length);
    length += envelope.signature.length + envelope.signed.length + envelope.content.length;
  }
  const bytes = new Uint8Array(length);
  let at = 0;
  const append = (part: Uint8Array): void => {
    bytes.set(part, at);
    at += part.length;
  };
  for (const { envelope } of batch) {
    append(envelope.signature);
    append(envelope.signed);
    append(envelope.content);
  }
  const column = <Name extends keyof EnvelopeMetadata>(name: Name): EnvelopeMetadata[Name][] =>
    batch.map(({ envelope }) => envelope[name]);
  return {
    deviceId: column('deviceId'),
    key: column('key'),
    publicKey: column('publicKey'),
    digestBase64: column('digestBase64'),
    mediaType: column('mediaType'),
    nonce: column('nonce'),
    createdUs: column('createdUs'),
    receivedUs: column('receivedUs'),
    bytes,
    lengths,
  };
}
