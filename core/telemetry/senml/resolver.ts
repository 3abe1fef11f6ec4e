import type { DeviceId } from '../../identity/ids.ts';
import { successResult, failureResult, type Result } from '../../result.ts';
import type { PackColumns } from '../chunk/pack-columns.ts';
import { isValidCoordinate, LatLonPairer, coordinateKindOf } from '../position-record.ts';
import { MAX_READINGS_PER_PACK, type ReadingWarning } from '../reading.ts';
import { primaryUnitOf, type PrimaryUnit } from '../units.ts';
import { PackColumnsBuilder, type PackMetricEntry } from './column-builder.ts';
import {
  compactSampleOffsetUs,
  decodeCompactSample,
  TOO_MANY_READINGS_MESSAGE,
  validateCompactRecord,
} from './compact.ts';
import { metricOfName, nameMetric } from './errors/name-metric.ts';
import { explainNumericString } from './errors/text-value.ts';
import { explainTimeUnitError } from './errors/time-unit.ts';
import { explainWrongTemperatureUnit, explainUnknownUnit } from './errors/unit-errors.ts';
import { hasOnlyBaseFields, type SenmlRecordSink, type SenmlRecord } from './record.ts';

/** A validation error with its location in the pack as a JSON Pointer (RFC 6901). */
export interface PackValidationError {
  readonly pointer: string;
  readonly detail: string;
}

export interface SenmlResolveContext {
  readonly deviceId: DeviceId;
  /** The envelope's `created` in Unix microseconds: the reference for relative times. */
  readonly createdUs: number;
  readonly maxAgeUs: number;
  readonly maxAheadUs: number;
}

export interface ResolvedSenmlPack {
  /** Every reading in pack order, without chunks. */
  readonly columns: PackColumns;
  /** Indexes of the readings whose time was omitted or relative. */
  readonly relative: readonly number[];
  /** Likely mistakes, keyed by reading index. */
  readonly warnings: ReadonlyMap<number, ReadingWarning>;
  /** Metric name to the secondary unit that it was sent in. */
  readonly secondaryUnits: ReadonlyMap<string, string>;
  /** Every record has `"restated": true`. */
  readonly isRestated?: true | undefined;
}

export const MAX_REPORTED_PACK_ERRORS = 16;
const MAX_QUOTED_NAME_LENGTH = 128;
/** A resolved time below 2^28 seconds is relative to now (RFC 8428 section 4.5.3). */
const RELATIVE_BELOW_US = 2 ** 28 * 1e6;
/** RFC 8428 is version 10. RFC 9100 adds feature bits, of which bit 4 announces secondary units. */
const PLAIN_VERSION = 10;
const VERSION_WITH_SECONDARY_UNITS = PLAIN_VERSION + 2 ** 4;
const SENML_NAME = /^[A-Za-z0-9][A-Za-z0-9\-:./_]*$/;

