import type { SearchSection } from '../manual/search.ts';
import type { ManualEntry } from './manual-contents.ts';
import { requireManualPath } from './manual-markdown.ts';

const PAGE_BOOSTS = [
  // People often search because something has gone wrong.
  { pages: /^docs\/troubleshooting\.md/, boost: 2 },
  // This page is for programmers, but most questions with "phone" are about ordinary messages.
  { pages: /^docs\/phone-apps\.md/, boost: 0.5 },
  // These pages mention almost every term, so they would otherwise hide the guide that explains it.
  { pages: /^docs\/(?:api|commands|configuration|metrics)\.md/, boost: 0.35 },
  { pages: /^(?:CHANGELOG\.md|docs\/releases\/|docs\/adr\/)/, boost: 0.35 },
];
const HEADING = /<h\d id="([^"]*)">(.*?)<\/h\d>/s;
const EXAMPLE = /<pre>.*?<\/pre>/gs;

function toPlainText(html: string): string {
  return html
    .replaceAll(/<\/t[dh]>\s*(?=<t[dh])/g, ' · ')
    .replaceAll(/<!--.*?-->|<[^>]+>/gs, '')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll('&amp;', '&')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** Splits a rendered page at its headings. */
export function listSearchSections({ source, title, purpose = '' }: ManualEntry, html: string): SearchSection[] {
  const parts = html.split(/(?=<h\d id=")/).filter((part) => HEADING.test(part));
  return parts.map((part, position) => {
    const [whole = '', anchor = '', heading = ''] = HEADING.exec(part) ?? [];
    return {
      address: `${requireManualPath(source)}#${anchor}`,
      page: title,
      heading: toPlainText(heading),
      purpose: position === 0 ? purpose : '',
      text: toPlainText(part.slice(whole.length).replaceAll(EXAMPLE, '')),
      examples: toPlainText(part.match(EXAMPLE)?.join(' ') ?? ''),
      boost: PAGE_BOOSTS.find(({ pages }) => pages.test(source))?.boost ?? 1,
    };
  });
}
