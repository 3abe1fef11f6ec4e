/** Reads records with Telltale's own fields: `device`, `metric`, `time`, and a `value` or a position. */
import { POSITION_METRIC } from '../../../../core/detection/state/reading-evaluation.ts';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { parseMetricName } from '../../../../core/telemetry/reading.ts';
import { isKnownUnit, storedUnitOf } from '../../../../core/telemetry/unit-conversion.ts';
import { createNumberReader, NumberSurvey, parseCell, type NumberReader } from './cell-values.ts';
import { invalidField, invalidReading, type FilePlaces } from './decisions.ts';
import { createMissingTest, keepsMarkers, MarkerSurvey } from './missing-values.ts';
import { assignedTo, matchesName } from './options.ts';
import type { ReadingContext } from './reading-context.ts';
import { ReadingList } from './reading-list.ts';
import { checkUnitTargets } from './series-units.ts';
import { TimeReader, TimeSurvey } from './time-reader.ts';
import { isTemperature, parseUnit, type FileUnit } from './unit-names.ts';

export interface OwnRecord {
  /** Its line, or its position in a JSON array. */
  readonly at: number;
  readonly fields: Readonly<Record<string, unknown>>;
}

export const READING_FIELDS: readonly string[] = ['device', 'metric', 'time', 'value', 'unit', 'lat', 'lon'];

const NUMERIC_FIELDS = ['value', 'lat', 'lon'];
const NO_VALUE = /^(?:|null|undefined|nan|na|n\/a|none)$/i;
const BOOLEAN = /^(?:true|false)$/i;
const UNKNOWN_UNIT = 'is not a SenML unit such as Cel, %RH, hPa or km/h, nor another unit of rules such as degF';

const textOf = (value: unknown): string => (typeof value === 'string' ? value.trim() : '');
const isGiven = (value: unknown): boolean =>
  typeof value === 'string' ? !NO_VALUE.test(value.trim()) : value !== undefined && value !== null;

/** @param records called twice: once to survey the times and numbers, and once to read them */
export function readOwnFormat(
  context: ReadingContext,
  places: FilePlaces,
  records: (isLastPass: boolean) => Iterable<OwnRecord>,
): ReadingList {
  const { options, decisions } = context;
  checkUnitTargets([...context.wanted.keys()], options);
  const times = new TimeSurvey();
  const numbers = new NumberSurvey();
  let count = 0;
  for (const { fields } of records(false)) {
    count += 1;
    times.add(String(fields['time']));
    for (const name of NUMERIC_FIELDS) numbers.add(textOf(fields[name]));
  }
  const reader = new RecordReader(context, places, {
    list: new ReadingList(count),
    times: new TimeReader(times, { options, decisions, allowsEarlyUnixTimes: true }),
    readNumber: createNumberReader([numbers], options.decimal, decisions),
  });
  for (const record of records(true)) reader.add(record);
  return reader.finish();
}

interface Readers {
  readonly list: ReadingList;
  readonly times: TimeReader;
  readonly readNumber: NumberReader;
}

class RecordReader {
  readonly #context: ReadingContext;
  readonly #places: FilePlaces;
  readonly #readers: Readers;
  readonly #isListedAsMissing: ReturnType<typeof createMissingTest>;
  readonly #units = new Map<string, FileUnit | undefined>();
  readonly #markers = new Map<number, MarkerSurvey>();

  constructor(context: ReadingContext, places: FilePlaces, readers: Readers) {
    this.#context = context;
    this.#places = places;
    this.#readers = readers;
    this.#isListedAsMissing = createMissingTest(context.options.missing);
  }

