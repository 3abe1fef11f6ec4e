import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { findManualUrl } from '../../../console/app/manual.ts';
import { findManualPath, renderManualPage } from '../../../console/build/manual-pages.ts';
import { findPages } from '../../support/pages.ts';
import { OPENAPI_DOCUMENT } from '../../support/openapi-document.ts';

/** Documents of the manual, by their address. */
const documents = new Map(
  findPages().flatMap((source) => {
    const target = findManualPath(source);
    return target === undefined
      ? []
      : [[`/manual/${target}`, renderManualPage(readFileSync(source, 'utf8'), { source, target })]];
  }),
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

test('a page has neither scripts nor pictures, which its policy would refuse', () => {
  for (const html of documents.values()) assert.doesNotMatch(html, /<(?:script|img|style)\b| style="/);
});

test('what is written as an example stays text', () => {
  const page = { source: 'docs/a.md', target: 'a.html' };
  const html = renderManualPage('# A <b> & c\n\n`<script>`\n\n[code](../examples/device.sh)\n', page);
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
