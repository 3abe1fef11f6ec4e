import { parseCell, type NumberReader } from './cell-values.ts';
import { invalidField, type FilePlaces } from './decisions.ts';
import type { ReadingContext } from './reading-context.ts';
import { createMissingTest, isConventionalMarker, keepsMarkers, MarkerSurvey } from './missing-values.ts';
import type { ReadingList } from './reading-list.ts';
import { RowOrder, type TimedRow } from './row-order.ts';
import type { SeriesUnits } from './series-units.ts';

export interface SeriesUse {
  readonly name: string;
  readonly device: string;
  readonly metric: string;
  readonly ruleUnit: string | undefined;
  readonly units: SeriesUnits;
}

/** The destination series and unit conversion for values that share a unit spelling. */
interface Target {
  readonly id: number;
  readonly convert: (value: number) => number;
  readonly markers: MarkerSurvey;
}

/** What loggers write for a value beyond their range. */
const OUT_OF_RANGE = /^[-+]?(?:hi|high|lo|low|ol|inf|(?:over|under)[ _-]?(?:range|flow)?)$/i;
const MAX_LISTED_WORDS = 5;
const MAX_WORD_LENGTH = 30;
const unchanged = (value: number): number => value;

/** Adds the cells of one of a logger's series to the readings. */
export class LoggerSeries {
  readonly use: SeriesUse;
  readonly #list: ReadingList;
  readonly #context: ReadingContext;
  readonly #places: FilePlaces;
  readonly #targets = new Map<string, Target>();
  readonly #unitlessId: number;
  readonly #isListedAsMissing: ReturnType<typeof createMissingTest>;
  readonly #stateWords = new Map<string, number>();
  readonly #missingWords = new Set<string>();
  readonly #subject: string;
  readonly #order: RowOrder;
  #missingCount = 0;

  constructor(use: SeriesUse, list: ReadingList, context: ReadingContext) {
    const { device, metric, ruleUnit, units } = use;
    this.use = use;
    this.#subject = `"${use.name}" of ${device}`;
    this.#order = new RowOrder(this.#subject);
    this.#list = list;
    this.#context = context;
    this.#places = { file: context.source.file, noun: 'line' };
    this.#isListedAsMissing = createMissingTest(context.options.missing);
    this.#unitlessId = list.idOf({ device, metric });
    for (const [spelling, unit] of units) {
      const id = list.idOf({ device, metric, unit: unit?.unit });
      const markers = new MarkerSurvey(unit?.unit ?? ruleUnit);
      this.#targets.set(spelling, { id, convert: unit?.convert ?? unchanged, markers });
    }
  }

  /** @param unit from the row's unit column */
  add(row: TimedRow, cell: string, unit: string, readNumber: NumberReader): void {
    this.#addCell(row, cell, unit, readNumber);
    this.#order.add(row, () => this.#list.isLastRepeated());
  }

  #addCell({ line, timeUs }: TimedRow, cell: string, unit: string, readNumber: NumberReader): void {
    const value = parseCell(cell);
    if (value.kind === 'word' || this.#isListedAsMissing(cell)) return this.#addMissing(timeUs, cell);
    if (value.kind === 'state') return this.#addState(timeUs, cell, value.value);
    const number = value.kind === 'number' ? readNumber(value.text) : undefined;
    const target = value.kind === 'number' ? this.#targets.get(value.unit || unit) : undefined;
    if (number?.ok === false) throw invalidField(this.#places, line, 'value', cell, number.error);
    if (target === undefined && isConventionalMarker(Number(cell))) return this.#addMissing(timeUs, cell);
    if (number === undefined || target === undefined) {
      throw invalidField(
        this.#places,
        line,
        'value',
        cell,
        'is not a number in a known unit: replace it with one. If it is no excursion, --missing leaves it out',
      );
    }
    if (this.#isListedAsMissing(cell, number.value)) return this.#addMissing(timeUs, cell);
    const stored = target.convert(number.value);
    target.markers.add(number.value, stored, line);
    this.#list.add(target.id, timeUs, stored);
  }

  /** Notes how words and markers were read. Returns the stored values that are markers, by series id. */
  finish(): readonly (readonly [number, ReadonlySet<number>])[] {
    const { decisions, options } = this.#context;
    const discarded = new Map<number, Set<number>>();
    for (const { id, markers } of keepsMarkers(options.missing) ? [] : this.#targets.values()) {
      const { missing, suspected } = markers.judge();
      for (const { at, written, isImpossible } of suspected) {
        const problem = isImpossible ? 'is physically impossible in its unit' : 'may stand for a missing value';
        const fix = `add --missing=${written} to leave it out, or --missing none to keep it`;
        throw invalidField(this.#places, at, 'value', written, `${problem}: ${fix}`);
      }
      for (const { written, stored, count } of missing) {
        discarded.set(id, (discarded.get(id) ?? new Set()).add(stored));
        this.#countMissing(String(written), count);
      }
    }
    const subject = this.#subject;
    this.#order.report(decisions);
    const states = [...this.#stateWords].map(([word, value]) => `${word} is read as ${value}`);
    if (states.length > 0) decisions.noteOneOf('series with words', `${subject}: ${states.join(', ')}`);
    if (this.#missingCount > 0) {
      const count = this.#missingCount === 1 ? '1 value is' : `${this.#missingCount} values are`;
      const words = [...this.#missingWords].join(', ');
      decisions.noteOneOf('series with missing values', `${subject}: ${count} read as missing (${words})`);
    }
    return [...discarded];
  }

  #addState(timeUs: number, word: string, value: number): void {
    const { ruleUnit } = this.use;
    // A thermometer that is "off" has no value, and is not at 0 °C.
    if (ruleUnit !== undefined) return this.#addMissing(timeUs, word);
    this.#stateWords.set(word.toLowerCase(), value);
    this.#list.add(this.#unitlessId, timeUs, value);
  }

  #addMissing(timeUs: number, text: string): void {
    if (OUT_OF_RANGE.test(text)) {
      this.#context.decisions.warn(`${this.#subject} has "${text}", which is left out but may be an excursion`);
    }
    this.#countMissing(text, 1);
    this.#list.add(this.#unitlessId, timeUs, NaN);
  }

  #countMissing(text: string, count: number): void {
    this.#missingCount += count;
    if (this.#missingWords.size < MAX_LISTED_WORDS) this.#missingWords.add(text.slice(0, MAX_WORD_LENGTH));
  }
}
