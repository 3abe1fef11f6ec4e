import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  CONTENTS_PAGE,
  DECISIONS_PAGE,
  loadDecisionRecords,
  loadManualSections,
} from '../../../console/build/manual-contents.ts';
import { renderContentsPage, renderDecisionsPage } from '../../../generate/docs/contents-page.ts';
import { findPages } from '../../support/pages.ts';

const sections = loadManualSections('.');
const records = loadDecisionRecords('.');

test('docs/README.md is what the list of pages says; "npm run docs:contents" writes it', () => {
  assert.equal(readFileSync(CONTENTS_PAGE, 'utf8'), renderContentsPage(sections));
});

test('docs/adr/README.md lists every decision record; "npm run docs:contents" writes it', () => {
  assert.equal(readFileSync(DECISIONS_PAGE, 'utf8'), renderDecisionsPage(records));
});

test('every page of docs/ is listed once in console/build/manual-contents.ts', () => {
  const listed = [...sections.flatMap(({ entries }) => entries), ...records].map(({ source }) => source);
  const inDocs = (pages: readonly string[]): readonly string[] =>
    pages.filter((page) => page.startsWith('docs/')).sort();
  assert.deepEqual(inDocs([CONTENTS_PAGE, ...listed]), inDocs(findPages()));
});
