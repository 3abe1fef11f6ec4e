/** Periodic work shares the ticks of the machine's monotonic clock, so that a process and Redis wake once for all of it. */
import type { Writable } from 'node:stream';

const MAX_GRID_MS = 1000;
/** A timer can fire this much before its time. */
const EARLY_MS = 2;

type Cancel = () => void;

const ticks = new Map<number, { readonly timer: NodeJS.Timeout; readonly tasks: Set<() => void> }>();
let afterTasks: (() => void)[] | undefined;

/** Runs the task on the last tick within `withinMs`. */
function onTick(withinMs: number, task: () => void): Cancel {
  const nowMs = Number(process.hrtime.bigint() / 1000n) / 1000;
  const gridMs = Math.max(1, Math.min(MAX_GRID_MS, withinMs));
  const dueMs = Math.round(Math.floor((nowMs + withinMs + EARLY_MS) / gridMs) * gridMs);
  const tick = ticks.get(dueMs) ?? { timer: setTimeout(fire, Math.ceil(dueMs - nowMs), dueMs), tasks: new Set() };
  ticks.set(dueMs, tick);
  tick.tasks.add(task);
  return () => {
    if (!tick.tasks.delete(task) || tick.tasks.size > 0) return;
    clearTimeout(tick.timer);
    if (ticks.get(dueMs) === tick) ticks.delete(dueMs);
  };
}

function fire(dueMs: number): void {
  const tasks = ticks.get(dueMs)?.tasks ?? [];
  ticks.delete(dueMs);
  afterTasks = [];
  // Runs when the promises that the tasks resolve have been handled too.
  queueMicrotask(() =>
    process.nextTick(() => {
      for (const task of afterTasks ?? []) task();
      afterTasks = undefined;
    }),
  );
  for (const task of tasks) task();
}

/** During a tick, holds writes back until its end, so that they leave in one packet. */
export function corkDuringTick(stream: Writable): void {
  if (afterTasks === undefined || stream.writableCorked > 0) return;
  stream.cork();
  afterTasks.push(() => stream.uncork());
}

/** A kind of event that gives periodic tasks something to do. */
export class Activity {
  /** Monotonic time of the last event. */
  lastMs = -Infinity;
  readonly sleepers = new Set<() => void>();

  readonly note = (): void => this.#lastUntil(performance.now());

  /** Counts as one event that goes on until the next `note`. */
  hold(): void {
    this.#lastUntil(Infinity);
  }

  #lastUntil(atMs: number): void {
    this.lastMs = atMs;
    if (this.sleepers.size > 0) for (const wake of this.sleepers) wake();
  }
}

/** A longer pause, for as long as an activity stays away. It is a safety net for work that this process cannot see coming. */
interface Rest {
  readonly pauseMs: number;
  readonly until: Activity;
}

interface IdlePace extends Rest {
  readonly lingerMs?: number;
  /** Extends the idle pause to this one, unless its activity occurred since the last run. That ends the extension at once. */
  readonly doze?: Rest;
}

export interface Pace {
  /** The longest pause between two runs. */
  readonly pauseMs: number;
  /** The pause instead, if there was no activity since `lingerMs` before the last run. Activity shortens it to the usual pause. */
  readonly idle?: IdlePace | undefined;
}

/** @param ranMs monotonic time at which the last run began */
export function afterPause({ pauseMs, idle }: Pace, ranMs: number, task: () => void): Cancel {
  if (idle === undefined || idle.until.lastMs >= ranMs - (idle.lingerMs ?? 0)) return onTick(pauseMs, task);
  const { until, doze } = idle;
  const idleMs = Math.max(pauseMs, idle.pauseMs);
  const end = (): void => {
    until.sleepers.delete(wake);
    doze?.until.sleepers.delete(run);
    cancel();
  };
  const run = (): void => {
    end();
    task();
  };
  const wake = (): void => {
    end();
    cancel = onTick(pauseMs, task);
  };
  let cancel = onTick(idleMs, () => {
    if (doze === undefined || doze.pauseMs <= idleMs || doze.until.lastMs >= ranMs) return run();
    doze.until.sleepers.add(run);
    cancel = onTick(doze.pauseMs - idleMs, run);
  });
  until.sleepers.add(wake);
  return end;
}

/** Like `setInterval`, on the shared ticks. Returns a function that stops it. */
export function repeat(pace: Pace, task: () => void): Cancel {
  const run = (): void => {
    cancel = afterPause(pace, performance.now(), run);
    task();
  };
  let cancel = afterPause(pace, performance.now(), run);
  return () => cancel();
}
