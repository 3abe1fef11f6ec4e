import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'vite';
import { CONTENTS_PAGE, findTitle, loadManualSections, type ManualSection } from './manual-contents.ts';
import { addressFrom, escapeHtml, type Heading, renderMarkdown, requireManualPath } from './manual-markdown.ts';

const STYLE_SHEET = 'manual.css';
/** "On this page" lists the headings of these levels. */
const LISTED_DEPTHS = new Set([2, 3]);
const MIN_LISTED_HEADINGS = 2;

export interface RenderedPage {
  readonly html: string;
  /** The repository paths of the pictures that the page shows. */
  readonly images: readonly string[];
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

/** Renders the page at the repository path `source` as a standalone HTML document without scripts. */
export function renderManualPage(markdown: string, source: string, sections: readonly ManualSection[]): RenderedPage {
  const { html: text, headings, images } = renderMarkdown(markdown, source);
  const style = posix.relative(posix.dirname(requireManualPath(source)), STYLE_SHEET);
  const sidebar = sections.map((section) => renderSidebarSection(section, source)).join('\n');
  const html = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${escapeHtml(findTitle(markdown) ?? 'Telltale')}</title>
<link rel="stylesheet" href="${style}">
</head>
<body>
<a class="skip" href="#page-text">Skip to the text</a>
<header><a href="${addressFrom(source, CONTENTS_PAGE)}">Telltale manual</a> <a href="/">Console</a> <a href="/docs">API</a></header>
${renderMenu('sidebar', 'All pages', sidebar)}
${renderPageContents(headings)}
<main id="page-text">
${text}</main>
</body>
</html>
`;
  return { html, images };
}

/** Builds the files of the served manual, by their paths below `/manual/`. Unused pictures are left out. */
export function buildManual(root: string): ReadonlyMap<string, string | Buffer> {
  const sections = loadManualSections(root);
  const listed = sections.flatMap(({ entries }) => entries.map(({ source }) => source));
  const files = new Map<string, string | Buffer>();
  files.set(STYLE_SHEET, readFileSync(join(root, 'console/build', STYLE_SHEET)));
  for (const source of [CONTENTS_PAGE, ...listed]) {
    const { html, images } = renderManualPage(readFileSync(join(root, source), 'utf8'), source, sections);
    files.set(requireManualPath(source), html);
    for (const image of images) files.set(requireManualPath(image), readFileSync(join(root, image)));
  }
  return files;
}

/** Publishes the manual at `/manual/`, so that it matches the installed version. */
export function manualPlugin(): Plugin {
  return {
    name: 'manual-pages',
    generateBundle() {
      const root = fileURLToPath(new URL('../../', import.meta.url));
      for (const [path, source] of buildManual(root)) {
        this.emitFile({ type: 'asset', fileName: `manual/${path}`, source });
      }
    },
  };
}
