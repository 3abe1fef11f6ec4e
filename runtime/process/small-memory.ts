/**
 * Options that keep the processes of `telltale start` small. None of them limits how much memory a process can use.
 *
 * Source maps are off, because the first stack trace decodes the whole map, which takes up to 60 MB and delays the
 * service. `NODE_OPTIONS=--enable-source-maps` turns them on.
 */
import type { ServiceName } from '../../contracts/services.ts';

export interface MemoryOptions {
  readonly nodeOptions: readonly string[];
  /** Defaults, which the user's environment overrides. */
  readonly env: Readonly<Record<string, string>>;
}

/** By default, glibc raises its threshold whenever a large block is freed, and then keeps such blocks. */
const RETURN_LARGE_BLOCKS = { MALLOC_MMAP_THRESHOLD_: '131072' };
/**
 * This threshold is just below the size of the blocks in which V8 parses a bundle, so glibc returns those too. With
 * several arenas, it would keep the compiler's freed memory once for each thread.
 */
const SMALL_MALLOC = { MALLOC_MMAP_THRESHOLD_: '32000', MALLOC_ARENA_MAX: '1' };

/** Collecting young objects is a twentieth of the work in a burst, and busy threads would contend for a single arena. */
const FOR_BURSTS: MemoryOptions = { nodeOptions: ['--max-semi-space-size=16'], env: RETURN_LARGE_BLOCKS };
const FOR_LATENCY: MemoryOptions = { nodeOptions: ['--max-semi-space-size=4'], env: SMALL_MALLOC };
/** Costs about a tenth more CPU time in JavaScript, and none in WebAssembly. */
const FOR_SIZE: MemoryOptions = { nodeOptions: ['--optimize-for-size'], env: SMALL_MALLOC };

export const SERVICE_MEMORY_OPTIONS: Readonly<Record<ServiceName, MemoryOptions>> = {
  ingest: FOR_BURSTS,
  worker: FOR_BURSTS,
  broadcaster: FOR_LATENCY,
  notifier: FOR_LATENCY,
  // Residents' warnings pass through the API, and a crowd would take twice the CPU time.
  api: FOR_LATENCY,
  jobs: FOR_SIZE,
};

export const SHARED_MEMORY_OPTIONS = FOR_SIZE;

/**
 * No reading or alert passes through the supervisor, so it trades speed for memory.
 *
 * @public imported dynamically by scripts/bootstrap/run-script.mjs
 */
export const SUPERVISOR_MEMORY_OPTIONS = FOR_SIZE;

export const DATABASE_MEMORY_OPTIONS = FOR_SIZE;

/** Without the optimising compiler, aggregates take nearly twice as long. */
export const SMALL_DATABASE_MEMORY_OPTIONS: MemoryOptions = {
  ...FOR_SIZE,
  nodeOptions: [...FOR_SIZE.nodeOptions, '--liftoff-only'],
};
