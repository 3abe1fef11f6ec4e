/** The bounded table of discovered devices, with their fixed metric names. */
import { z } from 'zod';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { MAX_METRICS_PER_DEVICE, parseMetricName } from '../../../core/telemetry/reading.ts';
import {
  MAX_DISCOVERED_DEVICES,
  SOURCE_NAMES,
  type DiscoveredDevice,
  type SourceMessage,
  type SourceName,
} from './decoder.ts';
import { fingerprint, toDeviceId, toMetricName } from './names.ts';
import type { TemperatureTrend } from './plausibility.ts';
import { dateKeptValue, findClockOffset, type TimeFieldState } from './sensor-clock.ts';
import { truncate, withLabelInName, type DeviceReport, type SourceValue } from './source.ts';
import { ValueHistory } from './value-history.ts';

const MAX_LABEL_LENGTH = 100;
const MAX_KEY_LENGTH = 80;
const MAX_TOPICS = 4;

const storedMetricSchema = z.object({
  key: z.string(),
  name: z.string().refine((name) => parseMetricName(name) !== undefined),
  unit: z.string().nullable(),
  kind: z.enum(['number', 'boolean']),
  rateHz: z.number().optional(),
  /** The label whose values have this plain name. */
  label: z.string().optional(),
  /** The last announced unit. */
  sourceUnit: z.string().optional(),
});

const storedDeviceSchema = z.object({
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
  metrics: z.array(storedMetricSchema).max(MAX_METRICS_PER_DEVICE),
});
type StoredDevice = z.infer<typeof storedDeviceSchema>;

export interface MetricState extends z.infer<typeof storedMetricSchema> {
  /** Time spans of the latest waveforms, to recognize a second delivery. */
  readonly recent: (readonly [from: number, to: number])[];
  readonly history: ValueHistory;
  readonly trend: TemperatureTrend;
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

export class DeviceTable {
  /** Increases with every change that a snapshot must retain. */
  revision = 0;
  adopted: ReadonlySet<string> = new Set();
  /** The latest `promptAt` of any device. What the broker kept was sent after that. */
  promptAt = 0;
  /** Least recently seen first. */
  readonly #devices = new Map<string, DeviceState>();
  readonly #onRemoved: (id: string) => void;

  constructor(stored: readonly unknown[], onRemoved: (id: string) => void) {
    this.#onRemoved = onRemoved;
    for (const entry of stored) {
      const device = storedDeviceSchema.safeParse(entry).data;
      if (device === undefined) continue;
      const metrics = new Map(device.metrics.map((metric) => [metric.key, toMetricState(metric)]));
      this.#devices.set(device.id, { ...device, metrics, unmapped: [] });
      this.promptAt = Math.max(this.promptAt, device.promptAt ?? 0);
    }
  }

  find(id: string): DeviceState | undefined {
    return this.#devices.get(id);
  }

