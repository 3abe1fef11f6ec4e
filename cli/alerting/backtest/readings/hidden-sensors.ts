/** Notices a column that tells sensors apart under a heading that does not say so. Their rows would be one series. */
import type { ValueColumn } from './column-roles.ts';
import { unitOfHeading, wordsOf } from './headings.ts';

const MAX_SENSORS = 500;
const MIN_ROWS = 4;
const MIN_CYCLES = 3;
const NUMBER_START = /^[-+]?[.,]?\d/;
const HEX_ADDRESS = /^[\da-f]{2}[\da-f:-]{10,}$/i;
/** Whole numbers that change often, but name no sensor. */
const MEASURED_WORD = /^(?:second|minute|hour|(?:week)?day|month|temperature|humidity|batt\w*|signal|quality|count)s?$/;
/** A column that alternates among at most this many integers may be a sensor id, even without a fixed cycle. */
const FEW_NUMBERS = 9;
const WHOLE_NUMBER = /^\d+$/;

type Step = 'forward' | 'back' | 'none';

interface Watched {
  readonly column: ValueColumn;
  /** The column's distinct values, each mapped to the value that most recently followed it. Used to detect a cycle. */
  readonly names: Map<string, string | undefined>;
  /** Number of value changes between consecutive rows, by the direction of the time step. */
  readonly changes: Record<Step, number>;
  /** Number of times that a value's successor differed from its previous successor. */
  irregularTurns: number;
  isText: boolean;
}

/** Checks the unused columns of one table for an undeclared sensor id. */
export class HiddenSensorSearch {
  #watched: readonly Watched[];
  readonly #steps: Record<Step, number> = { forward: 0, back: 0, none: 0 };
  readonly #previous = new Map<unknown, { readonly timeUs: number; readonly cells: readonly string[] }>();

  constructor(columns: readonly ValueColumn[]) {
    this.#watched = columns
      .filter(({ heading }) => !isMeasurement(heading))
      .map((column) => ({
        column,
        names: new Map(),
        irregularTurns: 0,
        changes: { forward: 0, back: 0, none: 0 },
        isText: true,
      }));
  }

  /** @param sensor identifies the sensor as far as the table is known to name it */
  add(sensor: unknown, timeUs: number, cells: readonly string[]): void {
    if (this.#watched.length === 0) return;
    const previous = this.#previous.get(sensor);
    this.#previous.set(sensor, { timeUs, cells });
    const step = previous && stepBetween(previous.timeUs, timeUs);
    if (step !== undefined) this.#steps[step] += 1;
    this.#watched = this.#watched.filter((watched) => {
      const cell = cells[watched.column.at] ?? '';
      const above = previous?.cells[watched.column.at];
      if (step !== undefined && above !== undefined) noteTurn(watched, step, above, cell);
      if (!watched.names.has(cell)) watched.names.set(cell, undefined);
      watched.isText &&= !NUMBER_START.test(cell) || HEX_ADDRESS.test(cell);
      return cell !== '' && (watched.isText || WHOLE_NUMBER.test(cell)) && watched.names.size <= MAX_SENSORS;
    });
  }

  /** The first column that behaves like a sensor's name, with the names. */
  find(): { readonly heading: string; readonly names: readonly string[] } | undefined {
    const found = this.#watched.find((watched) => this.#namesSensors(watched));
    return found && { heading: found.column.heading, names: [...found.names.keys()] };
  }

  /** Either the time repeats or starts again just where the column changes, or its few names keep taking turns. */
  #namesSensors({ names, changes, irregularTurns, isText }: Watched): boolean {
    const { forward, back, none } = this.#steps;
    const rows = forward + back + none + 1;
    if (rows < MIN_ROWS || names.size < 2 || names.size > rows / 2) return false;
    const against = forward >= back ? 'back' : 'forward';
    const breaks = this.#steps[against] + none;
    const allChanges = changes.forward + changes.back + changes.none;
    const explainsBreaks = breaks > 0 && changes[against] + changes.none === breaks && allChanges <= 2 * breaks;
    const takesTurns = allChanges >= rows * 0.4 && allChanges > names.size;
    // Measured numbers also change often, but not in a fixed cycle.
    const isCycle = rows >= MIN_CYCLES * names.size && irregularTurns <= rows / 10;
    const areFew = rows >= MIN_CYCLES * names.size && names.size <= FEW_NUMBERS;
    const isSwitch = names.size === 2 && names.has('0') && names.has('1');
    return explainsBreaks || (takesTurns && !isSwitch && (isText || isCycle || areFew));
  }
}

function isMeasurement(heading: string): boolean {
  return (
    unitOfHeading(heading, undefined).kind === 'stated' || wordsOf(heading).some((word) => MEASURED_WORD.test(word))
  );
}

function noteTurn(watched: Watched, step: Step, above: string, cell: string): void {
  if (cell !== above) watched.changes[step] += 1;
  if ((watched.names.get(above) ?? cell) !== cell) watched.irregularTurns += 1;
  watched.names.set(above, cell);
}

function stepBetween(previousUs: number, timeUs: number): Step {
  if (timeUs === previousUs) return 'none';
  return timeUs > previousUs ? 'forward' : 'back';
}
