import { GATEWAY_LIMITS, type Adoption, type FieldMapping } from '../../../contracts/protocol/gateway.ts';
import type { Misreading } from '../../../core/health/misreadings.ts';
import type { DecodeResult, DeviceMisreading, MessageDecoder } from '../sources/decoder.ts';

/** How long a metric counts as shared after its senders last took turns. */
const SHARED_FOR_S = 3600;
const MAX_SHARED_SENSORS = GATEWAY_LIMITS.adoptedSensors;
const CORRECTION_ORDER: readonly Misreading['kind'][] = ['name', 'position', 'unit'];

interface SecondSender {
  readonly reason: string;
  isLatest: boolean;
  /** When the first sender last followed the second. One that never does has been replaced. */
  returnedAt: number;
}

/** What is wrong with how adopted sensors' values are stored, for health. */
export class MisreadingLog {
  readonly #decoder: MessageDecoder;
  /** By sensor and metric. */
  readonly #secondSenders = new Map<string, Map<string, SecondSender>>();

  constructor(decoder: MessageDecoder) {
    this.#decoder = decoder;
  }

  record({ readings, dropped }: DecodeResult, atS: number): void {
    const warnings = dropped.filter(({ code }) => code === 'shared_identity');
    for (const { device, metric, message } of warnings) {
      if (device === undefined || metric === undefined) continue;
      if (this.#secondSenders.size >= MAX_SHARED_SENSORS) this.#secondSenders.clear();
      const metrics = this.#secondSenders.get(device) ?? new Map<string, SecondSender>();
      const returnedAt = metrics.get(metric)?.returnedAt ?? -Infinity;
      this.#secondSenders.set(device, metrics.set(metric, { reason: message, isLatest: true, returnedAt }));
    }
    if (this.#secondSenders.size === 0 || warnings.length > 0) return;
    for (const { device, metric } of readings) {
      const second = this.#secondSenders.get(device)?.get(metric);
      if (second?.isLatest === true) Object.assign(second, { isLatest: false, returnedAt: atS });
    }
  }

  list(adopted: readonly Adoption[], isWatched: (metric: string) => boolean, nowS: number): Misreading[] {
    return adopted.flatMap(({ sensor, device, fields }) => {
      const all = [...this.#decoder.misreadingsOf(sensor), ...this.#sharedMetricsOf(sensor, nowS)]
        .filter(({ kind, metric }) => (kind !== 'moved' && kind !== 'shared') || isWatched(metric))
        .flatMap((each) => withMapping(each, device, fields ?? {}));
      // One correction at a time: a second mapping would replace the first, and a rename may settle a unit.
      const corrections = all.filter(({ kind }) => CORRECTION_ORDER.includes(kind));
      const next = CORRECTION_ORDER.flatMap((kind) => corrections.find((each) => each.kind === kind) ?? [])[0];
      return all.filter((each) => each === next || !corrections.includes(each));
    });
  }

  #sharedMetricsOf(sensor: string, nowS: number): DeviceMisreading[] {
    return [...(this.#secondSenders.get(sensor) ?? [])]
      .filter(([, { returnedAt }]) => nowS - returnedAt < SHARED_FOR_S)
      .map(([metric, { reason }]) => ({ kind: 'shared', metric, detail: reason.replace(/\. If .*$/, '') }));
  }
}

/** A person who has mapped a field has decided what it is. A correction repeats the mapping, because it replaces it. */
function withMapping(misreading: DeviceMisreading, device: string, mapping: FieldMapping): Misreading[] {
  const { kind, metric, detail, field, fields } = misreading;
  if (field !== undefined && Object.hasOwn(mapping, field)) return [];
  if (fields === undefined) return [{ kind, device, metric, detail }];
  const mappedNames = new Set(Object.values(mapping).map(([name]) => name));
  const isDecided = Object.entries(fields).some(
    ([each, [name]]) => Object.hasOwn(mapping, each) || mappedNames.has(name),
  );
  const corrected = { ...mapping, ...fields };
  if (isDecided || Object.keys(corrected).length > GATEWAY_LIMITS.values) return [];
  return [{ kind, device, metric, detail, fields: corrected }];
}
