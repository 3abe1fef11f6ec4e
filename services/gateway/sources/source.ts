/** What the decoder of one format receives and returns. What all formats share follows in account-fields.ts. */
import type { DecoderSettings, DeviceMisreading, DiscoveredDevice, DropReason, SourceName } from './decoder.ts';
import type { DropCode } from './drop-codes.ts';
import { parseTime } from './json-fields.ts';
import type { SensorTime } from './sensor-clock.ts';

export interface TextMessage {
  readonly at: number;
  /** Empty for HTTP and UDP. */
  readonly topic: string;
  /** Empty for MQTT. */
  readonly path: string;
  readonly from: string | undefined;
  readonly text: string;
  /** The payload, parsed on first use; undefined if it is not JSON. */
  json(): unknown;
}

export interface SourceField {
  /** Its place in the message, as a mapping names it. */
  readonly field: string;
  /** As the source sent it, or an `UnreadValue`. */
  readonly value: unknown;
}

/** A field that a decoder does not read as a value. */
export interface SkippedField extends SourceField {
  readonly code: DropCode;
  /** Reported as a drop reason. */
  readonly reason?: string | undefined;
  /** Overrides the code's trait. */
  readonly isMappable?: boolean | undefined;
}

/** A field that a decoder reads for a metric. */
export interface SourceValue extends SourceField {
  /** Identifies the value within its device. The metric name is fixed per key. */
  readonly key: string;
  /** Proposed metric name. */
  readonly metric: string;
  /** What people call the value, if that is not `metric`. */
  readonly title?: string | undefined;
  /** Set if the sensor announces whether it is a meter's running total. */
  readonly isCounter?: boolean | undefined;
  /** For a mapped value: the key that it has without the mapping. */
  readonly ownKey?: string | undefined;
  /** Proposed if another key already has `metric`. */
  readonly fallbackMetric?: string | undefined;
  /** Tells apart the values of one key, such as a location. All labels but one get their own metric. */
  readonly label?: { readonly text: string; readonly mayHavePlainName: boolean } | undefined;
  /** The same for all series that differ only by their tags. */
  readonly family?: string | undefined;
  /** The topic or name, if the device id does not rule out that several sensors send this value. */
  readonly sender?: string | undefined;
  /** Only if the message, its announcement or its format states one. In the source's spelling. */
  readonly unit?: string | null | undefined;
  /** What the field's name suggests. A stated unit must be of the same quantity. */
  readonly guessedUnit?: string | undefined;
  /** From a person's mapping: a unit, state texts, or null if it gives only a name. */
  readonly mappedUnit?: string | null | undefined;
  /** An unknown word is no loss, unless the field has been a metric. */
  readonly mayBeFreeText?: boolean | undefined;
  /** The field is offered for a mapping, although it is read without one. */
  readonly isMappable?: boolean | undefined;
  /** Unix seconds; undefined means the arrival time. */
  readonly time?: number | undefined;
  /** The value must be numeric: a boolean is dropped as a sensor error. */
  readonly isNumberOnly?: boolean | undefined;
  /** An alarm is reported even from a retained message, if it is on. */
  readonly isAlarm?: boolean | undefined;
  /** The source may turn this state off from a timer, without a new time. */
  readonly mayTimeOut?: boolean | undefined;
}

/** Evenly spaced samples in a primary SenML unit. NaN marks a missing sample. */
export interface SourceWaveform {
  readonly metric: string;
  readonly unit: string;
  /** Time of the first sample, in Unix seconds. */
  readonly time: number;
  readonly rateHz: number;
  readonly samples: readonly number[];
}

/** What one message says about one device. */
export interface DeviceReport extends Partial<Pick<DiscoveredDevice, 'name' | 'model' | 'address' | 'needs'>> {
  /** The source's identifier, which may contain characters that a device id cannot. */
  readonly hardwareId: string;
  /** The sensor's own format, if the message only relays it. */
  readonly source?: SourceName | undefined;
  /** Devices of one family may be the same sensor under a new identifier. */
  readonly family?: string | undefined;
  readonly values?: readonly SourceValue[] | undefined;
  readonly skipped?: readonly SkippedField[] | undefined;
  /** The device's other fields, in a message that has no `SourceResult.fields`. */
  readonly unclaimed?: readonly SourceField[] | undefined;
  readonly misreadings?: readonly DeviceMisreading[] | undefined;
  readonly waveform?: SourceWaveform | undefined;
  /** The field that dates the values, if a sender may have put anything into it. `seconds` is their `time`. */
  readonly timeField?: (SourceField & { readonly seconds: number | undefined }) | undefined;
  /** When the message was sent, by a clock that may be wrong. It dates only messages that a broker kept. */
  readonly sensorTime?: SensorTime | undefined;
}

export interface SourceResult {
  readonly source: SourceName;
  readonly reports: readonly DeviceReport[];
  /** Values that are too many to hold at once; `reports` then only names the devices. Read it once. It may repeat a device. */
  readonly batch?: Iterable<DeviceReport> | undefined;
  readonly dropped: readonly DropReason[];
  /** All fields of the message, unless the reports list each. One that no report claims is lost as `unmapped`. */
  readonly fields?: readonly SourceField[] | undefined;
  /** Why an unclaimed field is left out, if the decoder knows. */
  readonly ignores?: ((field: SourceField) => DropCode | undefined) | undefined;
}

export interface SourceContext {
  readonly settings: DecoderSettings;
  /** The device id that a source's identifier has or would get. */
  idOf(hardwareId: string): string;
  isKnown(hardwareId: string): boolean;
  isAdopted(hardwareId: string): boolean;
  /** The metrics of an adopted device. */
  metricNamesOf(hardwareId: string): readonly string[];
  /** Tells whether an adopted device has a metric. Undefined unless release 0.6.0 or an earlier one may have named its metrics. */
  formerMetricsOf(hardwareId: string): ((name: string) => boolean) | undefined;
}

/** Returns undefined for a message of another format. */
export type Source = (message: TextMessage, context: SourceContext) => SourceResult | undefined;

export function dropMessage(source: SourceName, code: DropCode, message: string): SourceResult {
  return { source, reports: [], dropped: [{ code, message }] };
}

export function dropNonObject(source: SourceName): SourceResult {
  return dropMessage(source, 'malformed', 'The payload is not a JSON object. Check that the sender uses JSON.');
}

export function withLabelInName({ key, metric }: Pick<SourceValue, 'key' | 'metric'>, label: string) {
  return { key: `${key}_${label}`, metric: `${metric}_${label}`, label: undefined };
}

function explainUnusableTime(value: unknown): string {
  if (value === undefined) return 'is missing';
  const isTime = parseTime(value) !== undefined;
  const reason = isTime ? 'an uptime, or over a year off' : 'neither ISO 8601 with a zone nor Unix time';
  return `is ${quote(textOf(value))}, which is ${reason}`;
}

export function explainMissingTime(field: string, value: unknown): DropReason {
  const fault = explainUnusableTime(value);
  return { code: 'no_time', message: `The time field ${quote(field)} ${fault}. The arrival time is used.` };
}

/** Shortens untrusted text. The result is well-formed and does not retain the message it was cut from. */
export function truncate(text: string, maxLength: number): string {
  const short = text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
  return Buffer.from(short.replace(/\p{Cc}/gu, ' ')).toString();
}

export function quote(text: string): string {
  return `"${truncate(text, 60)}"`;
}

/** A JSON value as text, without the content of a list or an object. */
export function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  return typeof value === 'object' && value !== null ? '…' : JSON.stringify(value ?? null);
}
