import { z } from 'zod';

/** Unix microseconds. The end is exclusive, and either bound may be infinite. */
export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface VoidPeriod extends Period {
  /** Its end for rules and current values. Charts and reports, which use whole minutes, omit readings up to `toUs`. */
  readonly cutoffUs: number;
}

/** The series as rules and current values see it: no void hides a reading that was taken after the deletion. */
export function withVoidsCutOff<Series extends { readonly voids?: readonly VoidPeriod[] | undefined }>(
  series: Series,
): Series {
  return { ...series, voids: series.voids?.map((each) => ({ ...each, toUs: each.cutoffUs })) };
}

/** The first of the periods that contains the time. */
export const findVoidAt = <Void extends Period>(voids: readonly Void[] | undefined, timeUs: number): Void | undefined =>
  voids?.find(({ fromUs, toUs }) => fromUs <= timeUs && timeUs < toUs);

/** A deleted time range, in Unix milliseconds, for detection and gateways. It never extends past the time of the deletion. */
export const voidedRangeSchema = z.object({ metric: z.string(), from_ms: z.number(), to_ms: z.number() });
export type VoidedRange = z.infer<typeof voidedRangeSchema>;

export const isVoided = (voided: readonly VoidedRange[] | undefined, metric: string, timeUs = NaN): boolean =>
  voided?.some((each) => each.metric === metric && each.from_ms * 1000 <= timeUs && timeUs < each.to_ms * 1000) ===
  true;

/**
 * The parts of a range that no void covers, oldest first.
 * @param voids ordered by their starts; they may overlap
 */
export function keptPeriods(range: Period, voids: readonly Period[] = []): Period[] {
  const kept: Period[] = [];
  let { fromUs } = range;
  for (const each of voids) {
    const toUs = Math.min(each.fromUs, range.toUs);
    if (fromUs < toUs) kept.push({ fromUs, toUs });
    fromUs = Math.max(fromUs, each.toUs);
  }
  if (fromUs < range.toUs) kept.push({ fromUs, toUs: range.toUs });
  return kept;
}

/** Widens a period to whole minutes or hours. */
export const widenPeriod = ({ fromUs, toUs }: Period, unitUs: number): Period => ({
  fromUs: Math.floor(fromUs / unitUs) * unitUs,
  toUs: Math.ceil(toUs / unitUs) * unitUs,
});
