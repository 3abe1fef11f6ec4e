import type { MetricWarning, PackMetric, Verification } from './envelope.ts';

type Rejected = Extract<Verification, { kind: 'refused' }>;

/** Verification results of a batch, in columnar form because they are sent back from a worker thread. */
export interface VerifiedBatch {
  /** Keyed by position in the batch; usually empty. */
  readonly refused: ReadonlyMap<number, Rejected>;
  /** Keyed by position in the batch; usually empty. */
  readonly doubts: ReadonlyMap<number, readonly MetricWarning[]>;
  readonly sentUnits: ReadonlyMap<number, readonly string[]>;
  /** This and the following columns have one element for each verified envelope, in order. */
  readonly pack: readonly string[];
  /** Empty string for a pack without relative times. */
  readonly relative: readonly string[];
  readonly readings: readonly number[];
  /** Number of elements that each pack has in `metricName` and `metricUnit`. */
  readonly metrics: readonly number[];
  readonly metricName: readonly string[];
  readonly metricUnit: readonly (string | null)[];
}

export function toVerifiedBatch(verifications: readonly Verification[]): VerifiedBatch {
  const refused = new Map<number, Rejected>();
  const doubts = new Map<number, readonly MetricWarning[]>();
  const sentUnits = new Map<number, readonly string[]>();
  const pack: string[] = [];
  const relative: string[] = [];
  const readings: number[] = [];
  const metrics: number[] = [];
  const metricName: string[] = [];
  const metricUnit: (string | null)[] = [];
  for (const [position, verification] of verifications.entries()) {
    if (verification.kind === 'refused') {
      refused.set(position, verification);
      continue;
    }
    if (verification.doubts.length > 0) doubts.set(position, verification.doubts);
    if (verification.sentUnits !== undefined) sentUnits.set(position, verification.sentUnits);
    pack.push(verification.pack);
    relative.push(verification.relative ?? '');
    readings.push(verification.readings);
    metrics.push(verification.metrics.length);
    for (const { name, unit } of verification.metrics) {
      metricName.push(name);
      metricUnit.push(unit);
    }
  }
  return { refused, doubts, sentUnits, pack, relative, readings, metrics, metricName, metricUnit };
}

export function fromVerifiedBatch(batch: VerifiedBatch): Verification[] {
  const verifications: Verification[] = [];
  let row = 0;
  let metric = 0;
  for (let position = 0; position < batch.pack.length + batch.refused.size; position += 1) {
    const refused = batch.refused.get(position);
    if (refused !== undefined) {
      verifications.push(refused);
      continue;
    }
    const metrics: PackMetric[] = [];
    for (let count = batch.metrics[row] ?? 0; count > 0; count -= 1) {
      metrics.push({ name: batch.metricName[metric] ?? '', unit: batch.metricUnit[metric] ?? null });
      metric += 1;
    }
    const relative = batch.relative[row] ?? '';
    const sentUnits = batch.sentUnits.get(position);
    verifications.push({
      kind: 'verified',
      pack: batch.pack[row] ?? '',
      ...(relative !== '' && { relative }),
      ...(sentUnits !== undefined && { sentUnits }),
      readings: batch.readings[row] ?? 0,
      metrics,
      doubts: batch.doubts.get(position) ?? [],
    });
    row += 1;
  }
  return verifications;
}
