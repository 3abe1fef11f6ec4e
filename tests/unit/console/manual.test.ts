import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { findManualUrl } from '../../../console/app/manual.ts';
import { requireManualPath } from '../../../console/build/manual-markdown.ts';
import { parseMoves } from '../../../console/build/manual-moves.ts';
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

/** Our own links must not depend on a redirect. */
function findFaultOrMove(address: string): string | undefined {
  const [path = '', anchor] = address.split('#');
  const notice = anchor === undefined ? '<p class="moved">' : `<p class="moved" id="${anchor}">`;
  return documents.get(path)?.includes(notice) ? `${address} has moved` : findFault(address);
}

test('every link of the manual that the platform serves leads to one of its pages', () => {
  assert.ok(documents.size > 40);
  const faults = [...documents].flatMap(([address, html]) => {
    const links = [...html.matchAll(/<a href="([^"]+)"/g)].map(([, href = '']) => href);
    return links
      .filter((href) => !/^(?:[a-z]+:|\/)/.test(href))
      .map((href) => (href.startsWith('#') ? `${address}${href}` : posix.join(posix.dirname(address), href)))
      .flatMap((target) => {
        const fault = findFaultOrMove(target);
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

test('a moved section or page leaves a link to its new place, and the script that follows it', () => {
  const moves = parseMoves('# Comment\ndocs/adr/README.md#old docs/api.md#api\ndocs/gone.md clients/js/README.md\n');
  const built = buildManual('.', moves);
  const section = /src="..\/follow-move.js".*<p class="moved" id="old">[^<]*<a href="..\/api.html#api">/s;
  assert.match(String(built.get('adr/README.html')), section);
  assert.match(String(built.get('gone.html')), /follow-move.js.*<p class="moved">[^<]*<a href="javascript.html">/s);
  assert.doesNotMatch(String(built.get('api.html')), /<script/);
});

test('the build refuses a move that is malformed, repeated, from a place that exists, or to one that does not', () => {
  assert.throws(() => parseMoves('docs/a.md#b'), /expected two places in "docs\/a.md#b"/);
  const moves = parseMoves('docs/api.md#api docs/a.md\ndocs/a.md docs/api.md#none\ndocs/a.md docs/api.md');
  const faults = [
    'docs/api.md#api still exists',
    'docs/a.md does not exist',
    'docs/api.md#none does not exist',
    'docs/a.md is listed twice',
  ];
  assert.throws(() => buildManual('.', moves), { message: `console/build/manual-moves.txt: ${faults.join('; ')}` });
});

test('a page has neither inline scripts nor inline styles, which its policy would refuse', () => {
  for (const html of documents.values()) assert.doesNotMatch(html, /<script(?! type="module" src=)|<style\b| style="/);
});

test('the manual ships the pictures that its pages show, and no others', () => {
  const shown = [...documents].flatMap(([address, html]) =>
    [...html.matchAll(/<img\b[^>]* src="([^"]+)"/g)].map(([, src = '']) => posix.join(posix.dirname(address), src)),
  );
  const shipped = [...files.keys()]
    .filter((path) => !/\.(?:html|css|json)$/.test(path))
    .map((path) => `/manual/${path}`);
  assert.ok(shown.length > 3);
  assert.deepEqual(new Set(shown), new Set(shipped));
});

test('the sidebar marks the current page, and opens only its section', () => {
  const sections = [
    { title: 'One', entries: [{ source: 'docs/a.md', title: 'A' }] },
    { title: 'Two', entries: [{ source: 'docs/adr/b.md', title: 'B' }] },
  ];
  const { document: html } = renderManualPage('# B\n', 'docs/adr/b.md', sections);
  assert.ok(html.includes('<details><summary>One</summary><ul><li><a href="../a.html">A</a>'));
  assert.ok(html.includes('<details open><summary>Two</summary><ul><li><a href="b.html" aria-current="page">B</a>'));
});

test('a page lists its own headings, and numbers the anchor of a repeated one as GitHub does', () => {
  const { document: html } = renderManualPage('# A\n\n## Set up\n\n### Set up\n', 'docs/a.md', []);
  assert.match(html, /On this page.*href="#set-up".*href="#set-up-1".*<h2 id="set-up">.*<h3 id="set-up-1">/s);
});

test('what is written as an example stays text', () => {
  const { document: html } = renderManualPage(
    '# A <b> & c\n\n`<script>`\n\n[code](../examples/device.sh)\n',
    'docs/a.md',
    [],
  );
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
    addresses.map(findFaultOrMove).filter((fault) => fault !== undefined),
    [],
  );
});
