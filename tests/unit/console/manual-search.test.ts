import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderMarkdown } from '../../../console/build/manual-markdown.ts';
import { listSearchSections } from '../../../console/build/manual-search.ts';
import { createSearch } from '../../../console/manual/search.ts';

const sectionsOf = (source: string, markdown: string) =>
  listSearchSections({ source, title: 'Title' }, renderMarkdown(markdown, source).html);

const GUIDE = `# Guide

## No message arrives

Sign in, and test the channel of your phone.

## Defrosting

${'Some sentences are about other things. '.repeat(10)}A freezer may reach 5 °C.

## Telegram

\`\`\`sh
telltale channels add
\`\`\`
`;
const search = createSearch(sectionsOf('docs/guide.md', GUIDE));

test('a page is split at its headings, into text without markup', () => {
  const page = '<!-- a > b -->\n\n# A\n\n## `<b>` & c\n\n[One](b.md) "two"\n\n| x | y |\n| - | - |\n| 1 | 2 |\n';
  assert.deepEqual(
    sectionsOf('docs/adr/a.md', page).map(({ address, heading, text }) => [address, heading, text]),
    [
      ['adr/a.html#a', 'A', ''],
      ['adr/a.html#b--c', '<b> & c', 'One "two" x · y 1 · 2'],
    ],
  );
});

test('questions, synonyms, other forms of a word, beginnings and typing errors find their section', () => {
  const expected = {
    'Why didn’t my phone ring?': 'No message arrives',
    notifications: 'No message arrives',
    login: 'No message arrives',
    celsius: 'Defrosting',
    defrosted: 'Defrosting',
    teleg: 'Telegram',
    telegran: 'Telegram',
  };
  for (const [query, heading] of Object.entries(expected)) assert.equal(search(query)[0]?.heading, heading, query);
});

test('stop words, punctuation and unknown words find nothing', () => {
  for (const query of ['', 'what is the', '(*', 'zebra', 'constructor']) assert.deepEqual(search(query), [], query);
});

test('an excerpt shows the words that were found, or the example of a section without text', () => {
  assert.match(search('freezer')[0]?.excerpt ?? '', /^Some .* A freezer may reach 5 °C\.$/);
  assert.equal(search('telegram')[0]?.excerpt, 'telltale channels add');
});

test('a guide ranks above generated reference, release notes and decision records', () => {
  const background = ['docs/commands.md', 'CHANGELOG.md', 'docs/releases/0.7.0.md', 'docs/adr/0001-a.md'];
  const sections = [
    ...background.flatMap((source) => sectionsOf(source, '# Backup\n\nA backup.')),
    ...sectionsOf('docs/guide.md', '# Backup\n\nCopy your data to another disk.'),
  ];
  const hits = createSearch(sections)('backup');
  assert.equal(hits.length, 5);
  assert.equal(hits[0]?.address, 'guide.html#backup');
});
