/**
 * Contract between the gateway process and the decoders of sensor formats. A decoder is stateful but does no I/O and
 * reads no clock: the same messages in the same order give the same results. `createMessageDecoder` in
 * message-decoder.ts implements it.
 */
import { unescape } from 'node:querystring';
import type { UnitSource } from '../../../contracts/protocol/gateway.ts';
import type { Misreading } from '../../../core/health/misreadings.ts';
import type { DropCode } from './drop-codes.ts';

const FLAT_JSON_PATH = /^\/sensors\/([^/?]+)\/?(?:\?|$)/;
const WRITE_PATH = /^\/+(?:write|api\/v2\/write|api\/v3\/write_lp)\/?(?:\?|$)/;

/** Whether an HTTP path is one of those at which InfluxDB takes line protocol. */
export const isWritePath = (path: string): boolean => WRITE_PATH.test(path);
/** Whether an HTTP path is meant for flat JSON, even if it names no single device. */
export const isSensorsPath = (path: string): boolean => path.startsWith('/sensors/');
/** The device in `/sensors/<device>`; empty for any other path. */
export const deviceOfPath = (path: string): string => unescape(FLAT_JSON_PATH.exec(path)?.[1] ?? '');

/** At the limit, the least recently seen device that is not adopted is evicted. */
export const MAX_DISCOVERED_DEVICES = 2000;

export const SOURCE_NAMES = [
  'home-assistant',
  'tasmota',
  'shelly',
  'raspberry-shake',
  'things-stack',
  'chirpstack',
  'rtl_433',
  'json',
  'flat-json',
  'line-protocol',
] as const;
export type SourceName = (typeof SOURCE_NAMES)[number];

/** Plain senders announce nothing, so their metrics' names and units come from their fields. */
export const isPlainSource = (source: SourceName | undefined): boolean =>
  source === 'flat-json' || source === 'line-protocol';

/** Has either `topic` or `path`. */
export interface SourceMessage {
  /** Arrival time in Unix seconds. */
  readonly at: number;
  /** MQTT topic. */
  readonly topic?: string | undefined;
  /** `udp:<port>` for a datagram, or the path and query of an HTTP request, such as `/chirpstack?event=up`. */
  readonly path?: string | undefined;
  readonly payload: Uint8Array | string;
  readonly retained?: boolean | undefined;
  /** Whether the gateway has read this retained message before. A capture does not say. */
  readonly copy?: 'known' | 'new' | undefined;
  /** The last on/off value that was sent to the platform, with its time in Unix seconds. */
  readonly storedStateOf?: (
    sensor: string,
    metric: string,
  ) => { value: boolean; time: number; isDeleted: boolean } | undefined;
  /** The message may have waited in a broker, so its arrival says nothing about its age. */
  readonly isBacklog?: boolean | undefined;
  /** For a capture that does not say so: the message is a backlog if its sensor's trusted clock shows it. */
  readonly infersBacklog?: boolean;
  /** Sender's IP address, without a port. */
  readonly from?: string | undefined;
}

/** Metric name and unit by field path (`a.b`, `a[0]`). The unit is any spelling the gateway knows, state texts, `text`, or null. */
export type FieldMap = Readonly<Record<string, readonly [metric: string, unit?: string | null | undefined]>>;

/** Reads JSON messages that no built-in source covers. */
export interface JsonMapping {
  /** MQTT topic filter, or an HTTP path starting with `/`. Both may contain `+` and `#`. */
  readonly topic: string;
  /** Fixed device id. Without this and `deviceField`, the id is the levels matched by wildcards, or the topic. */
  readonly device?: string | undefined;
  /** Path of the field that holds the device id. */
  readonly deviceField?: string | undefined;
  /** Path of the field that holds the time: ISO 8601 with a zone, or Unix time. */
  readonly timeField?: string | undefined;
  readonly fields?: FieldMap | undefined;
}

export interface ShakeSettings {
  readonly device: string;
  /** One of `SHAKE_MODELS`. */
  readonly model: string;
}

