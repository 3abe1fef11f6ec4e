/** What the decoder knows of a sensor and its metrics, and the part of that which a snapshot keeps. */
import { z } from 'zod';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { MAX_METRICS_PER_DEVICE, parseMetricName } from '../../../core/telemetry/reading.ts';
import { SOURCE_NAMES, type DiscoveredDevice } from './decoder.ts';
import { fingerprint } from './names.ts';
import type { TemperatureTrend } from './plausibility.ts';
import type { TimeFieldState } from './sensor-clock.ts';
import type { SourceValue } from './source.ts';
import { ValueHistory } from './value-history.ts';

export const MAX_LABEL_LENGTH = 100;
const MAX_KEY_LENGTH = 80;

const storedMetricSchema = z.object({
  key: z.string(),
  name: z.string().refine((name) => parseMetricName(name) !== undefined),
  unit: z.string().nullable(),
  /** A text counts as a number, because release 0.7.0 reads no other kind. */
  kind: z.enum(['number', 'boolean']),
  rateHz: z.number().optional(),
  /** The label whose values have this plain name. */
  label: z.string().optional(),
  /** What the sensor calls it, if its name cannot spell that. */
  title: z.string().optional(),
  isCounter: z.boolean().optional(),
  /** The last announced unit. */
  sourceUnit: z.string().optional(),
  /** Fingerprint of `SourceValue.family`. */
  family: z.string().optional(),
  /** The unit that release 0.6.0 or an earlier one has given it. */
  formerUnit: z.string().nullable().optional(),
});

export const storedDeviceSchema = z.object({
  id: z.string().refine((id) => parseDeviceId(id) !== undefined),
  /** Fingerprint of the source's identifier, if that differs from the id. */
  origin: z.string().optional(),
  source: z.enum(SOURCE_NAMES),
  name: z.string().optional(),
  model: z.string().optional(),
  address: z.string().optional(),
  needs: z.enum(['model', 'fields']).optional(),
  family: z.string().optional(),
  successorOf: z.string().optional(),
  lastSeen: z.number(),
  /** Arrival time of its latest MQTT message that was neither kept nor retained. */
  promptAt: z.number().optional(),
  /** The offset of its clock from UTC, while that clock is trusted. */
  clockOffsetS: z.number().optional(),
  /** The first MQTT topics on which it sent values. */
  topics: z.array(z.string()).optional(),
  /** Whether release 0.6.0 or an earlier one has named a plain sender's metrics. Unknown after the loss of the snapshot. */
  hasFormerNames: z.boolean().optional(),
  metrics: z.array(storedMetricSchema).max(MAX_METRICS_PER_DEVICE),
});
export type StoredDevice = z.infer<typeof storedDeviceSchema>;

interface SeriesActivity {
  /** Arrival time of its latest message. */
  heardAt?: number;
  /** `isConfirmed`: the other series has been sent twice since this one. Some senders post each series on its own. */
  movedTo?: { readonly name: string; isConfirmed: boolean } | undefined;
}

export interface MetricState extends z.infer<typeof storedMetricSchema> {
  /** Time spans of the latest waveforms, to recognize a second delivery. */
  readonly recent: (readonly [from: number, to: number])[];
  readonly history: ValueHistory;
  readonly trend: TemperatureTrend;
  readonly activity: SeriesActivity;
  /** The first `SourceValue.sender` since the start. */
  sender?: string | undefined;
}

export interface DeviceState extends Omit<StoredDevice, 'metrics'> {
  /** Indexed by each metric's `key`, not by its name. */
  readonly metrics: Map<string, MetricState>;
  unmapped: DiscoveredDevice['unmapped'];
  timeField?: TimeFieldState | undefined;
  /** The latest message that had values and was no repeat. */
  previous?: { readonly values: string; readonly time: number } | undefined;
}

export const metricKeyOf = ({ key }: Pick<SourceValue, 'key'>): string =>
  key.length > MAX_KEY_LENGTH ? fingerprint(key) : key;

export const sensorOriginOf = ({ id, origin }: Pick<DeviceState, 'id' | 'origin'>): string => origin ?? fingerprint(id);

export function toMetricState(stored: z.infer<typeof storedMetricSchema>): MetricState {
  return { ...stored, recent: [], history: new ValueHistory(), trend: {}, activity: {} };
}
