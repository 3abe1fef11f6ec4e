/** Atom feed (RFC 4287) of alerts, in the form that CAP aggregators expect. */
import { xmlElement, escapeXmlAttribute } from './cap.ts';

export interface AtomFeed {
  /** Absolute URL of the feed, also used as its id. */
  readonly url: string;
  readonly title: string;
  readonly subtitle?: string | undefined;
  readonly author: string;
  /** Time of the latest change, in Unix microseconds. */
  readonly updatedUs: number;
  readonly entries: readonly AtomEntry[];
}

export interface AtomEntry {
  /** A UUID. */
  readonly id: string;
  readonly title: string;
  readonly summary: string;
  /** Unix microseconds. */
  readonly publishedUs: number;
  readonly updatedUs: number;
  readonly categories: readonly string[];
  readonly capUrl: string;
}

export function renderAtomFeed({ url, title, subtitle, author, updatedUs, entries }: AtomFeed): string {
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<feed xmlns="http://www.w3.org/2005/Atom">',
    xmlElement('id', url),
    xmlElement('title', title),
    ...(subtitle === undefined ? [] : [xmlElement('subtitle', subtitle)]),
    xmlElement('updated', atomTime(updatedUs)),
    `<author>${xmlElement('name', author)}</author>`,
    `<link rel="self" type="application/atom+xml" href="${escapeXmlAttribute(url)}"/>`,
    ...entries.map((entry) =>
      [
        '<entry>',
        xmlElement('id', `urn:uuid:${entry.id}`),
        xmlElement('title', entry.title),
        xmlElement('published', atomTime(entry.publishedUs)),
        xmlElement('updated', atomTime(entry.updatedUs)),
        ...entry.categories.map((term) => `<category term="${escapeXmlAttribute(term)}"/>`),
        xmlElement('summary', entry.summary),
        `<link rel="alternate" type="application/cap+xml" href="${escapeXmlAttribute(entry.capUrl)}"/>`,
        '</entry>',
      ].join('\n'),
    ),
    '</feed>',
    '',
  ].join('\n');
}

/** Formats a time as RFC 3339. */
function atomTime(unixUs: number): string {
  return new Date(Math.floor(unixUs / 1000)).toISOString();
}
