/**
 * One SenML record (RFC 8428) whose field types have been checked. A class, so that the scanners and the schema give
 * the resolver objects of a single shape, which keeps its per-sample loop fast.
 */
export class SenmlRecord {
  bver: number | undefined;
  bn: string | undefined;
  bt: number | undefined;
  bu: string | undefined;
  bv: number | undefined;
  bs: number | undefined;
  n: string | undefined;
  u: string | undefined;
  v: number | undefined;
  vs: string | undefined;
  vb: boolean | undefined;
  vd: unknown;
  s: number | undefined;
  t: number | undefined;
  ut: number | undefined;
  /** Compact waveform: the samples as integers. The resolver validates them, after checking their count. */
  vi_: ArrayLike<unknown> | undefined;
  /** Compact waveform: power of ten by which the integers are scaled. */
  e_: number | undefined;
  /** Compact waveform: seconds between samples. */
  dt_: number | undefined;
  unknownLabels: readonly string[] | undefined;
}

/** Some networks send the fields that all records share in a first record without a reading. */
export function hasOnlyBaseFields(record: SenmlRecord): boolean {
  const { v, n, vi_, u, vs, vb, vd, s, t, ut, e_, dt_, unknownLabels } = record;
  if ((v ?? n ?? vi_ ?? u ?? vs ?? vb ?? s ?? t ?? ut ?? e_ ?? dt_ ?? unknownLabels) !== undefined) return false;
  return (
    vd === undefined && (record.bver ?? record.bn ?? record.bt ?? record.bu ?? record.bv ?? record.bs) !== undefined
  );
}

/** Receives a pack's records in order. A record is only valid during the call. */
export interface SenmlRecordSink {
  add(record: SenmlRecord): void;
  /** A shortcut for a record with only these fields. If it returns false, the record must be passed to `add`. */
  addSample(n: string, v: number, t: number): boolean;
}