  all(): DeviceState[] {
    return [...this.#devices.values()];
  }

  /** Two identifiers that differ only in forbidden characters get different ids. */
  idOf(hardwareId: string): string {
    const id = toDeviceId(hardwareId);
    const known = this.#devices.get(id);
    if (known !== undefined && known.origin === originOf(id, hardwareId)) return id;
    const distinct = toDeviceId(hardwareId, true);
    return known !== undefined || this.#devices.has(distinct) ? distinct : id;
  }

  /** Adds or updates a device. Returns undefined if the table is full of adopted devices. */
  record(source: SourceName, report: DeviceReport, message: SourceMessage): DeviceState | undefined {
    const { at, topic } = message;
    const id = this.idOf(report.hardwareId);
    const device = this.#devices.get(id) ?? this.#create(id, source, report);
    if (device === undefined) return undefined;
    this.#devices.delete(id);
    this.#devices.set(id, device);
    device.lastSeen = at;
    this.#checkClock(device, report, message);
    for (const label of ['name', 'model', 'address'] as const) {
      const given = report[label];
      if (given === undefined || given === device[label]) continue;
      const text = truncate(given, MAX_LABEL_LENGTH);
      if (text !== device[label]) this.revision += 1;
      device[label] = text;
    }
    if (report.needs !== undefined || report.waveform !== undefined || (report.values?.length ?? 0) > 0)
      device.needs = report.needs;
    const { values } = report;
    const { topics = [] } = device;
    if (values !== undefined && topic !== undefined && topics.length < MAX_TOPICS && !topics.includes(topic)) {
      device.topics = [...topics, topic];
      this.revision += 1;
    }
    return device;
  }

  remove(id: string): void {
    if (!this.#devices.delete(id)) return;
    this.revision += 1;
    this.#onRemoved(id);
  }

  /** The metric that `metricOf` would find, without creating one. */
  findMetric(device: DeviceState, value: Pick<SourceValue, 'key' | 'metric' | 'label'>): MetricState | undefined {
    const metric = device.metrics.get(metricKeyOf(value));
    const { label } = value;
    if (label === undefined) return metric;
    const labelled = device.metrics.get(metricKeyOf(withLabelInName(value, label.text)));
    return labelled ?? ((metric?.label ?? label.text) === label.text ? metric : undefined);
  }

  /** Finds a value's metric, or fixes a name for it. Returns undefined if the device has no room for another. */
  metricOf(
    device: DeviceState,
    value: Pick<SourceValue, 'key' | 'metric' | 'fallbackMetric' | 'label'>,
    type: Pick<MetricState, 'unit' | 'kind' | 'rateHz'>,
  ): MetricState | undefined {
    const key = metricKeyOf(value);
    let metric = device.metrics.get(key);
    const { label } = value;
    if (label !== undefined) {
      const labelled = withLabelInName(value, label.text);
      // A metric that an earlier release stored has no label, and continues with the first one.
      const isPlain = metric === undefined ? label.mayHavePlainName : (metric.label ?? label.text) === label.text;
      if (!isPlain || device.metrics.has(labelled.key)) return this.metricOf(device, labelled, type);
    }
    if (metric === undefined) {
      if (device.metrics.size >= MAX_METRICS_PER_DEVICE) return undefined;
      device.metrics.set(key, (metric = toMetricState({ key, name: freeName(device, value), ...type })));
      this.revision += 1;
    } else if (metric.unit !== type.unit || metric.kind !== type.kind || metric.rateHz !== type.rateHz) {
      Object.assign(metric, type);
      this.revision += 1;
    }
    if (label !== undefined && metric.label === undefined) {
      metric.label = label.text;
      this.revision += 1;
    }
    return metric;
  }

  snapshot(): StoredDevice[] {
    return this.all().map(
      ({ metrics, unmapped: _unmapped, previous: _previous, timeField: _timeField, ...device }) => ({
        ...device,
        metrics: [...metrics.values()].map(({ key, name, unit, kind, rateHz, label, sourceUnit }) => ({
          key,
          name,
          unit,
          kind,
          rateHz,
          label,
          sourceUnit,
        })),
      }),
    );
  }

  /** Whether the sensor's clock is trusted, and dates the report well before its arrival. */
  isDelayed({ hardwareId, sensorTime }: DeviceReport, arrival: number): boolean {
    const offsetS = this.find(this.idOf(hardwareId))?.clockOffsetS;
    if (sensorTime === undefined || offsetS === undefined) return false;
    return dateKeptValue(sensorTime, offsetS, { after: this.promptAt, arrival }) !== undefined;
  }

  #checkClock(device: DeviceState, { sensorTime }: DeviceReport, message: SourceMessage): void {
    if (message.topic === undefined || message.isBacklog === true || message.retained === true) return;
    device.promptAt = message.at;
    this.promptAt = message.at;
    if (sensorTime === undefined) return;
    const offsetS = findClockOffset(sensorTime, message.at);
    if (offsetS !== device.clockOffsetS) this.revision += 1;
    device.clockOffsetS = offsetS;
  }

  #create(id: string, source: SourceName, report: DeviceReport): DeviceState | undefined {
    if (this.#devices.size >= MAX_DISCOVERED_DEVICES && !this.#evictOne() && !this.adopted.has(id)) return undefined;
    const family = report.family === undefined ? undefined : fingerprint(report.family);
    const relatives = family === undefined ? [] : this.all().filter((other) => other.family === family);
    const predecessor = relatives.findLast((other) => this.adopted.has(other.id)) ?? relatives.at(-1);
    this.revision += 1;
    const origin = originOf(id, report.hardwareId);
    return { id, origin, source, family, successorOf: predecessor?.id, lastSeen: 0, metrics: new Map(), unmapped: [] };
  }

  #evictOne(): boolean {
    for (const id of this.#devices.keys()) {
      if (this.adopted.has(id)) continue;
      this.remove(id);
      return true;
    }
    return false;
  }
}

export const metricKeyOf = ({ key }: Pick<SourceValue, 'key'>): string =>
  key.length > MAX_KEY_LENGTH ? fingerprint(key) : key;

function toMetricState(stored: z.infer<typeof storedMetricSchema>): MetricState {
  return { ...stored, recent: [], history: new ValueHistory(), trend: {} };
}

function originOf(id: string, hardwareId: string): string | undefined {
  return id === hardwareId ? undefined : fingerprint(hardwareId);
}

function freeName(
  device: DeviceState,
  { metric, fallbackMetric = metric }: Pick<SourceValue, 'metric' | 'fallbackMetric'>,
): string {
  const taken = new Set([...device.metrics.values()].map(({ name }) => name));
  let name = toMetricName(metric);
  for (let attempt = 1; taken.has(name); attempt += 1)
    name = toMetricName(attempt === 1 ? fallbackMetric : `${fallbackMetric}_${attempt}`);
  return name;
}
