import { posix } from 'node:path';
import { Marked, type Tokens } from 'marked';
import { CONTENTS_PAGE, SEARCH_PAGE } from './manual-contents.ts';

/** The pages whose address does not follow from their path in docs/. */
const RENAMED_PAGES = new Map([
  ['README.md', 'index.html'],
  ['CHANGELOG.md', 'changelog.html'],
  [CONTENTS_PAGE, 'contents.html'],
  [SEARCH_PAGE, 'search.html'],
  ['clients/arduino/README.md', 'arduino.html'],
  ['clients/c/README.md', 'c.html'],
  ['clients/js/README.md', 'javascript.html'],
  ['clients/python/README.md', 'python.html'],
]);

export interface Heading {
  readonly depth: number;
  readonly anchor: string;
  /** The heading as HTML, without links. */
  readonly label: string;
}

export interface RenderedMarkdown {
  readonly html: string;
  readonly headings: readonly Heading[];
  /** The repository paths of the pictures that the page shows. */
  readonly images: readonly string[];
}

export const escapeHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

/** Maps a repository path to its path below `/manual/`; undefined if the file is neither a page nor a picture. */
export function findManualPath(source: string): string | undefined {
  if (RENAMED_PAGES.has(source)) return RENAMED_PAGES.get(source);
  return /^docs\/(.+\.(?:md|png|svg))$/.exec(source)?.[1]?.replace(/\.md$/, '.html');
}

/** Returns the path below `/manual/` of a file that must be part of the manual. */
export function requireManualPath(source: string): string {
  const path = findManualPath(source);
  if (path === undefined) throw new Error(`the manual cannot serve ${source}: move it into docs/`);
  return path;
}

/** Returns the relative address of a page or picture, as seen from a page. Both are given as repository paths. */
export const addressFrom = (page: string, file: string): string =>
  posix.relative(posix.dirname(requireManualPath(page)), requireManualPath(file));

/** Generates a heading's anchor as GitHub does, so that links work in both places. */
function chooseAnchor(heading: string, earlier: readonly Heading[]): string {
  const base = heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');
  const taken = new Set(earlier.map(({ anchor }) => anchor));
  let anchor = base;
  for (let count = 1; taken.has(anchor); count += 1) anchor = `${base}-${count}`;
  return anchor;
}

/** Rewrites a Markdown link for the manual. Returns undefined for a repository file that is not a page of the manual. */
function rewriteLink(href: string, source: string): string | undefined {
  if (/^(?:[a-z]+:|#)/.test(href)) return href;
  const [path = '', anchor] = href.split('#');
  const file = posix.join(posix.dirname(source), path);
  if (!file.endsWith('.md') || findManualPath(file) === undefined) return undefined;
  const address = addressFrom(source, file);
  return anchor === undefined ? address : `${address}#${anchor}`;
}

/** Renders the text of the page at the repository path `source`. */
export function renderMarkdown(markdown: string, source: string): RenderedMarkdown {
  const headings: Heading[] = [];
  const images: string[] = [];
  const includeImage = (href: string): string => {
    const file = posix.join(posix.dirname(source), href);
    images.push(file);
    return escapeHtml(addressFrom(source, file));
  };
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }: Tokens.Heading): string {
        const anchor = chooseAnchor(text, headings);
        const content = this.parser.parseInline(tokens);
        headings.push({ depth, anchor, label: content.replaceAll(/<\/?a\b[^>]*>/g, '') });
        return `<h${depth} id="${anchor}">${content}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link): string {
        const address = rewriteLink(href, source);
        const text = this.parser.parseInline(tokens);
        return address === undefined ? text : `<a href="${escapeHtml(address)}">${text}</a>`;
      },
      image: ({ href, text }: Tokens.Image): string => `<img src="${includeImage(href)}" alt="${escapeHtml(text)}">`,
      html: ({ text }: Tokens.HTML | Tokens.Tag): string =>
        text.replaceAll(/(?<=<img\b[^>]* src=")[^"]+/g, includeImage),
    },
  });
  const html = marked.parse(markdown, { async: false });
  return { html, headings, images };
}