/** A name without a board version means the current board. */
export const SHAKE_MODELS = [
  'RS1D',
  'RS1D-V6',
  'RS3D',
  'RS3D-V3',
  'RS4D',
  'RS4D-V5',
  'RS4D-V4',
  'RBOOM',
  'RS&BOOM',
] as const;

interface AdoptedOrigins {
  readonly sensor: string | null;
  /** It has replaced another sensor, and its metrics have not been reported since. */
  readonly isNewHardware?: boolean;
  readonly metrics: Readonly<Record<string, string>>;
}

export interface DecoderSettings {
  /** By sender address. A datagram from any other address yields a device that needs a model, and no readings. */
  readonly shakes?: Readonly<Record<string, ShakeSettings>> | undefined;
  /** Field mappings by device id, for LoRaWAN, rtl_433, Shelly, JSON and line protocol. They precede those of a `JsonMapping`. */
  readonly fields?: Readonly<Record<string, FieldMap>> | undefined;
  /** Field mapping for LoRaWAN devices that have no entry in `fields`. */
  readonly defaultFields?: FieldMap | undefined;
  readonly mappings?: readonly JsonMapping[] | undefined;
  /** Ids of adopted devices, which are never evicted. Other devices yield readings too, to show live values. */
  readonly adopted?: readonly string[] | undefined;
  /** By adopted device: the unit of each metric that the platform has stored. A platform of release 0.6.0 gives none. */
  readonly storedMetrics?: Readonly<Record<string, Readonly<Record<string, string | null>>>> | undefined;
  /** By adopted device: the origins that the platform knows of its sensor, and of each metric's name. */
  readonly origins?: Readonly<Record<string, AdoptedOrigins>> | undefined;
  /** Home Assistant's discovery prefix; `homeassistant` by default. */
  readonly discoveryPrefix?: string | undefined;
}

/** Its device id, metric name and unit are valid. A device has at most 64 metrics, whose units may change. */
export interface DecodedReading {
  readonly device: string;
  readonly metric: string;
  /** A text only if a mapping says so. */
  readonly value: number | boolean | string;
  /** The number before its conversion, if it differs. */
  readonly raw?: number;
  /** Primary SenML unit. */
  readonly unit: string | null;
  /** Unix seconds, with at most microsecond precision. */
  readonly time: number;
  /** `arrival` if the message has no usable timestamp: its age is unknown when it comes from a broker's backlog. */
  readonly timeSource: 'source' | 'arrival';
  /** A retained copy of the stored state. */
  readonly isRestated?: true;
}

export interface DropReason {
  readonly code: DropCode;
  /** An English sentence of at most 300 characters. It may quote the message, so treat it as untrusted text. */
  readonly message: string;
  readonly device?: string | undefined;
  readonly metric?: string | undefined;
}

/** What became of one field of a message. */
export interface FieldOutcome {
  readonly device: string;
  readonly field: string;
  /** As it was sent. */
  readonly value: unknown;
  readonly outcome: 'stored' | 'ignored' | 'lost';
  /** The metric that the field was read for. */
  readonly metric?: string | undefined;
  /** Why it was not stored. */
  readonly code?: DropCode | undefined;
  readonly reason?: string | undefined;
  readonly unitSource?: UnitSource | undefined;
  /** The unit before the conversion, as limits spell it. */
  readonly statedUnit?: string | undefined;
}

/** Its `fields` are only the entries that the correction adds to the sensor's mapping. */
export interface DeviceMisreading extends Omit<Misreading, 'device'> {
  /** The field whose mapping would settle a unit. */
  readonly field?: string;
}

export interface DiscoveredMetric {
  readonly name: string;
  /** What the sensor calls it, if its name cannot spell that. */
  readonly title?: string | undefined;
  /** Set if the sensor announces whether it is a meter's running total. */
  readonly isCounter?: boolean | undefined;
  /** Primary SenML unit. */
  readonly unit: string | null;
  readonly kind: 'number' | 'boolean';
  /** Sampling rate of a waveform. All channels of a device that share a time belong in one pack. */
  readonly rateHz?: number | undefined;
}

