/** Reports the entries of the official catalogue that the track record cannot use. */
import type { EntryDefect, UnusableEntry } from '../seismic-formats/unusable-entry.ts';
import { DAY_MS } from '../time/units.ts';
import type { Finding } from './finding.ts';

/** An admin cannot repair a catalogue, so an older entry no longer degrades the status. */
const WARN_FOR_MS = 2 * DAY_MS;

export interface LeftOutEntries {
  /** The catalogue's name. */
  readonly source: string;
  readonly entries: readonly UnusableEntry[];
  readonly isCutOff: boolean;
}

export function checkLeftOutEntries(leftOut: LeftOutEntries | undefined, nowMs: number): Finding[] {
  if (leftOut === undefined) return [];
  const { source, entries, isCutOff } = leftOut;
  const findings: Finding[] = [];
  if (isCutOff) findings.push({ code: 'catalogue-cut-off', level: 'warning', facts: { source } });
  if (entries.length === 0) return findings;
  // An uncertain type, such as a suspected blast, is routine.
  const isFault = (defect: EntryDefect): boolean => defect !== 'type';
  const isOngoing = entries.some(
    ({ timeMs = nowMs, defects }) => nowMs - timeMs < WARN_FOR_MS && defects.some(isFault),
  );
  const facts = { source, count: entries.length, defects: [...new Set(entries.flatMap(({ defects }) => defects))] };
  findings.push({ code: 'catalogue-entries-unusable', level: isOngoing ? 'warning' : 'info', facts });
  return findings;
}
