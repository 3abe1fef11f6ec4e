import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

const FENCED = /^```.*?^```$/gms;

/** The pages of the manual, by their paths. */
export function findPages(): readonly string[] {
  const docs = readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join('docs', name));
  const others = ['.', 'clients/arduino', 'clients/js', 'clients/python', 'console', 'control', 'testbed', 'tests'].map(
    (folder) => join(folder, 'README.md'),
  );
  return [...others, 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...docs];
}

/** What GitHub makes of the headings of a page: `## A lost API key` is reached as `#a-lost-api-key`. */
export function findAnchors(markdown: string): ReadonlySet<string> {
  const anchors = new Set<string>();
  const text = markdown.replaceAll(FENCED, '');
  for (const [, heading = ''] of text.matchAll(/^#+ (.+)$/gm)) {
    const anchor = heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_\- ]/gu, '')
      .replaceAll(' ', '-');
    let unique = anchor;
    for (let count = 1; anchors.has(unique); count += 1) unique = `${anchor}-${count}`;
    anchors.add(unique);
  }
  return anchors;
}

export interface Link {
  readonly page: string;
  readonly target: string;
}

/** Links from one page to a place in this repository. */
export function findLinks(page: string): readonly Link[] {
  const text = readFileSync(page, 'utf8').replaceAll(FENCED, '');
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target = '']) => ({ page, target }))
    .filter(({ target }) => !/^[a-z]+:/.test(target));
}

const anchorsByFile = new Map<string, ReadonlySet<string>>();

/** Why a link leads nowhere; undefined where it leads somewhere. */
export function findFault({ page, target }: Link): string | undefined {
  const [path = '', anchor] = target.split('#');
  const file = path === '' ? page : normalize(join(dirname(page), path));
  if (!existsSync(file)) return `${page}: there is no ${file}`;
  if (anchor === undefined) return undefined;
  const anchors = anchorsByFile.get(file) ?? findAnchors(readFileSync(file, 'utf8'));
  anchorsByFile.set(file, anchors);
  return anchors.has(anchor) ? undefined : `${page}: ${file} has no heading #${anchor}`;
}

/** The pages and headings of the releases, such as `docs/timing.md#timing`. Programs and bookmarks still point at them. */
export function findReleasedTargets(): readonly string[] {
  const lines = readFileSync('tests/fixtures/manual-anchors.txt', 'utf8').trim().split('\n');
  return lines.flatMap((line) => {
    const [page = '', ...anchors] = line.split(' ');
    return anchors.map((anchor) => `${page}#${anchor}`);
  });
}

/** The blocks of JSON on a page. */
export function findJson(page: string): readonly Readonly<Record<string, unknown>>[] {
  const blocks = readFileSync(page, 'utf8').matchAll(/^```json\n(.*?)^```$/gms);
  return [...blocks].map(([, text = '']) => JSON.parse(text) as Record<string, unknown>);
}
