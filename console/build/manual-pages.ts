import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';
import { SECTIONS_FILE } from '../manual/search.ts';
import {
  CONTENTS_PAGE,
  findTitle,
  loadDecisionRecords,
  loadManualSections,
  type ManualSection,
  SEARCH_PAGE,
} from './manual-contents.ts';
import {
  addressFrom,
  escapeHtml,
  type Heading,
  type RenderedMarkdown,
  renderMarkdown,
  requireManualPath,
} from './manual-markdown.ts';
import { checkMoves, formatPlace, loadMoves, type Move } from './manual-moves.ts';
import { listSearchSections } from './manual-search.ts';

const STYLE_SHEET = 'manual.css';
const SCRIPTS = ['follow-move', 'search-page'];
/** "On this page" lists the headings of these levels. */
const LISTED_DEPTHS = new Set([2, 3]);
const MIN_LISTED_HEADINGS = 2;

export interface RenderedPage extends RenderedMarkdown {
  /** The text with the header and the menus around it. */
  readonly document: string;
}

/** Wraps a menu in a fold, which the style sheet opens on screens that have room for it. */
const renderMenu = (className: string, title: string, content: string): string =>
  `<nav class="${className}" aria-label="${title}"><details><summary>${title}</summary>\n${content}\n</details></nav>`;

function renderSidebarSection({ title, entries }: ManualSection, current: string): string {
  const items = entries.map((entry) => {
    const mark = entry.source === current ? ' aria-current="page"' : '';
    return `<li><a href="${addressFrom(current, entry.source)}"${mark}>${escapeHtml(entry.title)}</a></li>`;
  });
  const open = entries.some(({ source }) => source === current) ? ' open' : '';
  return `<details${open}><summary>${escapeHtml(title)}</summary><ul>${items.join('')}</ul></details>`;
}

function renderPageContents(headings: readonly Heading[]): string {
  const items = headings
    .filter(({ depth }) => LISTED_DEPTHS.has(depth))
    .map(({ depth, anchor, label }) => `<li class="depth-${depth}"><a href="#${anchor}">${label}</a></li>`);
  if (items.length < MIN_LISTED_HEADINGS) return '';
  return renderMenu('page-contents', 'On this page', `<ul>${items.join('')}</ul>`);
}

/** The style sheet shows a notice only when its anchor is opened. Without scripts, the reader follows its link. */
function renderMoveNotice({ from, to }: Move): string {
  const id = from.anchor === undefined ? '' : ` id="${from.anchor}"`;
  const address = formatPlace({ ...to, source: addressFrom(from.source, to.source) });
  return `<p class="moved"${id}>This subject has moved to <a href="${address}">another place in the manual</a>.</p>\n`;
}

/** Renders the page at the repository path `source` as a standalone HTML document, which is readable without scripts. */
export function renderManualPage(
  markdown: string,
  source: string,
  sections: readonly ManualSection[],
  moves: readonly Move[] = [],
): RenderedPage {
  const rendered = renderMarkdown(markdown, source);
  const addressOf = (file: string): string => posix.relative(posix.dirname(requireManualPath(source)), file);
  const sidebar = sections.map((section) => renderSidebarSection(section, source)).join('\n');
  const notices = moves.filter(({ from }) => from.source === source).map(renderMoveNotice);
  const script = notices.length === 0 ? '' : `<script type="module" src="${addressOf('follow-move.js')}"></script>\n`;
  const document = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeHtml(findTitle(markdown) ?? 'Telltale')}</title>
<link rel="stylesheet" href="${addressOf(STYLE_SHEET)}">
${script}</head>
<body>
<a class="skip" href="#page-text">Skip to the text</a>
<header><a href="${addressFrom(source, CONTENTS_PAGE)}">Telltale manual</a> <a href="/">Console</a> <a href="/docs">API</a>
<search><form action="${addressFrom(source, SEARCH_PAGE)}">
<input type="search" name="q" aria-label="Search the manual" placeholder="Search the manual" required> <button>Search</button>
</form></search></header>
${renderMenu('sidebar', 'All pages', sidebar)}
${renderPageContents(rendered.headings)}
<main id="page-text">
${notices.join('')}${rendered.html}</main>
</body>
</html>
`;
  return { ...rendered, document };
}

/** Builds the files of the served manual, by their paths below `/manual/`. Unused pictures are left out. */
export function buildManual(root: string, moves = loadMoves(root)): ReadonlyMap<string, string | Buffer> {
  const sections = loadManualSections(root);
  const entries = [...sections.flatMap((section) => section.entries), ...loadDecisionRecords(root)];
  const files = new Map<string, string | Buffer>();
  const places = new Set<string>();
  const addPage = (source: string, markdown = readFileSync(join(root, source), 'utf8')): string => {
    const { document, html, headings, images } = renderManualPage(markdown, source, sections, moves);
    files.set(requireManualPath(source), document);
    for (const image of images) files.set(requireManualPath(image), readFileSync(join(root, image)));
    places.add(source);
    for (const { anchor } of headings) places.add(formatPlace({ source, anchor }));
    return html;
  };
  addPage(CONTENTS_PAGE);
  addPage(SEARCH_PAGE);
  const searched = entries.flatMap((entry) => listSearchSections(entry, addPage(entry.source)));
  checkMoves(moves, places);
  for (const { from } of moves) if (!places.has(from.source)) addPage(from.source, '# Moved page');
  files.set(SECTIONS_FILE, JSON.stringify(searched));
  files.set(STYLE_SHEET, readFileSync(join(root, 'console/build', STYLE_SHEET)));
  return files;
}

/** Publishes the manual at `/manual/`, so that it matches the installed version. */
export function manualPlugin(): Plugin {
  const root = fileURLToPath(new URL('../../', import.meta.url));
  return {
    name: 'manual-pages',
    buildStart() {
      for (const name of SCRIPTS) {
        this.emitFile({ type: 'chunk', id: join(root, `console/manual/${name}.ts`), fileName: `manual/${name}.js` });
      }
    },
    generateBundle() {
      for (const [path, source] of buildManual(root)) {
        this.emitFile({ type: 'asset', fileName: `manual/${path}`, source });
      }
    },
  };
}
