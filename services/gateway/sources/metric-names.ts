/** Decides the name of a sensor's metric. A gateway without its data finds the same names again in what the platform knows. */
import { withoutHash } from '../../../core/identity/name-hash.ts';
import { fingerprint, toMetricName, toPlainMetricName } from './names.ts';
import type { SourceValue } from './source.ts';

/** What the platform knows of an adopted sensor's metrics. */
export interface AdoptedMetrics {
  /** By name. */
  readonly origins: ReadonlyMap<string, string>;
  /** The names that the device has stored, or that its mapping renames. */
  readonly listed: ReadonlySet<string>;
}

export const NOT_ADOPTED: AdoptedMetrics = { origins: new Map(), listed: new Set() };

/** A metric's key, and the label of the series that has it. */
export interface MetricIdentity {
  readonly key: string;
  readonly label?: string | undefined;
}

export const metricOriginOf = ({ key, label = '' }: MetricIdentity): string => fingerprint(`${key}\n${label}`);

/** A metric that an earlier release stored has no label, and continues with the first one. */
const originsOf = (identity: MetricIdentity): string[] => [identity, { key: identity.key }].map(metricOriginOf);

export function findAdoptedName(identity: MetricIdentity, { origins }: AdoptedMetrics): string | undefined {
  const own = origins.size === 0 ? [] : originsOf(identity);
  return [...origins].find(([, origin]) => own.includes(origin))?.[0];
}

export function isReserved(name: string, identity: MetricIdentity, { origins }: AdoptedMetrics): boolean {
  const origin = origins.get(name);
  return origin !== undefined && !originsOf(identity).includes(origin);
}

/** Release 0.7.0 gave a name outside ASCII no hash. If it numbered a second such name, nothing tells the two apart. */
export function withFormerName(name: string, former: string, { origins, listed }: AdoptedMetrics): string {
  if (listed.has(name) || origins.has(former)) return name;
  return listed.has(former) && !listed.has(`${former}_2`) ? former : name;
}

/** The names that change when a sensor continues a device. A metric that has the name of another one gets none. */
export function findRenames(
  metrics: readonly (MetricIdentity & { readonly name: string })[],
  adopted: AdoptedMetrics,
): ReadonlyMap<string, string | undefined> {
  const plainNames = metrics.map(({ name }) => withoutHash(name) ?? name);
  const renames = new Map<string, string | undefined>();
  for (const [index, metric] of metrics.entries()) {
    const { name } = metric;
    const plain = plainNames[index] ?? name;
    const isAlone = plainNames.indexOf(plain) === plainNames.lastIndexOf(plain);
    const former = isAlone ? withFormerName(name, plain, adopted) : name;
    const restored = findAdoptedName(metric, adopted) ?? (adopted.origins.has(name) ? undefined : former);
    if (restored !== name) renames.set(name, restored);
  }
  return renames;
}

export function chooseName(
  { metric, fallbackMetric = metric }: Pick<SourceValue, 'metric' | 'fallbackMetric'>,
  adopted: AdoptedMetrics,
  isTaken: (name: string) => boolean,
): string {
  const nameOf = (text: string): string => {
    const name = withFormerName(toMetricName(text), toPlainMetricName(text), adopted);
    return isTaken(name) ? toMetricName(text) : name;
  };
  const proposed = nameOf(metric);
  const fallback = nameOf(fallbackMetric);
  const isStoredAsFallback = adopted.listed.has(fallback) && !adopted.listed.has(proposed);
  if (!isTaken(proposed) && !isStoredAsFallback) return proposed;
  if (!isTaken(fallback)) return fallback;
  let name = proposed;
  for (let attempt = 2; isTaken(name); attempt += 1) name = toMetricName(`${fallbackMetric}_${attempt}`);
  return name;
}
