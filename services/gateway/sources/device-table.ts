/** The bounded table of discovered devices, with their fixed metric names. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import {
  isPlainSource,
  MAX_DISCOVERED_DEVICES,
  type DecoderSettings,
  type DeviceMisreading,
  type NameObserver,
  type SourceMessage,
  type SourceName,
} from './decoder.ts';
import {
  MAX_LABEL_LENGTH,
  metricKeyOf,
  sensorOriginOf,
  storedDeviceSchema,
  toMetricState,
  type DeviceState,
  type MetricState,
  type StoredDevice,
} from './device-state.ts';
import { MetricAssigner } from './metric-assigner.ts';
import { findRenames, metricOriginOf, NOT_ADOPTED, type AdoptedMetrics } from './metric-names.ts';
import { fingerprint, isOutsideAscii, toPlainMetricName } from './names.ts';
import { dateKeptValue, findClockOffset } from './sensor-clock.ts';
import { SensorIds } from './sensor-ids.ts';
import { truncate, type DeviceReport } from './source.ts';

const MAX_TOPICS = 4;
const MAX_MISREADINGS = 2 * MAX_METRICS_PER_DEVICE;

export interface TableObserver extends NameObserver {
  sensorRemoved(id: string): void;
  announcedKeysOf(id: string): string[];
}

export class DeviceTable {
  /** Increases with every change that a snapshot must retain. */
  revision = 0;
  /** The latest `promptAt` of any device. What the broker kept was sent after that. */
  promptAt = 0;
  readonly metrics = new MetricAssigner(
    (device) => this.#adoptedMetricsOf(device),
    () => (this.revision += 1),
  );
  /** Least recently seen first. */
  readonly #devices = new Map<string, DeviceState>();
  readonly #ids = new SensorIds((from, to, origin) => this.#move(from, to, origin));
  readonly #observer: TableObserver;
  /** By device, and then by what each is about. */
  readonly #misreadings = new WeakMap<DeviceState, Map<string, DeviceMisreading>>();
  /** Undefined until the first settings. */
  #adopted: ReadonlySet<string> | undefined;
  #stored: ReadonlyMap<string, ReadonlyMap<string, string | null>> = new Map();
  #adoptedMetrics: ReadonlyMap<string, AdoptedMetrics> = new Map();

  /** @param isFormer whether release 0.6.0 or an earlier one wrote `stored` */
  constructor(stored: readonly unknown[], isFormer: boolean, observer: TableObserver) {
    this.#observer = observer;
    for (const entry of stored) {
      const device = storedDeviceSchema.safeParse(entry).data;
      if (device === undefined) continue;
      const metrics = new Map(device.metrics.map((metric) => [metric.key, toMetricState(metric)]));
      if (isFormer && isPlainSource(device.source)) {
        device.hasFormerNames = true;
        for (const metric of metrics.values()) metric.formerUnit = metric.unit;
      }
      this.#devices.set(device.id, { ...device, metrics, unmapped: [] });
      this.#ids.add(device.id, sensorOriginOf(device));
      this.promptAt = Math.max(this.promptAt, device.promptAt ?? 0);
    }
  }

  get adopted(): ReadonlySet<string> {
    return this.#adopted ?? new Set();
  }

  setAdopted(adopted: ReadonlySet<string>, { storedMetrics = {}, origins = {}, fields = {} }: DecoderSettings): void {
    const isFirst = this.#adopted === undefined;
    const before = this.#adopted ?? adopted;
    const storedBefore = this.#stored;
    this.#adopted = adopted;
    this.#stored = new Map(Object.entries(storedMetrics).map(([id, units]) => [id, new Map(Object.entries(units))]));
    const known = new Map(Object.entries(origins));
    this.#ids.setAdopted(new Map([...adopted].map((id) => [id, known.get(id)?.sensor ?? undefined])));
    this.#adoptedMetrics = new Map(
      [...adopted].map((id) => {
        const mapped = Object.hasOwn(fields, id) ? Object.keys(fields[id] ?? {}) : [];
        const listed = new Set([...(this.#stored.get(id)?.keys() ?? []), ...mapped]);
        return [id, { listed, origins: new Map(Object.entries(known.get(id)?.metrics ?? {})) }];
      }),
    );
    for (const device of this.all()) {
      // After a crash, the snapshot may be older than the adoption.
      if (adopted.has(device.id) && (isFirst || !before.has(device.id))) this.#restoreNames(device);
      if (!isPlainSource(device.source)) continue;
      const storedCount = this.#stored.get(device.id)?.size;
      if (!adopted.has(device.id)) {
        // Nothing depends on its former id and names.
        if (device.hasFormerNames === true) this.remove(device.id);
        // Its device may have been erased. If that returns instead, the platform gives its names again.
        else if (storedBefore.has(device.id)) this.#startAfresh(device);
      } else if (storedCount === 0) {
        // Its device has been erased or replaced since the last settings.
        if ((storedBefore.get(device.id)?.size ?? 0) > 0) this.#startAfresh(device);
        device.hasFormerNames ??= false;
      } else if (known.get(device.id)?.isNewHardware === true) {
        // Its mapping and first readings have the names that it got while it waited.
        device.hasFormerNames ??= false;
      } else if (storedCount !== undefined && !before.has(device.id)) {
        // It continues a device, whose stored names replace those that it got while it was not adopted.
        this.#startAfresh(device);
      }
    }
    this.revision += 1;
  }

  formerMetricsOf(id: string): ((name: string) => boolean) | undefined {
    if (!this.adopted.has(id)) return undefined;
    const device = this.#devices.get(id);
    const stored = this.#stored.get(id);
    const own = device?.hasFormerNames === true ? device.metrics : undefined;
    if (device?.hasFormerNames === false || (own === undefined && !stored?.size)) return undefined;
    return (name) => own?.has(metricKeyOf({ key: name })) === true || stored?.has(toPlainMetricName(name)) === true;
  }

  /** The names that an adopted device's metrics have, here or on the platform. */
  metricNamesOf(id: string): string[] {
    if (!this.adopted.has(id)) return [];
    const own = [...(this.#devices.get(id)?.metrics.values() ?? [])].map(({ name }) => name);
    return [...own, ...(this.#stored.get(id)?.keys() ?? [])];
  }

  /** Undefined if the metric may still take any unit. Until the platform says otherwise, a former metric has its last unit. */
  storedUnitOf(device: DeviceState, name: string, known: MetricState | undefined): string | null | undefined {
    const stored = this.#stored.get(device.id);
    if (stored !== undefined) return stored.get(name);
    return known?.formerUnit;
  }

  noteMisreading(device: DeviceState, misreading: DeviceMisreading): void {
    const { kind, metric, detail } = misreading;
    const known = this.#misreadings.get(device) ?? new Map<string, DeviceMisreading>();
    const key = kind === 'sensor' ? `${kind} ${detail}` : `${kind} ${metric}`;
    if (known.size < MAX_MISREADINGS || known.has(key)) this.#misreadings.set(device, known.set(key, misreading));
    // It was heard before the adoptions were known, and is no new sensor.
    if (kind === 'sensor' && this.find(detail)?.source === 'line-protocol') this.remove(detail);
  }

  /** Leaves out what a corrected unit or a new adoption has settled. */
  misreadingsOf(device: DeviceState): DeviceMisreading[] {
    const noted = [...(this.#misreadings.get(device)?.values() ?? [])].filter(({ kind, metric, detail }) => {
      if (kind === 'unit') return this.#stored.get(device.id)?.get(metric) !== detail;
      return kind !== 'sensor' || !this.adopted.has(detail);
    });
    for (const { name, activity } of device.metrics.values())
      if (activity.movedTo?.isConfirmed === true)
        noted.push({ kind: 'moved', metric: name, detail: activity.movedTo.name });
    return noted;
  }

  find(id: string): DeviceState | undefined {
    return this.#devices.get(id);
  }

  all(): DeviceState[] {
    return [...this.#devices.values()];
  }

  idOf(hardwareId: string): string {
    const known = this.#devices.get(hardwareId);
    return known !== undefined && known.origin === undefined ? hardwareId : this.#ids.idOf(hardwareId);
  }

  /** Settles the ids of a message's sensors, so that none changes after its values have been read. */
  admit(reports: readonly DeviceReport[]): void {
    for (const { hardwareId } of reports) {
      const id = this.idOf(hardwareId);
      if (!this.#devices.has(id)) this.#ids.add(id, fingerprint(hardwareId));
    }
  }

  /** Adds or updates a device. Returns undefined if the table is full of adopted devices. */
  record(source: SourceName, report: DeviceReport, message: SourceMessage): DeviceState | undefined {
    const { at, topic } = message;
    const id = this.idOf(report.hardwareId);
    const device = this.#devices.get(id) ?? this.#create(id, source, report);
    if (device === undefined) {
      this.#ids.remove(id);
      return undefined;
    }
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
    if (device.name === undefined && device.origin !== undefined && isOutsideAscii(report.hardwareId))
      device.name = truncate(report.hardwareId, MAX_LABEL_LENGTH);
    if (report.needs !== undefined || report.waveform !== undefined || (report.values?.length ?? 0) > 0)
      device.needs = report.needs;
    for (const misreading of report.misreadings ?? []) this.noteMisreading(device, misreading);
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
    this.#ids.remove(id);
    this.revision += 1;
    this.#observer.sensorRemoved(id);
  }

  removeMetrics(device: DeviceState, metrics: readonly MetricState[]): void {
    for (const { key } of metrics) device.metrics.delete(key);
    device.previous = undefined;
    this.revision += 1;
  }

  snapshot(): StoredDevice[] {
    return this.all().map(
      ({ metrics, unmapped: _unmapped, previous: _previous, timeField: _timeField, ...device }) => ({
        ...device,
        metrics: [...metrics.values()].map(
          ({ recent: _recent, history: _history, trend: _trend, activity: _activity, sender: _sender, ...metric }) =>
            metric,
        ),
      }),
    );
  }

  /** Whether the sensor's clock is trusted, and dates the report well before its arrival. */
  isDelayed({ hardwareId, sensorTime }: DeviceReport, arrival: number): boolean {
    const offsetS = this.find(this.idOf(hardwareId))?.clockOffsetS;
    if (sensorTime === undefined || offsetS === undefined) return false;
    return dateKeptValue(sensorTime, offsetS, { after: this.promptAt, arrival }) !== undefined;
  }

  #adoptedMetricsOf({ id, source }: DeviceState): AdoptedMetrics {
    const adopted = this.#adoptedMetrics.get(id) ?? NOT_ADOPTED;
    if (source !== 'home-assistant' || adopted.origins.size === 0) return adopted;
    // An entity gets another key when its unique id changes, and must still get its name.
    const announced = new Set(this.#observer.announcedKeysOf(id).map((key) => metricOriginOf({ key })));
    return { ...adopted, origins: new Map([...adopted.origins].filter(([, origin]) => announced.has(origin))) };
  }

  /** Gives a sensor that continues a device the names that it had on its former gateway. */
  #restoreNames(device: DeviceState): void {
    const metrics = [...device.metrics.values()];
    const renames = findRenames(metrics, this.#adoptedMetricsOf(device));
    for (const metric of metrics.filter(({ name }) => renames.has(name))) {
      const name = renames.get(metric.name);
      if (name === undefined) device.metrics.delete(metric.key);
      else metric.name = name;
    }
    if (renames.size > 0) this.#observer.metricsRenamed(device.id, renames);
  }

  #move(from: string, to: string, origin: string): void {
    const device = this.#devices.get(from);
    this.#devices.delete(from);
    if (device !== undefined)
      this.#devices.set(to, Object.assign(device, { id: to, origin: origin === fingerprint(to) ? undefined : origin }));
    this.revision += 1;
    this.#observer.sensorMoved(from, to);
  }

  #startAfresh(device: DeviceState): void {
    this.removeMetrics(device, [...device.metrics.values()]);
    device.hasFormerNames = undefined;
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
    const origin = id === report.hardwareId ? undefined : fingerprint(report.hardwareId);
    this.#ids.add(id, sensorOriginOf({ id, origin }));
    const hasFormerNames = this.#stored.get(id)?.size === 0 ? false : undefined;
    return {
      id,
      origin,
      source,
      family,
      hasFormerNames,
      successorOf: predecessor?.id,
      lastSeen: 0,
      metrics: new Map(),
      unmapped: [],
    };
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
