import { z } from 'zod';
import type { DeviceId } from '../identity/ids.ts';
import { accept, reject, type Result } from '../result.ts';
import { explainFieldTypeError } from './field-type-error.ts';
import { isValidCoordinate, PositionPairs, positionPartOf } from './position-record.ts';
import { explainNumericString } from './text-value.ts';
import { parseMetricName, type ReadingWarning, type Reading } from './reading.ts';
import { explainTemperatureUnit, explainUnknownUnit } from './unit-errors.ts';
import { explainTimeUnitError } from './time-unit.ts';
import { primaryUnitOf, type PrimaryUnit } from './units.ts';

/** A validation error with its location in the pack as a JSON Pointer (RFC 6901). */
export interface PackError {
  readonly pointer: string;
  readonly detail: string;
}

export interface PackContext {
  readonly deviceId: DeviceId;
  /** The envelope's `created` in Unix microseconds: the reference for relative times. */
  readonly createdUs: number;
  readonly maxAgeUs: number;
  readonly maxAheadUs: number;
}

export const MAX_RECORDS = 1000;
const MAX_TEXT = 4096;
export const MAX_PACK_ERRORS = 16;
const LONGEST_QUOTED = 64;
/** A resolved time below 2^28 seconds is relative to now (RFC 8428 section 4.5.3). */
export const RELATIVE_BELOW_S = 2 ** 28;
/** Version 10 is RFC 8428, and what is lower came before it. RFC 9100 makes it feature bits, where bit 4 says that secondary units are used. */
const PLAIN_VERSION = 10;
const VERSION_WITH_SECONDARY_UNITS = PLAIN_VERSION + 2 ** 4;
const SENML_NAME = /^[A-Za-z0-9][A-Za-z0-9\-:./_]*$/;
// oxlint-disable-next-line no-control-regex -- NUL is exactly what it looks for: PostgreSQL text cannot hold it.
const UNSTORABLE = /\u0000|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/;
const KNOWN_LABELS: ReadonlySet<string> = new Set('bver bn bt bu bv bs n u v vs vb vd s t ut'.split(' '));

const BASE_LABELS: ReadonlySet<string> = new Set('bver bn bt bu bv bs'.split(' '));

const text = z.string().refine((value) => !UNSTORABLE.test(value), 'contains NUL or a lone surrogate: remove it');

const recordSchema = z.looseObject({
  bver: z.number().refine(Number.isInteger, 'bver must be an integer: omit it').optional(),
  bn: text.optional(),
  bt: z.number().optional(),
  bu: text.optional(),
  bv: z.number().optional(),
  bs: z.number().optional(),
  n: text.optional(),
  u: text.optional(),
  v: z.number().optional(),
  vs: text.max(MAX_TEXT, `a string has at most ${MAX_TEXT} characters`).optional(),
  vb: z.boolean().optional(),
  vd: z.unknown().optional(),
  s: z.number().optional(),
  t: z.number().optional(),
  ut: z.number().optional(),
});

const packSchema = z
  .array(recordSchema)
  .min(1, 'a pack has at least one record')
  .max(MAX_RECORDS, `a pack has at most ${MAX_RECORDS} records: send several packs`);

type SenmlRecord = z.infer<typeof recordSchema>;

/**
 * Resolves a SenML pack (RFC 8428) into readings: absolute times, full names checked against the device, primary units.
 * All or nothing: one bad record rejects the pack, with up to 16 errors.
 */
export function parsePack(input: unknown, context: PackContext): Result<Reading[], PackError[]> {
  const parsed = packSchema.safeParse(input);
  if (!parsed.success) {
    return reject(
      parsed.error.issues
        .slice(0, MAX_PACK_ERRORS)
        .map((issue) => ({ pointer: pointerOf(issue.path), detail: explainIssue(input, issue) })),
    );
  }
  return new PackResolver(context).resolve(parsed.data);
}

