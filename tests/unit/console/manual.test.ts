import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { findManualUrl } from '../../../console/app/manual.ts';
import { requireManualPath } from '../../../console/build/manual-markdown.ts';
import { buildManual, renderManualPage } from '../../../console/build/manual-pages.ts';
import { findReleasedTargets } from '../../support/pages.ts';
import { OPENAPI_DOCUMENT } from '../../support/openapi-document.ts';

const files = buildManual('.');
/** Documents of the manual, by their address. */
const documents = new Map(
  [...files].filter(([path]) => path.endsWith('.html')).map(([path, html]) => [`/manual/${path}`, String(html)]),
);

function findFault(address: string): string | undefined {
  const [path = '', anchor] = address.split('#');
  const document = documents.get(path);
  if (document === undefined) return `there is no ${path}`;
  return anchor === undefined || document.includes(` id="${anchor}"`) ? undefined : `${path} has no #${anchor}`;
}

test('every link of the manual that the platform serves leads to one of its pages', () => {
  assert.ok(documents.size > 40);
  const faults = [...documents].flatMap(([address, html]) => {
    const links = [...html.matchAll(/<a href="([^"]+)"/g)].map(([, href = '']) => href);
    return links
      .filter((href) => !/^(?:[a-z]+:|\/)/.test(href))
      .map((href) => (href.startsWith('#') ? `${address}${href}` : posix.join(posix.dirname(address), href)))
      .flatMap((target) => {
        const fault = findFault(target);
        return fault === undefined ? [] : [`${address}: ${fault}`];
      });
  });
  assert.deepEqual(faults, []);
});

test('the pages and headings of the released manual keep their addresses', () => {
  const addresses = findReleasedTargets().map((target) => {
    const [source = '', anchor = ''] = target.split('#');
    return `/manual/${requireManualPath(source)}#${anchor}`;
  });
  assert.deepEqual(
    addresses.map(findFault).filter((fault) => fault !== undefined),
    [],
  );
});

test('a page has neither scripts nor inline styles, which its policy would refuse', () => {
  for (const html of documents.values()) assert.doesNotMatch(html, /<(?:script|style)\b| style="/);
});

test('the manual ships the pictures that its pages show, and no others', () => {
  const shown = [...documents].flatMap(([address, html]) =>
    [...html.matchAll(/<img\b[^>]* src="([^"]+)"/g)].map(([, src = '']) => posix.join(posix.dirname(address), src)),
  );
  const shipped = [...files.keys()].filter((path) => !/\.(?:html|css)$/.test(path)).map((path) => `/manual/${path}`);
  assert.ok(shown.length > 3);
  assert.deepEqual(new Set(shown), new Set(shipped));
});

test('the sidebar marks the current page, and opens only its section', () => {
  const sections = [
    { title: 'One', entries: [{ source: 'docs/a.md', title: 'A' }] },
    { title: 'Two', entries: [{ source: 'docs/adr/b.md', title: 'B' }] },
  ];
  const { html } = renderManualPage('# B\n', 'docs/adr/b.md', sections);
  assert.ok(html.includes('<details><summary>One</summary><ul><li><a href="../a.html">A</a>'));
  assert.ok(html.includes('<details open><summary>Two</summary><ul><li><a href="b.html" aria-current="page">B</a>'));
});

test('a page lists its own headings, and numbers the anchor of a repeated one as GitHub does', () => {
  const { html } = renderManualPage('# A\n\n## Set up\n\n### Set up\n', 'docs/a.md', []);
  assert.match(html, /On this page.*href="#set-up".*href="#set-up-1".*<h2 id="set-up">.*<h3 id="set-up-1">/s);
});

test('what is written as an example stays text', () => {
  const { html } = renderManualPage('# A <b> & c\n\n`<script>`\n\n[code](../examples/device.sh)\n', 'docs/a.md', []);
  assert.match(html, /<title>A &lt;b> &amp; c<\/title>/);
  assert.match(html, /<code>&lt;script&gt;<\/code>/);
  assert.match(html, /<p>code<\/p>/);
});

test('each page of the console, and each group of the API, names a page of the manual that there is', () => {
  const { tags } = z
    .object({ tags: z.array(z.object({ externalDocs: z.object({ url: z.string() }) })) })
    .parse(OPENAPI_DOCUMENT);
  // The list of pages needs a browser.
  const paths = [...readFileSync('console/app/pages.tsx', 'utf8').matchAll(/path: '([^']+)'/g)].map(
    ([, path = '']) => path,
  );
  const addresses = [...paths.map(findManualUrl), ...tags.map(({ externalDocs }) => externalDocs.url)];
  assert.ok(addresses.length > 20);
  assert.deepEqual(
    addresses.map(findFault).filter((fault) => fault !== undefined),
    [],
  );
});
