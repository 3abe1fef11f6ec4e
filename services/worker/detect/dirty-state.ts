import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { isSolo } from '../../../platform/lifecycle/solo.ts';
import { seriesProgressFields } from '../../../contracts/redis/series-checkpoint.ts';
import { serialiseSensorProblems, serialiseSensorState } from '../../../contracts/redis/sensor-health.ts';
import type { ShardDetector } from './shard-detector.ts';
import type { ShardIngestStats } from './shard-ingest-stats.ts';

/** An unchanged position is still written at this interval, in case Redis has lost it. A solo worker's Redis cannot. */
const REWRITE_INTERVAL_MS = 10_000;

/**
 * The hash fields of a shard that have changed since its last checkpoint. They are held until the transitions that
 * caused them are durable.
 */
export class DirtyShardState {
  /** Whether series may lack values that the database has: see series-filler.ts. */
  isUnfilled = false;
  /** Whether detection has worked on the shard since the last `collect`. */
  isTouched = true;
  #position = '0';
  #drained = { position: '', atMs: 0 };
  readonly #states = new Map<string, string>();
  readonly #contacts = new Map<string, string>();
  readonly #statistics = new Map<string, string>();
  readonly #sensors = new Map<string, string>();
  readonly #sensorProblems = new Map<string, string>();

  /** Whether a checkpoint is worth writing. Only rule states change without a new entry. */
  get isDue(): boolean {
    const { position, atMs } = this.#drained;
    if (position !== this.#position || this.#states.size > 0) return true;
    return performance.now() - atMs >= REWRITE_INTERVAL_MS && !isSolo();
  }

  /** Takes a consistent snapshot of the changes. Call only between passes. */
  collect(detector: ShardDetector, intake: ShardIngestStats): void {
    const checkpoint = detector.takeCheckpoint();
    const { contacts, statistics: figures } = intake.takeChanged();
    this.isTouched = false;
    this.#position = detector.position;
    add(this.#states, Object.entries(checkpoint));
    this.#states.delete(CHECKPOINT_CURSOR_FIELD);
    add(this.#contacts, contacts);
    add(this.#statistics, figures);
    for (const [device, contact] of contacts) {
      if (contact !== '') continue;
      this.#sensors.set(device, '');
      this.#sensorProblems.set(device, '');
    }
    for (const [device, state] of detector.sensors.takeChanged()) {
      this.#sensors.set(device, serialiseSensorState(state));
      this.#sensorProblems.set(device, serialiseSensorProblems(state));
    }
  }

  /** Returns the arguments for checkpoint.lua, and clears the changes. */
  drain(): readonly string[] {
    this.#drained = { position: this.#position, atMs: performance.now() };
    const others = [this.#contacts, this.#statistics, this.#sensors, this.#sensorProblems];
    return [CHECKPOINT_CURSOR_FIELD, this.#position].concat(
      seriesProgressFields(this.#position, this.isUnfilled),
      drainFields(this.#states),
      ...others.flatMap((hash) => [['', ''], drainFields(hash)]),
    );
  }
}

function add(to: Map<string, string>, changed: Iterable<readonly [string, string]>): void {
  for (const [field, value] of changed) to.set(field, value);
}

function drainFields(fields: Map<string, string>): readonly string[] {
  // `flat` takes ten times as long.
  const flat: string[] = [];
  for (const [field, value] of fields) flat.push(field, value);
  fields.clear();
  return flat;
}