/** The messages of the schema are ours where it says what a value must be beside its type. */
function explainIssue(input: unknown, { code, path, message }: z.core.$ZodIssue): string {
  if (code !== 'invalid_type') return message;
  const [index, label] = path;
  if (index === undefined) return 'a pack is an array of records: [{"n":"temperature","u":"Cel","v":21.5}]';
  if (label === undefined) return 'a record is an object: {"n":"temperature","u":"Cel","v":21.5}';
  const record: unknown = Array.isArray(input) ? input[Number(index)] : undefined;
  return explainFieldTypeError(record, String(label));
}

function pointerOf(path: readonly PropertyKey[]): string {
  return path.map((part) => `/${String(part).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}

/** Some networks say what all records share in a first record of its own. */
function hasBaseAlone(record: SenmlRecord): boolean {
  const labels = Object.keys(record);
  return labels.length > 0 && labels.every((label) => BASE_LABELS.has(label));
}

function explainName(name: string, prefix: string): string {
  if (name.length > 2 * LONGEST_QUOTED) return 'the name is too long: a metric has at most 64 characters';
  return SENML_NAME.test(name) && name.includes(':')
    ? `${name} is not a metric of this device: write ${prefix}<metric>, or the metric alone`
    : `"${name}" is not a valid metric name: use up to 64 letters, digits and _ . -, starting with a letter or digit`;
}

function isKnownVersion(version: number): boolean {
  return (version > 0 && version <= PLAIN_VERSION) || version === VERSION_WITH_SECONDARY_UNITS;
}

/** Base fields hold from their record onward (RFC 8428 section 4.1), so the records are walked in order with this state. */
class PackResolver {
  readonly #context: PackContext;
  readonly #readings: Reading[] = [];
  readonly #errors: PackError[] = [];
  readonly #seen = new Set<string>();
  readonly #units = new Map<string, PrimaryUnit>();
  readonly #unitOfMetric = new Map<string, string | undefined>();
  readonly #positions = new PositionPairs();
  /** Absolute times of parts of positions. */
  readonly #positionTimes = new Set<number>();
  #baseName = '';
  #baseTimeS = 0;
  #baseUnit: string | undefined;
  #baseValue = 0;
  #baseSum: number | undefined;
  #version: number | undefined;

  constructor(context: PackContext) {
    this.#context = context;
  }

  resolve(records: readonly SenmlRecord[]): Result<Reading[], PackError[]> {
    for (const [index, record] of records.entries()) {
      this.#resolveRecord(record, `/${index}`);
      if (this.#errors.length >= MAX_PACK_ERRORS) break;
    }
    if (this.#errors.length === 0) this.#checkPositionPairs();
    if (this.#errors.length === 0 && this.#readings.length === 0) this.#fail('', 'the pack has no reading');
    return this.#errors.length > 0
      ? reject(this.#errors.slice(0, MAX_PACK_ERRORS))
      : accept(this.#withWholePositions());
  }

  /** Parts of one position keep their one time when it is absolute for some of them: it is what joins them. */
  #withWholePositions(): Reading[] {
    if (this.#positionTimes.size === 0) return this.#readings;
    return this.#readings.map((reading) =>
      this.#positionTimes.has(reading.timeUs) && positionPartOf(reading.metric, reading.unit) !== undefined
        ? { ...reading, isRelative: false }
        : reading,
    );
  }

  #fail(pointer: string, detail: string): undefined {
    this.#errors.push({ pointer, detail });
    return undefined;
  }

  #resolveRecord(record: SenmlRecord, at: string): void {
    const before = this.#errors.length;
    this.#checkLabels(record, at);
    this.#applyBase(record, at);
    if (hasBaseAlone(record)) return;
    const metric = this.#resolveName(record, at);
    const time = this.#resolveTime(record, at);
    const unit = this.#resolveUnit(record, at);
    this.#checkValueFields(record, at);
    if (metric === undefined || time === undefined || this.#errors.length > before) return;

    const { timeUs, isRelative } = time;
    const key = `${metric}\n${timeUs}`;
    if (this.#seen.has(key)) {
      this.#fail(at, 'an earlier record has the same metric and time');
      return;
    }
    this.#seen.add(key);
    const knownUnit = this.#unitOfMetric.get(metric);
    if (this.#unitOfMetric.has(metric) && knownUnit !== unit?.unit) {
      this.#fail(`${at}/u`, `an earlier record gives ${metric} in ${knownUnit ?? 'no unit'}`);
      return;
    }
    this.#unitOfMetric.set(metric, unit?.unit);

    const value = this.#resolveValue(record, unit, at);
    const sum = this.#resolveSum(record, unit, at);
    if (this.#errors.length > before) return;
    const written = record.u ?? this.#baseUnit;
    const sentIn = written === unit?.unit || written === undefined ? {} : { sentIn: written };
    const reading = { metric, timeUs, isRelative, unit: unit?.unit, value, sum, ...sentIn };
    const doubt = positionPartOf(metric, reading.unit) === undefined ? this.#doubt(record, metric, at) : undefined;
    this.#checkPosition(reading, at);
    this.#readings.push(doubt === undefined ? reading : { ...reading, warning: doubt });
  }

  /** A base unit is said of all records, also of texts; one of its own is said of a number. */
  #doubt(record: SenmlRecord, metric: string, at: string): ReadingWarning | undefined {
    if (record.vs !== undefined) {
      const detail = explainNumericString(metric, record.vs, record.u);
      if (detail !== undefined && record.u !== undefined) return this.#fail(`${at}/vs`, detail);
      return detail === undefined ? undefined : { about: 'text', pointer: `${at}/vs`, detail };
    }
    const unit = record.u ?? this.#baseUnit;
    const detail = unit === undefined ? undefined : explainTemperatureUnit(metric, unit, record.v);
    return detail === undefined
      ? undefined
      : { about: 'unit', pointer: `${at}/${record.u === undefined ? 'bu' : 'u'}`, detail };
  }

  #checkPosition({ metric, timeUs, isRelative, unit, value }: Reading, at: string): void {
    const part = positionPartOf(metric, unit);
    if (part !== undefined && isRelative !== true) this.#positionTimes.add(timeUs);
    if (part === undefined || part === 'altM') return;
    const limit = part === 'lat' ? 90 : 180;
    if (!isValidCoordinate(part, value))
      this.#fail(`${at}/v`, `${part} is a number of degrees from -${limit} to ${limit}`);
    else if (!this.#positions.add(part, timeUs, at)) this.#fail(at, `an earlier record has ${part} at this time`);
  }

  /** A device is at one place at a time, and half a position is none. */
  #checkPositionPairs(): void {
    for (const { at, missing } of this.#positions.unpaired()) {
      if (this.#errors.length >= MAX_PACK_ERRORS) return;
      this.#fail(at, `the ${missing} of this time is missing`);
    }
  }

  #checkLabels(record: SenmlRecord, at: string): void {
    for (const label of Object.keys(record)) {
      if (KNOWN_LABELS.has(label)) continue;
      // RFC 8428 section 4.4: a label ending in "_" must be understood or the pack refused.
      if (label.endsWith('_')) this.#fail(`${at}${pointerOf([label])}`, 'this label ends in _ and is not supported');
    }
  }

  #applyBase(record: SenmlRecord, at: string): void {
    if (record.bn !== undefined) this.#baseName = record.bn;
    if (record.bt !== undefined) this.#baseTimeS = record.bt;
    if (record.bu !== undefined) this.#baseUnit = record.bu;
    if (record.bv !== undefined) this.#baseValue = record.bv;
    if (record.bs !== undefined) this.#baseSum = record.bs;
    if (record.bver === undefined) return;
    if (!isKnownVersion(record.bver))
      this.#fail(`${at}/bver`, `SenML version ${record.bver} is not known: write ${PLAIN_VERSION}, or omit bver`);
    else if (this.#version !== undefined && this.#version !== record.bver) {
      this.#fail(`${at}/bver`, 'all records of a pack have one version');
    }
    this.#version = record.bver;
  }

  #resolveName(record: SenmlRecord, at: string): Reading['metric'] | undefined {
    const name = this.#baseName + (record.n ?? '');
    if (name === '') return this.#fail(`${at}/n`, 'the record has no name');
    const prefix = `${this.#context.deviceId}:`;
    const metric = parseMetricName(name.startsWith(prefix) ? name.slice(prefix.length) : name);
    return metric ?? this.#fail(`${at}/n`, explainName(name, prefix));
  }

  #resolveTime(record: SenmlRecord, at: string): { timeUs: number; isRelative: boolean } | undefined {
    // Whole microseconds are added, not float seconds: 1734567890.1 + 0.1 is not exact.
    const givenUs = Math.round(this.#baseTimeS * 1e6) + Math.round((record.t ?? 0) * 1e6);
    const { createdUs, maxAgeUs, maxAheadUs } = this.#context;
    const isRelative = givenUs < RELATIVE_BELOW_S * 1e6;
    const timeUs = isRelative ? createdUs + givenUs : givenUs;
    const pointer = record.t === undefined ? at : `${at}/t`;
    const finer = explainTimeUnitError(this.#baseTimeS + (record.t ?? 0));
    if (finer !== undefined) return this.#fail(pointer, finer);
    if (!Number.isSafeInteger(timeUs)) return this.#fail(pointer, 'not a time');
    if (timeUs - createdUs > maxAheadUs) {
      return this.#fail(pointer, `the time is more than ${maxAheadUs / 1e6} s after the envelope's created`);
    }
    if (createdUs - timeUs > maxAgeUs) {
      return this.#fail(pointer, `the time is more than ${maxAgeUs / 1e6} s before the envelope's created`);
    }
    return { timeUs, isRelative };
  }

  #resolveUnit(record: SenmlRecord, at: string): PrimaryUnit | undefined {
    const name = record.u ?? this.#baseUnit;
    if (name === undefined) return undefined;
    const known = this.#units.get(name) ?? primaryUnitOf(name);
    if (known === undefined)
      return this.#fail(`${at}/${record.u === undefined ? 'bu' : 'u'}`, explainUnknownUnit(name));
    this.#units.set(name, known);
    return known;
  }

  #checkValueFields(record: SenmlRecord, at: string): void {
    if (record.vd !== undefined) this.#fail(`${at}/vd`, 'data values are not accepted');
    const given = [record.v, record.vs, record.vb].filter((value) => value !== undefined).length;
    if (given > 1) this.#fail(at, 'a record has one of v, vs and vb');
    if (given === 0 && record.s === undefined && record.vd === undefined) this.#fail(at, 'a record has v, vs, vb or s');
  }

  #resolveValue(record: SenmlRecord, unit: PrimaryUnit | undefined, at: string): Reading['value'] {
    if (record.v === undefined) return record.vs ?? record.vb;
    const value = record.v + this.#baseValue;
    const primary = unit === undefined ? value : unit.toPrimary(value);
    return Number.isFinite(primary) ? primary : this.#fail(`${at}/v`, 'not a finite number');
  }

  #resolveSum(record: SenmlRecord, unit: PrimaryUnit | undefined, at: string): number | undefined {
    if (record.s === undefined && this.#baseSum === undefined) return undefined;
    const sum = (record.s ?? 0) + (this.#baseSum ?? 0);
    const primary = unit === undefined ? sum : unit.scaleToPrimary(sum);
    return Number.isFinite(primary) ? primary : this.#fail(`${at}/s`, 'not a finite number');
  }
}
