import { POSITION_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { formatSensorProblems, formatSensorState } from '../../../contracts/redis/sensor-health.ts';
import type { ShardDetector } from './shard-detector.ts';
import type { ShardIntake } from './shard-intake.ts';

/** What has changed in a shard since its checkpoint, field by field: it has to wait until what it caused is safe. */
export class UnkeptChanges {
  #position = '0';
  readonly #states = new Map<string, string>();
  readonly #contacts = new Map<string, string>();
  readonly #figures = new Map<string, string>();
  readonly #sensors = new Map<string, string>();
  readonly #sensorProblems = new Map<string, string>();

  /** All of one moment, in which no pass is under way. */
  take(detector: ShardDetector, intake: ShardIntake): void {
    const { [POSITION_FIELD]: position = '0', ...states } = detector.takeCheckpoint();
    const { contacts, figures } = intake.takeChanged();
    this.#position = position;
    add(this.#states, Object.entries(states));
    add(this.#contacts, contacts);
    add(this.#figures, figures);
    for (const [device, state] of detector.sensors.takeChanged()) {
      this.#sensors.set(device, formatSensorState(state));
      this.#sensorProblems.set(device, formatSensorProblems(state));
    }
  }

  /** For checkpoint.lua, once. */
  write(): readonly string[] {
    const others = [this.#contacts, this.#figures, this.#sensors, this.#sensorProblems];
    return [POSITION_FIELD, this.#position].concat(
      empty(this.#states),
      ...others.flatMap((hash) => [['', ''], empty(hash)]),
    );
  }
}

function add(to: Map<string, string>, changed: Iterable<readonly [string, string]>): void {
  for (const [field, value] of changed) to.set(field, value);
}

function empty(fields: Map<string, string>): readonly string[] {
  const flat = [...fields].flat();
  fields.clear();
  return flat;
}
