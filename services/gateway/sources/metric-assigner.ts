/** Finds the metric of each value that a sensor sends, and creates it at the first one. */
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { MAX_LABEL_LENGTH, metricKeyOf, toMetricState, type DeviceState, type MetricState } from './device-state.ts';
import { chooseName, findAdoptedName, isReserved, withFormerName, type AdoptedMetrics } from './metric-names.ts';
import { fingerprint, isOutsideAscii, toMetricName, toPlainMetricName } from './names.ts';
import { truncate, withLabelInName, type SourceValue } from './source.ts';

type NamedField = Omit<SourceValue, 'field' | 'value'>;

export class MetricAssigner {
  readonly #adoptedMetricsOf: (device: DeviceState) => AdoptedMetrics;
  readonly #onChange: () => void;

  /** @param onChange is called for every change that a snapshot must retain */
  constructor(adoptedMetricsOf: (device: DeviceState) => AdoptedMetrics, onChange: () => void) {
    this.#adoptedMetricsOf = adoptedMetricsOf;
    this.#onChange = onChange;
  }

  /** The metric that `assign` would find, without creating one. */
  find(device: DeviceState, value: NamedField): MetricState | undefined {
    const metric = findByKey(device, value);
    const { label } = value;
    if (label === undefined) return metric;
    const labelled = device.metrics.get(metricKeyOf(withLabelInName(value, label.text)));
    return labelled ?? ((metric?.label ?? label.text) === label.text ? metric : undefined);
  }

  /** Finds a value's metric, or fixes a name for it. Returns undefined if the device has no room for another. */
  assign(
    device: DeviceState,
    value: NamedField,
    type: Pick<MetricState, 'unit' | 'kind' | 'rateHz'>,
  ): MetricState | undefined {
    const key = metricKeyOf(value);
    let metric = findByKey(device, value);
    const { label, family } = value;
    if (label !== undefined) {
      const labelled = { ...withLabelInName(value, label.text), family, title: value.title };
      const isPlain = !device.metrics.has(labelled.key) && this.#hasPlainName(device, { key, label, metric }, labelled);
      if (!isPlain) return this.assign(device, labelled, type);
    }
    if (metric === undefined) {
      if (device.metrics.size >= MAX_METRICS_PER_DEVICE) return undefined;
      device.metrics.set(key, (metric = toMetricState({ key, name: this.#newName(device, value), ...type })));
      this.#onChange();
    } else if (metric.unit !== type.unit || metric.kind !== type.kind || metric.rateHz !== type.rateHz) {
      Object.assign(metric, type);
      this.#onChange();
    }
    if (label !== undefined && metric.label === undefined) {
      metric.label = label.text;
      this.#onChange();
    }
    if (metric.title === undefined) this.#noteTitle(metric, value);
    if (metric.isCounter !== value.isCounter) {
      metric.isCounter = value.isCounter;
      this.#onChange();
    }
    if (family !== undefined) metric.family ??= fingerprint(family);
    return metric;
  }

  /** The name that `assign` would give to a value without a metric. */
  proposeName(device: DeviceState, value: NamedField): string {
    const adopted = this.#adoptedMetricsOf(device);
    const labelled = value.label && toMetricName(withLabelInName(value, value.label.text).metric);
    const isTaken = device.metrics.has(metricKeyOf(value));
    if (labelled !== undefined && (isTaken || adopted.listed.has(labelled))) return labelled;
    const name = withFormerName(toMetricName(value.metric), toPlainMetricName(value.metric), adopted);
    return findAdoptedName({ key: metricKeyOf(value), label: value.label?.text }, adopted) ?? name;
  }

  /** One series of a key has its plain name. The others have their label in theirs. */
  #hasPlainName(
    device: DeviceState,
    { key, label, metric }: { key: string; label: NonNullable<SourceValue['label']>; metric: MetricState | undefined },
    labelled: Pick<SourceValue, 'key' | 'metric'>,
  ): boolean {
    if (metric?.label !== undefined) return metric.label === label.text;
    if (metric === undefined && !label.mayHavePlainName) return false;
    const adopted = this.#adoptedMetricsOf(device);
    const identity = { key, label: label.text };
    if (findAdoptedName({ key: metricKeyOf(labelled) }, adopted) !== undefined) return false;
    if (metric === undefined && findAdoptedName(identity, adopted) !== undefined) return true;
    if (adopted.listed.has(toMetricName(labelled.metric))) return false;
    // A metric that an earlier release stored has no label, and continues with the first one.
    return metric !== undefined || !isReserved(toMetricName(key), identity, adopted);
  }

  #newName(device: DeviceState, value: NamedField): string {
    const adopted = this.#adoptedMetricsOf(device);
    const identity = { key: metricKeyOf(value), label: value.label?.text };
    const taken = new Set([...device.metrics.values()].map(({ name }) => name));
    // A person has chosen a mapped name.
    const mayClaim = value.mappedUnit !== undefined;
    const isTaken = (name: string) => taken.has(name) || (!mayClaim && isReserved(name, identity, adopted));
    const known = findAdoptedName(identity, adopted);
    return known === undefined || taken.has(known) ? chooseName(value, adopted, isTaken) : known;
  }

  #noteTitle(metric: MetricState, { metric: proposed, title = proposed }: Pick<SourceValue, 'metric' | 'title'>): void {
    if (!isOutsideAscii(title)) return;
    metric.title = truncate(title, MAX_LABEL_LENGTH);
    this.#onChange();
  }
}

/** A field that is mapped to the name that it already has keeps its metric. */
function findByKey({ metrics }: DeviceState, value: Pick<SourceValue, 'key' | 'ownKey'>): MetricState | undefined {
  const metric = metrics.get(metricKeyOf(value));
  if (metric !== undefined || value.ownKey === undefined) return metric;
  const own = metrics.get(metricKeyOf({ key: value.ownKey }));
  return own?.name === value.key ? own : undefined;
}
