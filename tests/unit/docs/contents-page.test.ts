import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CONTENTS_PAGE, loadManualSections } from '../../../console/build/manual-contents.ts';
import { renderContentsPage } from '../../../generate/docs/contents-page.ts';
import { findPages } from '../../support/pages.ts';

const sections = loadManualSections('.');

test('docs/README.md is what the list of pages says; "npm run docs:contents" writes it', () => {
  assert.equal(readFileSync(CONTENTS_PAGE, 'utf8'), renderContentsPage(sections));
});

test('every page of docs/ is listed once in console/build/manual-contents.ts', () => {
  const listed = sections.flatMap(({ entries }) => entries.map(({ source }) => source));
  const inDocs = (pages: readonly string[]): readonly string[] =>
    pages.filter((page) => page.startsWith('docs/')).sort();
  assert.deepEqual(inDocs([CONTENTS_PAGE, ...listed]), inDocs(findPages()));
});
