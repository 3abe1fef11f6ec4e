/** Parses the header of a record of miniSEED 2 (SEED manual 2.4, chapter 8) or miniSEED 3 (FDSN, 2023). */
import { failureResult, successResult, type Result } from '../../core/result.ts';
import { crc32c } from './crc32c.ts';

export interface RecordHeader {
  /** `NET.STA.LOC.CHA` */
  readonly channel: string;
  /** Time of the first sample in Unix microseconds, with all corrections applied. */
  readonly startUs: number;
  /** 0 for logs and other records that are not a time series. */
  readonly rateHz: number;
  readonly samples: number;
  readonly encoding: number;
  /** Byte order of the samples, which may differ from that of the header. */
  readonly isLittleEndian: boolean;
  /** Offset of the samples within the record. */
  readonly dataOffset: number;
  readonly length: number;
  /** The amplifier saturated or the digitiser clipped, so peaks are lower bounds. */
  readonly isClipped: boolean;
  readonly isCalibration: boolean;
  readonly isTimeQuestionable: boolean;
  /** Percent, on the scale of the digitiser's maker. */
  readonly timingQuality: number | undefined;
}

interface ExtraHeaders {
  readonly FDSN?: Partial<Record<'Time' | 'Flags', Record<string, unknown> | null>> | null;
}

const FIXED_HEADER_BYTES = 48;
const VERSION_3_HEADER_BYTES = 40;
export const MIN_RECORD_BYTES = 2 ** 6;
export const MAX_RECORD_BYTES = 2 ** 20;
/** A record that starts less than this many samples early or late continues its trace: the clock was corrected. */
export const TEAR_SAMPLES = 0.95;
/** Bit of the activity flags: the start time already includes the time correction. */
const CORRECTION_APPLIED = 0x02;
const BLOCKETTE = { sampleRate: 100, dataOnly: 1000, extension: 1001 };
const BLOCKETTE_BYTES = 8;
export const TRUNCATED = 'is truncated';
const SOURCE_ID = /^FDSN:([^_.]*)_([^_.]*)_([^_.]*)_([^.]*)$/;

/** Whether the bytes begin like a data record: a sequence number and a quality code, or version 3's signature. */
export function isDataRecord(bytes: Buffer): boolean {
  return isVersion3(bytes) || /^[\d ]{6}[DRQM] ?$/.test(bytes.toString('latin1', 0, 8).replaceAll('\0', ' '));
}

/** Whether the bytes end a file with the beginning of a record. A wrong length that hides later records is damage. */
export function isUnfinishedRecord(bytes: Buffer): boolean {
  const header = parseRecordHeader(bytes);
  if (header.ok || !header.error.startsWith(TRUNCATED)) return false;
  for (let at = MIN_RECORD_BYTES; at < bytes.length; at += MIN_RECORD_BYTES)
    if (isDataRecord(bytes.subarray(at))) return false;
  return !bytes.includes('FDSN:', VERSION_3_HEADER_BYTES + 1);
}

/**
 * @param bytes from the start of the record to the end of the file, or at least `MAX_RECORD_BYTES`
 * @returns an error that continues the sentence "the record …"
 */
export function parseRecordHeader(bytes: Buffer): Result<RecordHeader, string> {
  if (bytes.length < FIXED_HEADER_BYTES) return failureResult(`${TRUNCATED} within its header`);
  if (!isDataRecord(bytes)) return failureResult('is damaged: it has no miniSEED header');
  if (isVersion3(bytes)) return parseVersion3(bytes);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  // No flag states the header's byte order, so take the one in which the date is plausible.
  const little = [false, true].find((order) => hasPlausibleTime(view, 20, order));
  if (little === undefined) return failureResult('is damaged: its start time is invalid');
  const blockettes = findBlockettes(view, little);
  if (!blockettes.ok) return blockettes;
  const dataOnly = blockettes.value.get(BLOCKETTE.dataOnly);
  if (dataOnly === undefined) return failureResult('has no blockette 1000, which states its length and encoding');
  const length = 2 ** view.getUint8(dataOnly + 6);
  if (length < MIN_RECORD_BYTES || length > MAX_RECORD_BYTES) return failureResult('is damaged: its length is invalid');
  if (bytes.length < length) return failureResult(`${TRUNCATED}: it has ${bytes.length} of ${length} bytes`);

  const [samples, dataOffset] = [view.getUint16(30, little), view.getUint16(44, little)];
  if (samples > 0 && (dataOffset < FIXED_HEADER_BYTES || dataOffset >= length)) {
    return failureResult('is damaged: its data offset is invalid');
  }
  const [exactRate, extension] = [BLOCKETTE.sampleRate, BLOCKETTE.extension].map((type) => blockettes.value.get(type));
  const rateHz = exactRate === undefined ? nominalRateHz(view, little) : view.getFloat32(exactRate + 4, little);
  if (!Number.isFinite(rateHz) || rateHz < 0) return failureResult('is damaged: its sample rate is invalid');
  const code = (from: number, to: number): string => bytes.toString('latin1', from, to).replaceAll('\0', '').trim();
  return successResult({
    channel: [code(18, 20), code(8, 13), code(13, 15), code(15, 18)].join('.'),
    startUs: startTimeUs(view, little) + (extension === undefined ? 0 : view.getInt8(extension + 5)),
    encoding: view.getUint8(dataOnly + 4),
    isLittleEndian: view.getUint8(dataOnly + 5) === 0,
    rateHz,
    samples,
    dataOffset,
    length,
    isClipped: (view.getUint8(38) & 0b11) !== 0,
    isCalibration: (view.getUint8(36) & 1) !== 0,
    isTimeQuestionable: (view.getUint8(38) & 0x80) !== 0,
    timingQuality: extension === undefined ? undefined : asPercent(view.getUint8(extension + 4)),
  });
}

