import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Marked, type Tokens } from 'marked';
import type { Plugin } from 'vite';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const FOLDER = 'manual';
/** The pages outside docs/, with their paths in the manual. */
const READMES = new Map([
  ['README.md', 'index.html'],
  ['clients/arduino/README.md', 'arduino.html'],
  ['clients/python/README.md', 'python.html'],
]);

interface ManualPage {
  /** Path of the Markdown file in the repository, such as `docs/rules.md`. */
  readonly source: string;
  /** Path of the HTML file below `/manual/`, such as `rules.html`. */
  readonly target: string;
}

/** Maps a repository path to its path in the manual; undefined if the file is not a manual page. */
export function findManualPath(source: string): string | undefined {
  if (READMES.has(source)) return READMES.get(source);
  return source.startsWith('docs/') && source.endsWith('.md') ? source.slice(5).replace(/\.md$/, '.html') : undefined;
}

function findPages(): readonly ManualPage[] {
  const docs = readdirSync(`${ROOT}docs`, { recursive: true, encoding: 'utf8' }).map((name) =>
    posix.join('docs', name.replaceAll('\\', '/')),
  );
  return [...READMES.keys(), ...docs].flatMap((source) => {
    const target = findManualPath(source);
    return target === undefined ? [] : [{ source, target }];
  });
}

const escape = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

/** Generates heading anchors as GitHub does, so that links work in both places. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');

/** Rewrites a Markdown link for the manual. Returns undefined for a repository file that is not in the manual. */
function rewriteLink(href: string, { source, target }: ManualPage): string | undefined {
  if (/^(?:[a-z]+:|#)/.test(href)) return href;
  const [path = '', anchor] = href.split('#');
  const page = findManualPath(posix.join(posix.dirname(source), path));
  if (page === undefined) return undefined;
  return `${posix.relative(posix.dirname(target), page)}${anchor === undefined ? '' : `#${anchor}`}`;
}

/** Renders a manual page as a standalone HTML document without scripts. */
export function renderManualPage(markdown: string, page: ManualPage): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }: Tokens.Heading): string {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link): string {
        const address = rewriteLink(href, page);
        const text = this.parser.parseInline(tokens);
        return address === undefined ? text : `<a href="${escape(address)}">${text}</a>`;
      },
      // Omit screenshots: the reader already has the console running.
      image: () => '',
      html: ({ text }: Tokens.HTML | Tokens.Tag): string => text.replaceAll(/<img [^>]*>/g, ''),
    },
  });
  const home = posix.relative(posix.dirname(page.target), 'index.html');
  const style = posix.relative(posix.dirname(page.target), 'manual.css');
  const title = /^# (.+)$/m.exec(markdown)?.[1] ?? 'Telltale';
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escape(title)}</title>
<link rel="stylesheet" href="${style}">
</head>
<body>
<nav><a href="${home}">Manual</a> <a href="/">Console</a> <a href="/docs">API</a></nav>
<main>
${marked.parse(markdown, { async: false })}</main>
</body>
</html>
`;
}

/** Publishes the README and docs/ at `/manual/`, so that the manual matches the installed version. */
export function manualPlugin(): Plugin {
  return {
    name: 'manual-pages',
    generateBundle() {
      const style = readFileSync(new URL('manual.css', import.meta.url));
      this.emitFile({ type: 'asset', fileName: `${FOLDER}/manual.css`, source: style });
      for (const page of findPages()) {
        const source = renderManualPage(readFileSync(`${ROOT}${page.source}`, 'utf8'), page);
        this.emitFile({ type: 'asset', fileName: `${FOLDER}/${page.target}`, source });
      }
    },
  };
}
