import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import type { MutantResult } from '@stryker-mutator/api/core';

const LONGEST_TEXT = 60;
/** Two words: what people read may be worded otherwise. */
const WORDING = /\p{L}[,.:;]? \p{L}/u;

/** A change that no test notices. */
export interface Unnoticed {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly from: string;
  readonly to: string;
  /** No test runs this code at all. */
  readonly untested: boolean;
}

interface Score {
  readonly changes: number;
  readonly noticed: number;
  /** Per cent, rounded down to a tenth. */
  readonly score: number;
}

/** The JSON line. */
export interface MutationReport extends Score {
  /** By the first folder of their path. */
  readonly folders: Readonly<Record<string, Score>>;
  /** Of those that are noticed, the tests did not end. A busy machine makes them more. */
  readonly endless: number;
  readonly unnoticed: readonly Unnoticed[];
}

/** A change that was tried. */
interface Change extends Unnoticed {
  readonly isNoticed: boolean;
}

/** @param results of the changes that were tried */
export function reportMutation(results: readonly MutantResult[]): MutationReport {
  const changes = results.map(describeChange).filter((change) => change !== undefined);
  const folders = [...new Set(changes.map(folderOf))].sort();
  return {
    ...scoreOf(changes),
    folders: Object.fromEntries(
      folders.map((folder) => [folder, scoreOf(changes.filter((change) => folderOf(change) === folder))]),
    ),
    endless: results.filter((result) => result.status === 'Timeout' && describeChange(result) !== undefined).length,
    unnoticed: changes
      .filter(({ isNoticed }) => !isNoticed)
      .map(({ file, line, column, from, to, untested }) => ({ file, line, column, from, to, untested }))
      .sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column),
  };
}

/** Undefined for one of wording alone. */
export function describeChange(result: Readonly<MutantResult>): Change | undefined {
  const { fileName, location, replacement, status, mutatorName } = result;
  const { start, end } = location;
  const from = textBetween(readFileSync(fileName, 'utf8'), start, end);
  if (mutatorName === 'StringLiteral' && WORDING.test(from)) return undefined;
  return {
    ...{ file: relative(process.cwd(), fileName), line: start.line, column: start.column, from, to: replacement },
    isNoticed: status === 'Killed' || status === 'Timeout',
    untested: status === 'NoCoverage',
  };
}

const folderOf = ({ file }: Pick<Unnoticed, 'file'>): string => file.split(sep)[0] ?? '';

function scoreOf(changes: readonly Change[]): Score {
  const noticed = changes.filter(({ isNoticed }) => isNoticed).length;
  const score = changes.length === 0 ? 100 : Math.floor((1000 * noticed) / changes.length) / 10;
  return { changes: changes.length, noticed, score };
}

interface Place {
  readonly line: number;
  readonly column: number;
}

function textBetween(source: string, start: Place, end: Place): string {
  const lines = source.split('\n').slice(start.line - 1, end.line);
  const last = lines.length - 1;
  return lines
    .map((line, index) => line.slice(index === 0 ? start.column - 1 : 0, index === last ? end.column - 1 : undefined))
    .join('\n');
}

export function formatUnnoticed({ file, line, column, from, to, untested }: Unnoticed): string {
  return `${file}:${line}:${column}  ${onOneLine(from)}  ->  ${onOneLine(to)}${untested ? '  (no test runs this)' : ''}`;
}

function onOneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  return line.length > LONGEST_TEXT ? `${line.slice(0, LONGEST_TEXT - 1)}…` : line;
}