function isVersion3(bytes: Buffer): boolean {
  return bytes.toString('latin1', 0, 3) === 'MS\x03';
}

function parseVersion3(bytes: Buffer): Result<RecordHeader, string> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const extrasOffset = VERSION_3_HEADER_BYTES + view.getUint8(33);
  const dataOffset = extrasOffset + view.getUint16(34, true);
  const length = dataOffset + view.getUint32(36, true);
  if (length > MAX_RECORD_BYTES) return failureResult('is damaged: its length is invalid');
  if (bytes.length < length) return failureResult(`${TRUNCATED}: it has ${bytes.length} of ${length} bytes`);
  const zeroed = Buffer.from(bytes.subarray(0, length)).fill(0, 28, 32);
  if (crc32c(zeroed) !== view.getUint32(28, true)) return failureResult('is damaged: its checksum is wrong');
  if (!hasPlausibleTime(view, 8, true)) return failureResult('is damaged: its start time is invalid');
  const codes = SOURCE_ID.exec(bytes.toString('latin1', VERSION_3_HEADER_BYTES, extrasOffset));
  if (codes === null) return failureResult('has no FDSN source identifier');
  // A negative rate is a period in seconds.
  const rate = view.getFloat64(16, true);
  const rateHz = rate < 0 ? -1 / rate : rate;
  if (!Number.isFinite(rateHz)) return failureResult('is damaged: its sample rate is invalid');
  let extras: ExtraHeaders | null;
  try {
    extras = JSON.parse(bytes.toString('utf8', extrasOffset, dataOffset) || '{}') as ExtraHeaders | null;
  } catch {
    return failureResult('is damaged: its extra headers are not JSON');
  }
  const { Time, Flags } = extras?.FDSN ?? {};
  const encoding = view.getUint8(15);
  return successResult({
    channel: shortenChannel(codes.slice(1).join('.')),
    startUs: wholeSecondsUs(view, 8, true) + Math.round(view.getUint32(4, true) / 1000),
    rateHz,
    samples: view.getUint32(24, true),
    encoding,
    // Only the Steim encodings are big-endian.
    isLittleEndian: encoding < 10,
    dataOffset,
    length,
    isClipped: Flags?.['AmplifierSaturation'] === true || Flags?.['DigitizerClipping'] === true,
    isCalibration: (view.getUint8(3) & 1) !== 0,
    isTimeQuestionable: (view.getUint8(3) & 2) !== 0,
    timingQuality: asPercent(Time?.['Quality']),
  });
}

/** Turns `NET.STA.LOC.H_N_Z` into `NET.STA.LOC.HNZ`. Longer codes keep their underscores, as in StationXML. */
export function shortenChannel(channel: string): string {
  return channel.replace(/\.(.)_(.)_(.)$/, '.$1$2$3');
}

function asPercent(value: unknown): number | undefined {
  return typeof value === 'number' && value >= 0 && value <= 100 ? value : undefined;
}

/** Time at which the sample after the record's last is due. */
export function recordEndUs({ startUs, samples, rateHz }: RecordHeader): number {
  return rateHz === 0 ? startUs : startUs + (samples * 1e6) / rateHz;
}

/** @param at offset of the year, which both versions follow with the day, hour, minute and second */
function hasPlausibleTime(view: DataView, at: number, little: boolean): boolean {
  const [year, day] = [view.getUint16(at, little), view.getUint16(at + 2, little)];
  const isDate = year >= 1900 && year <= 2100 && day >= 1 && day <= 366;
  return isDate && view.getUint8(at + 4) <= 23 && view.getUint8(at + 5) <= 59 && view.getUint8(at + 6) <= 60;
}

function wholeSecondsUs(view: DataView, at: number, little: boolean): number {
  const [year, day] = [view.getUint16(at, little), view.getUint16(at + 2, little)];
  return 1000 * Date.UTC(year, 0, day, view.getUint8(at + 4), view.getUint8(at + 5), view.getUint8(at + 6));
}

/** Offsets of the blockettes, by type. */
function findBlockettes(view: DataView, little: boolean): Result<ReadonlyMap<number, number>, string> {
  const offsets = new Map<number, number>();
  let previous = FIXED_HEADER_BYTES - 1;
  for (let at = view.getUint16(46, little); at !== 0; at = view.getUint16(at + 2, little)) {
    if (at <= previous) return failureResult('is damaged: its blockettes are out of order');
    if (at + BLOCKETTE_BYTES > view.byteLength) return failureResult(`${TRUNCATED} within its header`);
    offsets.set(view.getUint16(at, little), at);
    previous = at;
  }
  return successResult(offsets);
}

function startTimeUs(view: DataView, little: boolean): number {
  const correction = (view.getUint8(36) & CORRECTION_APPLIED) === 0 ? view.getInt32(40, little) : 0;
  return wholeSecondsUs(view, 20, little) + (view.getUint16(28, little) + correction) * 100;
}

/** A negative factor or multiplier divides. */
function nominalRateHz(view: DataView, little: boolean): number {
  const [factor, multiplier] = [view.getInt16(32, little), view.getInt16(34, little)];
  const rateHz = factor < 0 ? -1 / factor : factor;
  return multiplier < 0 ? rateHz / -multiplier : rateHz * (multiplier || 1);
}
