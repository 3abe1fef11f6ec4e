/** A catalogue entry that may be an earthquake, but cannot be matched with an alert or counted as a miss. */
import type { Position } from '../geo/position.ts';

/** `rest`: the text ends inside this entry, so any number of entries may be missing after it. */
export type EntryDefect = 'id' | 'time' | 'position' | 'depth' | 'magnitude' | 'type' | 'rest';

/** The readable fields of an unusable entry. Stored by the live track record. */
export interface UnusableEntry {
  /** Empty if it has none. */
  readonly id: string;
  readonly defects: readonly EntryDefect[];
  /** Line number, if the entry came from a file. */
  readonly line?: number | undefined;
  readonly timeMs?: number | undefined;
  readonly position?: Position | undefined;
  readonly magnitude?: number | undefined;
}

const MAX_NAMED = 5;

export const DEFECT_WORDS = {
  en: {
    id: 'no id',
    time: 'no valid time',
    position: 'no valid position',
    depth: 'an invalid depth',
    magnitude: 'no valid magnitude',
    type: 'an uncertain type',
    rest: 'cut off, so later entries may be missing',
  },
  es: {
    id: 'sin identificador',
    time: 'sin hora válida',
    position: 'sin posición válida',
    depth: 'profundidad no válida',
    magnitude: 'sin magnitud válida',
    type: 'tipo incierto',
    rest: 'texto cortado, por lo que pueden faltar más entradas',
  },
} satisfies Record<string, Record<EntryDefect, string>>;

export const isCutOff = ({ defects }: UnusableEntry): boolean => defects.includes('rest');

function describeEntry({ id, line, timeMs, magnitude, defects }: UnusableEntry): string {
  const known = [
    id,
    magnitude !== undefined && `M${magnitude.toFixed(1)}`,
    timeMs !== undefined && `at ${new Date(timeMs).toISOString().slice(0, 19)}Z`,
    line !== undefined && `in line ${line}`,
  ];
  const name = known.filter(Boolean).join(' ') || 'an entry';
  return `${name} (${defects.map((defect) => DEFECT_WORDS.en[defect]).join(', ')})`;
}

/** Names a cut first, and then the largest magnitudes. */
export function describeUnusableEntries(entries: readonly UnusableEntry[]): string {
  const named = entries
    .toSorted((a, b) => Number(isCutOff(b)) - Number(isCutOff(a)) || (b.magnitude ?? 0) - (a.magnitude ?? 0))
    .slice(0, MAX_NAMED)
    .map(describeEntry);
  if (entries.length > MAX_NAMED) named.push(`and ${entries.length - MAX_NAMED} more`);
  const count = entries.length === 1 ? '1 entry' : `${entries.length} entries`;
  return `left out ${count} that cannot be used: ${named.join('; ')}`;
}
