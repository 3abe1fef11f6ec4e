/** What the platform lacks of the names that adopted sensors give themselves and their values. */
import { GATEWAY_LIMITS, type GatewaySyncRequest, type SyncedAdoption } from '../../../contracts/protocol/gateway.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';
import type { MessageDecoder, SensorOrigins } from '../sources/decoder.ts';
import { isOutsideAscii } from '../sources/names.ts';
import { renameMetric } from './rename-metric.ts';

type NameReport = Required<Pick<GatewaySyncRequest, 'labels' | 'origins'>>;

export class NameReporter {
  readonly #decoder: MessageDecoder;
  /** The decoder's revision, which new adoptions increase too, at which the platform lacked nothing. */
  #completeAt = -1;

  constructor(decoder: MessageDecoder) {
    this.#decoder = decoder;
  }

  report(adopted: readonly SyncedAdoption[]): Partial<NameReport> {
    if (this.#completeAt === this.#decoder.revision) return {};
    const labels = adopted.flatMap((adoption) => this.#missingLabels(adoption));
    const origins = adopted.flatMap((adoption) => {
      const heard = this.#decoder.originsOf(adoption.sensor);
      return heard === undefined ? [] : missingOrigins(adoption, heard);
    });
    if (labels.length + origins.length === 0) this.#completeAt = this.#decoder.revision;
    return { labels: labels.slice(0, GATEWAY_LIMITS.descriptions), origins: origins.slice(0, GATEWAY_LIMITS.origins) };
  }

  #missingLabels({ sensor, device, fields, labels }: SyncedAdoption): NonNullable<NameReport['labels']> {
    const heard = this.#decoder.device(sensor);
    if (heard === undefined || labels === undefined) return [];
    const titles = new Map<string, string>();
    for (const { name, title } of heard.metrics)
      if (title !== undefined && renameMetric(heard, fields ?? {}, name) === name) titles.set(name, title);
    // The console makes up the name of a text that it keeps.
    for (const [field, [metric, unit]] of Object.entries(fields ?? {}))
      if (unit === KEEP_AS_TEXT && isOutsideAscii(field) && !titles.has(metric)) titles.set(metric, field);
    return [...titles].flatMap(([metric, label]) => (labels[metric] === label ? [] : { device, metric, label }));
  }
}

/** A new gateway has not heard every metric yet, so it keeps the origins of the others. */
function missingOrigins(
  adoption: SyncedAdoption,
  { origin, metrics }: SensorOrigins,
): NonNullable<NameReport['origins']> {
  const { sensor, metric_origins: known } = adoption;
  if (known === undefined) return [];
  if (adoption.origin !== null && metrics.every(([name, each]) => known[name] === each)) return [];
  const unheard = Object.entries(known).filter(
    ([name, each]) => !metrics.some((own) => own[0] === name || own[1] === each),
  );
  return [{ sensor, origin, metrics: [...metrics, ...unheard].slice(0, GATEWAY_LIMITS.values) }];
}
