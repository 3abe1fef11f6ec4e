/** What the stages of normalize.ts share: a value on its way through them, and the verdict that ends it. */
import type { ChosenUnit } from './choose-unit.ts';
import type { DecodedReading, DropReason, FieldOutcome, SourceMessage } from './decoder.ts';
import type { DeviceState } from './device-state.ts';
import type { DeviceTable } from './device-table.ts';
import type { DropCode } from './drop-codes.ts';
import type { SensorTime } from './sensor-clock.ts';
import type { SourceValue } from './source.ts';

export interface NormalizeContext {
  readonly message: SourceMessage;
  readonly table: DeviceTable;
  readonly device: DeviceState;
  readonly sensorTime: SensorTime | undefined;
  /** Receives the results. */
  readonly readings: DecodedReading[];
  readonly dropped: DropReason[];
  readonly retainedStates: string[];
  readonly futureAlarms: DecodedReading[];
}

export interface NamedValue {
  readonly given: SourceValue;
  /** The metric's name, or the proposed one before its first reading. */
  readonly name: string;
  readonly unit: ChosenUnit;
  /** The unit in which the platform stores the metric. Ingest rejects any other. */
  readonly requiredUnit?: string | undefined;
}

/** A value in its primary unit. */
export type ReadValue = Pick<DecodedReading, 'value' | 'unit'>;

/** A value that has been read and dated. */
export interface Candidate extends ReadValue {
  readonly named: NamedValue;
  readonly time: number;
  readonly timeSource: DecodedReading['timeSource'];
}

/** A value without a code was stored. */
export type Verdict = Pick<FieldOutcome, 'metric' | 'code' | 'reason'>;

/** Whether a stage has passed the value on. */
export const isPassed = <Value extends ReadValue>(step: Value | Verdict): step is Value => 'value' in step;

/** Reports why a value is dropped or in doubt. */
export function drop(context: NormalizeContext, code: DropCode, message: string, metric?: string): Verdict {
  context.dropped.push({ code, message, device: context.device.id, metric });
  return { metric, code, reason: message };
}