export interface DiscoveredDevice {
  readonly id: string;
  readonly source: SourceName;
  /** Display name from the source. It may change; the id does not. */
  readonly name?: string | undefined;
  readonly model?: string | undefined;
  /** Sender address of a Raspberry Shake. */
  readonly address?: string | undefined;
  /** What a person must set before the device yields readings. */
  readonly needs?: 'model' | 'fields' | undefined;
  /** An earlier rtl_433 device of the same model and channel, which this may be after a battery change. */
  readonly successorOf?: string | undefined;
  readonly metrics: readonly DiscoveredMetric[];
  /** Fields of the latest messages that have no mapping, with their last values. */
  readonly unmapped: readonly { readonly field: string; readonly value: number | boolean | string }[];
  /** Announced entities that yield no readings, such as those whose template computes something. */
  readonly notUnderstood: readonly { readonly entity: string; readonly reason: string }[];
  /** The usual name of each announced metric that is named otherwise. Readings never use it. */
  readonly suggestedNames: Readonly<Record<string, string>>;
  /** Arrival time of the latest message from or about the device, in Unix seconds. */
  readonly lastSeen: number;
}

export interface DecodeResult {
  /** Undefined if no source recognized the message. */
  readonly source: SourceName | undefined;
  readonly readings: readonly DecodedReading[];
  /** Empty together with `readings` only for an announcement that was understood. */
  readonly dropped: readonly DropReason[];
  /** One for each field, or for the last 10,000 or more of a large batch. Absent or empty if the message was not read as far as its fields. */
  readonly fields?: readonly FieldOutcome[];
  /** One for each metric whose last value in the message was lost. Unlike `dropped`, the list has room for 20,000. */
  readonly losses?: readonly DropReason[];
  /** The on/off metrics of a retained message, whether or not their values were taken. */
  readonly retainedStates?: readonly string[];
  /** Alarm states that were dropped because the source's clock is ahead, with their arrival time. */
  readonly futureAlarms?: readonly DecodedReading[];
  /** Ids of the devices that have given up metrics which they no longer send, to make room for this message. */
  readonly trimmed?: readonly string[];
  /** Ids of the devices that the message came from or announced. */
  readonly devices: readonly string[];
}

/** Opaque and JSON-serializable: devices, their metric names and their announcements. */
export interface DecoderSnapshot {
  readonly version: number;
  readonly [part: string]: unknown;
}

/** Follows the ids and names of sensors that were not adopted when they got them. */
export interface NameObserver {
  sensorMoved(from: string, to: string): void;
  /** A metric without a new name is forgotten. */
  metricsRenamed(sensor: string, names: ReadonlyMap<string, string | undefined>): void;
}

/** Fingerprints of the texts that a sensor's id and metric names were made from. */
export interface SensorOrigins {
  readonly origin: string;
  readonly metrics: [name: string, origin: string][];
}

export interface MessageDecoder {
  observer: NameObserver | undefined;
  /** Never throws. */
  decode(message: SourceMessage): DecodeResult;
  /** Replaces all settings, from the next message on. */
  configure(settings: DecoderSettings): void;
  device(id: string): DiscoveredDevice | undefined;
  devices(): DiscoveredDevice[];
  /** Undefined for a seismometer, which is known by its address. */
  originsOf(id: string): SensorOrigins | undefined;
  /** Lets new hardware that reports under this id name its metrics anew. */
  forgetMetrics(id: string): void;
  /** What its messages since the start have shown to be wrong with an adopted device's ids, names and units. */
  misreadingsOf(id: string): DeviceMisreading[];
  /** MQTT topic filters that cover all built-in sources, mappings and announced state topics. They may overlap. */
  subscriptions(): string[];
  /** The topics and filters that adopted devices and mappings depend on. */
  neededTopics(): string[];
  topicsOf(id: string): readonly string[];
  /** Increases when `snapshot()` or `subscriptions()` may have changed; a new value alone does not increase it. */
  readonly revision: number;
  /** Pass it to `createMessageDecoder` after a restart, so that metric names stay fixed. */
  snapshot(): DecoderSnapshot;
}
