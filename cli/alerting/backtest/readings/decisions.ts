import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';

const MAX_NOTES_OF_A_KIND = 60;

/** Collects what the reader decided about a file, for the command to print. */
export class Decisions {
  readonly #notes = new Set<string>();
  readonly #warnings = new Set<string>();
  readonly #counts = new Map<string, number>();

  get notes(): readonly string[] {
    const omitted = [...this.#counts].filter(([, count]) => count > MAX_NOTES_OF_A_KIND);
    return [...this.#notes, ...omitted.map(([kind, count]) => `and ${count - MAX_NOTES_OF_A_KIND} more ${kind}`)];
  }

  /** Decisions that may make the result wrong. */
  get warnings(): readonly string[] {
    return [...this.#warnings];
  }

  note(text: string): void {
    this.#notes.add(text);
  }

  /** Adds one of possibly thousands of similar notes. `kind` is their plural, for the count of those left out. */
  noteOneOf(kind: string, text: string): void {
    if (this.#notes.has(text)) return;
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    if (count <= MAX_NOTES_OF_A_KIND) this.note(text);
  }

  warn(text: string): void {
    if (this.#warnings.size < MAX_NOTES_OF_A_KIND) this.#warnings.add(text);
  }
}

/** Names the places of a file in errors. */
export interface FilePlaces {
  readonly file: string;
  /** What is counted: lines, or the readings of a JSON array. */
  readonly noun: 'line' | 'reading';
  /** A valid reading, for the formats that are written by hand. */
  readonly example?: string | undefined;
}

export function invalidReading({ file, noun, example }: FilePlaces, at: number, problem?: string): CommandFailure {
  const hint = example === undefined ? '' : `. It should look like ${example}`;
  return new CommandFailure(`${file}, ${noun} ${at}: invalid reading${hint}${problem ? `\n  ${problem}` : ''}`);
}

const MAX_QUOTED_LENGTH = 200;

export function invalidField(places: FilePlaces, at: number, field: string, value: unknown, reason: string) {
  if (value === undefined) return invalidReading(places, at, `"${field}" is missing`);
  return invalidReading(places, at, `"${field}" ${JSON.stringify(value).slice(0, MAX_QUOTED_LENGTH)} ${reason}`);
}

/** Quotes an option's argument so that it can be pasted into a shell. */
export function quoteArgument(text: string): string {
  return /["$`\\!]/.test(text) ? `'${text.replaceAll("'", `'\\''`)}'` : `"${text}"`;
}