  add(record: OwnRecord): void {
    const { fields } = record;
    const { list, times } = this.#readers;
    const { sensor, device: chosenDevice } = this.#context.options;
    this.#refuseUnknownFields(record);
    const named =
      parseDeviceId(this.#text(record, 'device')) ?? this.#reject(record, 'device', 'is not a valid device id');
    if (sensor !== undefined && !matchesName(sensor, named)) return;
    const device = sensor === undefined ? named : (chosenDevice ?? named);
    const isPosition = isGiven(fields['lat']) || isGiven(fields['lon']);
    const metric = isPosition ? POSITION_METRIC : this.#metric(record);
    const time = times.read(String(fields['time']), list.idOf({ device, metric }));
    if (!time.ok) this.#reject(record, 'time', time.error);
    else if (isPosition) this.#addPosition(record, device, time.value);
    else this.#addValue(record, device, metric, time.value);
  }

  /** These files replay what a device sent, so a marker such as -9999 is kept, as the live rule would get it. */
  finish(): ReadingList {
    const { list } = this.#readers;
    for (const [id, survey] of keepsMarkers(this.#context.options.missing) ? [] : this.#markers) {
      const { missing, suspected } = survey.judge();
      const [marker] = [...missing, ...suspected];
      if (marker === undefined) continue;
      this.#context.decisions.warn(
        `${list.series[id]?.metric} is ${marker.written} in ${this.#places.noun} ${marker.at}, which is tested as a value: ` +
          `if it stands for a missing one, add --missing=${marker.written}`,
      );
    }
    return list;
  }

  #addPosition(record: OwnRecord, device: string, timeUs: number): void {
    const { list } = this.#readers;
    if (isGiven(record.fields['value'])) {
      this.#reject(record, 'value', 'cannot be combined with lat and lon: use separate readings');
    }
    const position = { lat: this.#degrees(record, 'lat', 90), lon: this.#degrees(record, 'lon', 180) };
    list.addPosition(list.idOf({ device, metric: POSITION_METRIC }), timeUs, position);
  }

  #addValue(record: OwnRecord, device: string, metric: string, timeUs: number): void {
    const { list } = this.#readers;
    const { fields, at } = record;
    const text = textOf(fields['value']);
    const isMissing = 'value' in fields && (!isGiven(fields['value']) || this.#isListedAsMissing(text));
    const value = isMissing ? NaN : (this.#stateOf(text, metric) ?? this.#number(record, 'value'));
    if (isMissing || this.#isListedAsMissing(text, value)) return list.add(list.idOf({ device, metric }), timeUs, NaN);
    const unit = this.#unit(record, metric);
    const id = list.idOf({ device, metric, unit: unit?.unit });
    const stored = unit?.convert(value) ?? value;
    list.add(id, timeUs, stored);
    if (!this.#context.wanted.has(metric)) return;
    if (!this.#markers.has(id)) this.#markers.set(id, new MarkerSurvey(unit?.unit ?? this.#context.wanted.get(metric)));
    this.#markers.get(id)?.add(value, stored, at);
  }

  /** A formula's input without a unit may be a switch that is written as a word, as in a logger's table. */
  #stateOf(text: string, metric: string): number | undefined {
    const { formulaInputs, wanted } = this.#context;
    const cell = formulaInputs.has(metric) && wanted.get(metric) === undefined ? parseCell(text) : undefined;
    return cell?.kind === 'state' ? cell.value : undefined;
  }

  #unit(record: OwnRecord, metric: string): FileUnit | undefined {
    const isOwn = isGiven(record.fields['unit']);
    const spelling = isOwn ? this.#text(record, 'unit') : assignedTo(this.#context.options.unit, metric);
    if (spelling === undefined || !isGiven(spelling)) return undefined;
    const key = `${metric} ${spelling}`;
    if (!this.#units.has(key)) this.#units.set(key, this.#parseUnit(spelling, metric));
    return this.#units.get(key) ?? this.#reject(record, 'unit', UNKNOWN_UNIT);
  }

  /** In SenML, C and F are coulomb and farad. They are degrees only for a rule with a temperature unit. */
  #parseUnit(spelling: string, metric: string): FileUnit | undefined {
    const isDegrees = /^[CF]$/.test(spelling) && isTemperature(this.#context.wanted.get(metric));
    const stored = isKnownUnit(spelling) && !isDegrees ? storedUnitOf(spelling) : undefined;
    if (stored !== undefined) return { name: spelling, unit: stored.unit, convert: stored.toPrimary };
    const unit = parseUnit(spelling);
    if (unit !== undefined && unit.name !== spelling) {
      this.#context.decisions.note(`the unit ${spelling} is read as ${unit.name}`);
    }
    return unit;
  }

  #metric(record: OwnRecord): string {
    return (
      parseMetricName(this.#text(record, 'metric')) ?? this.#reject(record, 'metric', 'is not a valid metric name')
    );
  }

  #text(record: OwnRecord, name: string): string {
    return textOf(record.fields[name]) || this.#reject(record, name, 'is not a string');
  }

  #number(record: OwnRecord, name: string): number {
    const given = record.fields[name];
    if (typeof given === 'number') return given;
    if (typeof given === 'boolean') return Number(given);
    const text = textOf(given);
    const number = this.#readers.readNumber(text);
    if (number?.ok === true) return number.value;
    if (BOOLEAN.test(text)) return Number(text.toLowerCase() === 'true');
    return this.#reject(record, name, number?.error ?? 'is not a number; rules compare only numbers');
  }

  #degrees(record: OwnRecord, name: string, max: number): number {
    const degrees = this.#number(record, name);
    return Math.abs(degrees) <= max
      ? degrees
      : this.#reject(record, name, 'is out of range for a coordinate in degrees');
  }

  #refuseUnknownFields({ at, fields }: OwnRecord): void {
    const unknown = Object.keys(fields).find((name) => !READING_FIELDS.includes(name));
    if (unknown === undefined) return;
    const expected = READING_FIELDS.join(', ');
    throw invalidReading(this.#places, at, `"${unknown}" is not a field of a reading: expected ${expected}`);
  }

  #reject({ at, fields }: OwnRecord, name: string, reason: string): never {
    throw invalidField(this.#places, at, name, fields[name], reason);
  }
}
