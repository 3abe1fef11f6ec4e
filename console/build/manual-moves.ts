import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const MOVES_FILE = 'console/build/manual-moves.txt';

export interface Place {
  /** Path of the Markdown file in the repository. */
  readonly source: string;
  readonly anchor: string | undefined;
}

export interface Move {
  readonly from: Place;
  readonly to: Place;
}

function parsePlace(text: string): Place {
  const [source = '', anchor] = text.split('#');
  return { source, anchor };
}

export const formatPlace = ({ source, anchor }: Place): string =>
  anchor === undefined ? source : `${source}#${anchor}`;

/** Parses lines of the form `<old path>#<anchor> <new path>#<anchor>`. A place without an anchor is a whole page. */
export function parseMoves(table: string): readonly Move[] {
  const lines = table.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return lines.map((line) => {
    const [from, to, ...rest] = line.split(' ');
    if (!from || !to || rest.length > 0) throw new Error(`${MOVES_FILE}: expected two places in "${line}"`);
    return { from: parsePlace(from), to: parsePlace(to) };
  });
}

export const loadMoves = (root: string): readonly Move[] => parseMoves(readFileSync(join(root, MOVES_FILE), 'utf8'));

/** @param places every page and heading that the manual has */
export function checkMoves(moves: readonly Move[], places: ReadonlySet<string>): void {
  const faults: string[] = [];
  const listed = new Set<string>();
  for (const move of moves) {
    const from = formatPlace(move.from);
    const to = formatPlace(move.to);
    if (places.has(from)) faults.push(`${from} still exists`);
    if (listed.has(from)) faults.push(`${from} is listed twice`);
    if (!places.has(to)) faults.push(`${to} does not exist`);
    listed.add(from);
  }
  if (faults.length > 0) throw new Error(`${MOVES_FILE}: ${faults.join('; ')}`);
}
