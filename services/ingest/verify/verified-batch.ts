import type { MetricWarning, PackMetric, VerificationResult } from './envelope.ts';

type Rejected = Extract<VerificationResult, { kind: 'refused' }>;

/** Verification results of a batch, in columnar form because they are sent back from a worker thread. */
export interface VerificationResultBatch {
  /** Keyed by position in the batch; usually empty. */
  readonly rejected: ReadonlyMap<number, Rejected>;
  /** Keyed by position in the batch; usually empty. */
  readonly warnings: ReadonlyMap<number, readonly MetricWarning[]>;
  /** This and the following columns have one element for each verified envelope, in order. */
  readonly pack: readonly string[];
  /** Empty string for a pack without relative times. */
  readonly relative: readonly string[];
  readonly readings: readonly number[];
  readonly newestUs: readonly number[];
  /** Number of elements that each pack has in `metricName` and `metricUnit`. */
  readonly metrics: readonly number[];
  readonly metricName: readonly string[];
  readonly metricUnit: readonly (string | null)[];
}

export function encodeVerificationResults(verifications: readonly VerificationResult[]): VerificationResultBatch {
  const rejected = new Map<number, Rejected>();
  const warnings = new Map<number, readonly MetricWarning[]>();
  const pack: string[] = [];
  const relative: string[] = [];
  const readings: number[] = [];
  const newestUs: number[] = [];
  const metrics: number[] = [];
  const metricName: string[] = [];
  const metricUnit: (string | null)[] = [];
  for (const [position, verification] of verifications.entries()) {
    if (verification.kind === 'refused') {
      rejected.set(position, verification);
      continue;
    }
    if (verification.warnings.length > 0) warnings.set(position, verification.warnings);
    pack.push(verification.pack);
    relative.push(verification.relative ?? '');
    readings.push(verification.readings);
    newestUs.push(verification.newestUs);
    metrics.push(verification.metrics.length);
    for (const { name, unit } of verification.metrics) {
      metricName.push(name);
      metricUnit.push(unit);
    }
  }
  return { rejected, warnings, pack, relative, readings, newestUs, metrics, metricName, metricUnit };
}

export function decodeVerificationResults(batch: VerificationResultBatch): VerificationResult[] {
  const verifications: VerificationResult[] = [];
  let row = 0;
  let metric = 0;
  for (let position = 0; position < batch.pack.length + batch.rejected.size; position += 1) {
    const rejected = batch.rejected.get(position);
    if (rejected !== undefined) {
      verifications.push(rejected);
      continue;
    }
    const metrics: PackMetric[] = [];
    for (let count = batch.metrics[row] ?? 0; count > 0; count -= 1) {
      metrics.push({ name: batch.metricName[metric] ?? '', unit: batch.metricUnit[metric] ?? null });
      metric += 1;
    }
    const relative = batch.relative[row] ?? '';
    verifications.push({
      kind: 'verified',
      pack: batch.pack[row] ?? '',
      ...(relative !== '' && { relative }),
      readings: batch.readings[row] ?? 0,
      newestUs: batch.newestUs[row] ?? 0,
      metrics,
      warnings: batch.warnings.get(position) ?? [],
    });
    row += 1;
  }
  return verifications;
}
