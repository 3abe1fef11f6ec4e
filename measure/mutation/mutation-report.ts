import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import type { MutantResult } from '@stryker-mutator/api/core';

const MAX_TEXT_LENGTH = 60;
/** Matches two consecutive words, which identifies a human-readable message. */
const WORDING = /\p{L}[,.:;]? \p{L}/u;

/** A mutant that no test kills. */
export interface SurvivingMutant {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly from: string;
  readonly to: string;
  /** True if no test covers this code. */
  readonly untested: boolean;
}

interface Score {
  readonly changes: number;
  readonly noticed: number;
  /** Mutation score in per cent, rounded down to a tenth. */
  readonly score: number;
}

export interface MutationReport extends Score {
  /** Scores by top-level folder. */
  readonly folders: Readonly<Record<string, Score>>;
  /** Mutants killed by a timeout; there are more on a busy machine. */
  readonly endless: number;
  readonly unnoticed: readonly SurvivingMutant[];
}

interface TestedMutant extends SurvivingMutant {
  readonly isNoticed: boolean;
}

/** @param results the tested mutants */
export function buildMutationReport(results: readonly MutantResult[]): MutationReport {
  const changes = results.map(toTestedMutant).filter((change) => change !== undefined);
  const folders = [...new Set(changes.map(folderOf))].sort();
  return {
    ...scoreOf(changes),
    folders: Object.fromEntries(
      folders.map((folder) => [folder, scoreOf(changes.filter((change) => folderOf(change) === folder))]),
    ),
    endless: results.filter((result) => result.status === 'Timeout' && toTestedMutant(result) !== undefined).length,
    unnoticed: changes
      .filter(({ isNoticed }) => !isNoticed)
      .map(({ file, line, column, from, to, untested }) => ({ file, line, column, from, to, untested }))
      .sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column),
  };
}

/** Returns undefined for a mutant that only changes a message's wording. */
export function toTestedMutant(result: Readonly<MutantResult>): TestedMutant | undefined {
  const { fileName, location, replacement, status, mutatorName } = result;
  const { start, end } = location;
  const from = textBetween(readFileSync(fileName, 'utf8'), start, end);
  if (mutatorName === 'StringLiteral' && WORDING.test(from)) return undefined;
  return {
    file: relative(process.cwd(), fileName),
    line: start.line,
    column: start.column,
    from,
    to: replacement,
    isNoticed: status === 'Killed' || status === 'Timeout',
    untested: status === 'NoCoverage',
  };
}

const folderOf = ({ file }: Pick<SurvivingMutant, 'file'>): string => file.split(sep)[0] ?? '';

function scoreOf(changes: readonly TestedMutant[]): Score {
  const noticed = changes.filter(({ isNoticed }) => isNoticed).length;
  const score = changes.length === 0 ? 100 : Math.floor((1000 * noticed) / changes.length) / 10;
  return { changes: changes.length, noticed, score };
}

interface SourcePosition {
  readonly line: number;
  readonly column: number;
}

function textBetween(source: string, start: SourcePosition, end: SourcePosition): string {
  const lines = source.split('\n').slice(start.line - 1, end.line);
  const last = lines.length - 1;
  return lines
    .map((line, index) => line.slice(index === 0 ? start.column - 1 : 0, index === last ? end.column - 1 : undefined))
    .join('\n');
}

export function formatSurvivingMutant({ file, line, column, from, to, untested }: SurvivingMutant): string {
  return `${file}:${line}:${column}  ${onOneLine(from)}  ->  ${onOneLine(to)}${untested ? '  (no test runs this)' : ''}`;
}

function onOneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  return line.length > MAX_TEXT_LENGTH ? `${line.slice(0, MAX_TEXT_LENGTH - 1)}…` : line;
}