export function toJsonPointer(path: readonly PropertyKey[]): string {
  return path.map((part) => `/${String(part).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}

function explainInvalidName(name: string, prefix: string): string {
  if (name.length > MAX_QUOTED_NAME_LENGTH) return 'the name is too long: a metric has at most 64 characters';
  return SENML_NAME.test(name) && name.includes(':')
    ? `${name} is not a metric of this device: write ${prefix}<metric>, or the metric alone`
    : `"${name}" is not a valid metric name: use up to 64 letters, digits and _ . -, starting with a letter or digit`;
}

/**
 * Resolves SenML records (RFC 8428) into readings with absolute times, checked names and primary units. It is the only
 * implementation of SenML's rules, whatever the encoding. One bad record rejects the whole pack.
 */
export class SenmlResolver implements SenmlRecordSink {
  readonly #context: SenmlResolveContext;
  readonly #columns = new PackColumnsBuilder();
  readonly #errors: PackValidationError[] = [];
  readonly #relative: number[] = [];
  readonly #warnings = new Map<number, ReadingWarning>();
  readonly #secondaryUnits = new Map<string, string>();
  readonly #positions = new LatLonPairer();
  /** Times of the coordinates that were sent with an absolute time. */
  readonly #absolutePositionTimes = new Set<number>();
  /** Cache by a record's `n`, valid for the current base name. */
  readonly #metrics = new Map<string | undefined, PackMetricEntry>();
  /** Metrics eligible for the `addSample` fast path, keyed by `n`. Cleared when a base name, unit or sum changes. */
  readonly #sampled = new Map<string | undefined, { metric: PackMetricEntry; unit: PrimaryUnit | undefined }>();
  #lastUnit: { readonly name: string; readonly primary: PrimaryUnit } | undefined;
  #recordIndex = -1;
  // Base fields apply from their record onward (RFC 8428 section 4.1).
  #baseName = '';
  #baseTimeS = 0;
  #baseUnit: string | undefined;
  #baseValue = 0;
  #baseSum: number | undefined;
  #version: number | undefined;

  constructor(context: SenmlResolveContext) {
    this.#context = context;
  }

  add(record: SenmlRecord): void {
    this.#recordIndex += 1;
    const errorsBefore = this.#errors.length;
    if (errorsBefore >= MAX_REPORTED_PACK_ERRORS) return;
    this.#addRecord(record, errorsBefore);
    if (this.#errors.length === errorsBefore) return;
    const metric = metricOfName(this.#baseName + (record.n ?? ''), this.#context.deviceId);
    for (const { pointer, detail } of this.#errors.splice(errorsBefore)) {
      const isAboutPack = detail === TOO_MANY_READINGS_MESSAGE;
      this.#errors.push({ pointer, detail: isAboutPack ? detail : nameMetric(metric, detail) });
    }
  }

  #addRecord(record: SenmlRecord, errorsBefore: number): void {
    if (record.unknownLabels !== undefined) this.#checkUnknownLabels(record.unknownLabels);
    this.#applyBase(record);
    if ((record.bn ?? record.bu ?? record.bs ?? record.u) !== undefined) this.#sampled.clear();
    if (record.v === undefined && hasOnlyBaseFields(record)) return;
    const isCompact = (record.vi_ ?? record.e_ ?? record.dt_) !== undefined;
    const compactError = isCompact ? validateCompactRecord(record, this.#columns.count) : undefined;
    if (compactError !== undefined) return this.#fail(compactError.field, compactError.detail);
    const metric = this.#metrics.get(record.n) ?? this.#resolveName(record.n);
    // Integer microseconds are added, because float seconds are inexact: 1734567890.1 + 0.1.
    const givenUs = Math.round(this.#baseTimeS * 1e6) + Math.round((record.t ?? 0) * 1e6);
    const isRelative = givenUs < RELATIVE_BELOW_US;
    const timeUs = isRelative ? this.#context.createdUs + givenUs : givenUs;
    this.#checkTime(record, timeUs);
    const unit = this.#resolveUnit(record);
    this.#checkValueFields(record);
    if (metric === undefined || this.#errors.length > errorsBefore) return;
    if (record.vi_ === undefined)
      return this.#addReading(
        record,
        metric,
        unit,
        timeUs,
        record.v === undefined ? undefined : record.v + this.#baseValue,
        isRelative,
      );
    const { vi_: samples, e_: exponent = 0, dt_: intervalS = 0 } = record;
    this.#checkTime(record, timeUs + compactSampleOffsetUs(samples.length - 1, intervalS), 'dt_');
    for (let index = 0; index < samples.length && this.#errors.length === errorsBefore; index += 1) {
      const value = decodeCompactSample(Number(samples[index]), exponent, this.#baseValue);
      this.#addReading(record, metric, unit, timeUs + compactSampleOffsetUs(index, intervalS), value, isRelative);
    }
  }

  /** Takes only a sample that `add` would append without further effect, as it did the metric's previous one. */
  addSample(n: string, v: number, t: number): boolean {
    const known = this.#sampled.get(n);
    if (known === undefined) return false;
    const { createdUs, maxAgeUs, maxAheadUs } = this.#context;
    const givenUs = Math.round(this.#baseTimeS * 1e6) + Math.round(t * 1e6);
    const isRelative = givenUs < RELATIVE_BELOW_US;
    const timeUs = isRelative ? createdUs + givenUs : givenUs;
    const value = known.unit === undefined ? v + this.#baseValue : known.unit.toPrimary(v + this.#baseValue);
    const isInTime = Number.isSafeInteger(timeUs) && timeUs - createdUs <= maxAheadUs && createdUs - timeUs <= maxAgeUs;
    const { count } = this.#columns;
    if (!isInTime || timeUs <= known.metric.newestUs || !Number.isFinite(value) || count === MAX_READINGS_PER_PACK)
      return false;
    this.#recordIndex += 1;
    if (isRelative) this.#relative.push(count);
    this.#columns.add(known.metric, timeUs, value + 0, undefined);
    return true;
  }

  finish(): Result<ResolvedSenmlPack, readonly PackValidationError[]> {
    const errors = this.#errors;
    if (errors.length === 0) {
      for (const { at, missing } of this.#positions.unpaired()) {
        errors.push({ pointer: at, detail: `the ${missing} of this time is missing` });
      }
    }
    if (errors.length === 0 && this.#columns.count === 0)
      errors.push({ pointer: '', detail: 'the pack has no reading' });
    if (errors.length > 0) return failureResult(errors.slice(0, MAX_REPORTED_PACK_ERRORS));
    const columns = this.#columns.build();
    const relative = this.#withoutAbsolutePositions(columns);
    return successResult({ columns, relative, warnings: this.#warnings, secondaryUnits: this.#secondaryUnits });
  }

  /** A position's coordinates are joined by their time, so none may be shifted if one has an absolute time. */
  #withoutAbsolutePositions({ metrics, units, metric, time_us: timesUs }: PackColumns): readonly number[] {
    if (this.#absolutePositionTimes.size === 0) return this.#relative;
    const parts = metrics.map((name, index) => coordinateKindOf(name, units[index]));
    return this.#relative.filter(
      (index) => parts[metric[index] ?? 0] === undefined || !this.#absolutePositionTimes.has(timesUs[index] ?? 0),
    );
  }

  #pointer(field: string): string {
    return field === '' ? `/${this.#recordIndex}` : `/${this.#recordIndex}/${field}`;
  }

  /** @param field of the current record; empty for the record as a whole */
  #fail(field: string, detail: string): undefined {
    this.#errors.push({ pointer: this.#pointer(field), detail });
    return undefined;
  }

  /** A label that ends in `_` must be understood, or the pack rejected (RFC 8428 section 4.4). */
  #checkUnknownLabels(labels: readonly string[]): void {
    for (const label of labels) {
      if (label.endsWith('_')) this.#fail(toJsonPointer([label]).slice(1), 'this label ends in _ and is not supported');
    }
  }

  #applyBase({ bn, bt, bu, bv, bs, bver }: SenmlRecord): void {
    if (bn !== undefined) {
      this.#baseName = bn;
      this.#metrics.clear();
    }
    if (bt !== undefined) this.#baseTimeS = bt;
    if (bu !== undefined) this.#baseUnit = bu;
    if (bv !== undefined) this.#baseValue = bv;
    if (bs !== undefined) this.#baseSum = bs;
    if (bver === undefined) return;
    if ((bver <= 0 || bver > PLAIN_VERSION) && bver !== VERSION_WITH_SECONDARY_UNITS) {
      this.#fail('bver', `SenML version ${bver} is not known: write ${PLAIN_VERSION}, or omit bver`);
    } else if (this.#version !== undefined && this.#version !== bver) {
      this.#fail('bver', 'all records of a pack have one version');
    }
    this.#version = bver;
  }

  #resolveName(given: string | undefined): PackMetricEntry | undefined {
    const name = this.#baseName + (given ?? '');
    if (name === '') return this.#fail('n', 'the record has no name');
    const { deviceId } = this.#context;
    const metric = metricOfName(name, deviceId);
    if (metric === undefined) return this.#fail('n', explainInvalidName(name, `${deviceId}:`));
    const entry = this.#columns.entryOf(metric);
    this.#metrics.set(given, entry);
    return entry;
  }

  #checkTime({ t }: SenmlRecord, timeUs: number, field = t === undefined ? '' : 't'): void {
    const { createdUs, maxAgeUs, maxAheadUs } = this.#context;
    if (!Number.isSafeInteger(timeUs)) {
      this.#fail(field, explainTimeUnitError(this.#baseTimeS + (t ?? 0)) ?? 'not a time');
    } else if (timeUs - createdUs > maxAheadUs) {
      const subject = field === 'dt_' ? 'the last sample' : 'the time';
      this.#fail(field, `${subject} is more than ${maxAheadUs / 1e6} s after the envelope's created`);
    } else if (createdUs - timeUs > maxAgeUs) {
      this.#fail(field, `the reading is older than ${formatAge(maxAgeUs / 1e6)}, counted from the envelope's created`);
    }
  }

  #resolveUnit({ u }: SenmlRecord): PrimaryUnit | undefined {
    const name = u ?? this.#baseUnit;
    if (name === undefined) return undefined;
    if (name === this.#lastUnit?.name) return this.#lastUnit.primary;
    const primary = primaryUnitOf(name);
    if (primary === undefined) return this.#fail(u === undefined ? 'bu' : 'u', explainUnknownUnit(name));
    this.#lastUnit = { name, primary };
    return primary;
  }

  #checkValueFields({ v, vs, vb, vd, vi_, s }: SenmlRecord): void {
    if (vd !== undefined) this.#fail('vd', 'data values are not accepted');
    const given = Number(v !== undefined) + Number(vs !== undefined) + Number(vb !== undefined);
    if (vi_ !== undefined) {
      if (given > 0 || s !== undefined) this.#fail('', 'a record with vi_ cannot also have v, vs, vb or s');
    } else if (given > 1) this.#fail('', 'a record has one of v, vs and vb');
    else if (given === 0 && s === undefined && vd === undefined) this.#fail('', 'a record needs v, vs, vb, s or vi_');
  }

  /** Hot path, once per sample: positional parameters avoid an object for each. */
  #addReading(
    record: SenmlRecord,
    metric: PackMetricEntry,
    unit: PrimaryUnit | undefined,
    timeUs: number,
    number: number | undefined,
    isRelative: boolean,
  ): void {
    const columns = this.#columns;
    const unitName = unit?.unit ?? null;
    if (columns.count === MAX_READINGS_PER_PACK) return this.#fail('', TOO_MANY_READINGS_MESSAGE);
    if (columns.has(metric, timeUs)) return this.#fail('', 'an earlier record has the same metric and time');
    if (metric.unit !== undefined && metric.unit !== unitName) {
      return this.#fail('u', `an earlier record gives it in ${metric.unit ?? 'no unit'}`);
    }
    metric.unit = unitName;
    const value = number === undefined ? (record.vs ?? record.vb ?? null) : this.#resolveNumber(number, unit);
    const sum = this.#resolveSum(record, unit);
    const sentUnit = record.u ?? this.#baseUnit;
    if (sentUnit !== undefined && sentUnit !== unitName) this.#secondaryUnits.set(metric.name, sentUnit);
    const part = coordinateKindOf(metric.name, unitName);
    if (part === undefined) this.#checkForMistake(record, metric.name, sentUnit);
    else if (!isRelative) this.#absolutePositionTimes.add(timeUs);
    if (part === 'lat' || part === 'lon') this.#checkCoordinate(part, timeUs, value);
    if (isRelative) this.#relative.push(columns.count);
    columns.add(metric, timeUs, value, sum);
    const isPlain = (record.u ?? sum ?? part) === undefined && this.#warnings.size + this.#errors.length === 0;
    if (isPlain && record.v !== undefined && !this.#sampled.has(record.n))
      this.#sampled.set(record.n, { metric, unit });
  }

  #resolveNumber(number: number, unit: PrimaryUnit | undefined): number {
    const value = unit === undefined ? number : unit.toPrimary(number);
    if (!Number.isFinite(value)) this.#fail('v', 'not a finite number');
    // Turns -0 into 0, as the JSON of a single reading does, so that rows and chunks hold the same value.
    return value + 0;
  }

  #resolveSum({ s }: SenmlRecord, unit: PrimaryUnit | undefined): number | undefined {
    if (s === undefined && this.#baseSum === undefined) return undefined;
    const sum = (s ?? 0) + (this.#baseSum ?? 0);
    const primary = unit === undefined ? sum : unit.scaleToPrimary(sum);
    return Number.isFinite(primary) ? primary : this.#fail('s', 'not a finite number');
  }

  /** A base unit applies to strings too, but a record's own unit implies that a number was meant. */
  #checkForMistake({ vs, v, u }: SenmlRecord, metric: string, sentUnit: string | undefined): void {
    if (vs !== undefined) {
      const detail = explainNumericString(metric, vs, u);
      if (detail === undefined) return;
      if (u !== undefined) this.#fail('vs', detail);
      else this.#warnings.set(this.#columns.count, { about: 'text', pointer: this.#pointer('vs'), detail });
      return;
    }
    const detail = sentUnit === undefined ? undefined : explainWrongTemperatureUnit(metric, sentUnit, v);
    if (detail === undefined) return;
    const pointer = this.#pointer(u === undefined ? 'bu' : 'u');
    this.#warnings.set(this.#columns.count, { about: 'unit', pointer, detail });
  }

  #checkCoordinate(part: 'lat' | 'lon', timeUs: number, value: unknown): void {
    const limit = part === 'lat' ? 90 : 180;
    if (!isValidCoordinate(part, value)) this.#fail('v', `${part} is a number of degrees from -${limit} to ${limit}`);
    else if (!this.#positions.add(part, timeUs, this.#pointer(''))) {
      this.#fail('', `an earlier record has ${part} at this time`);
    }
  }
}

function formatAge(seconds: number): string {
  const days = seconds / 86_400;
  return Number.isInteger(days) && days > 1 ? `${days} days` : `${seconds} s`;
}
