import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatPlace, loadMoves } from '../../../console/build/manual-moves.ts';
import { findAnchors, findFault, findLinks, findPages, findReleasedTargets } from '../../support/pages.ts';

test('every link of the manual leads to a page, and to a heading of it', () => {
  const links = findPages().flatMap(findLinks);
  assert.ok(links.length > 50);
  assert.deepEqual(
    links.map(findFault).filter((fault) => fault !== undefined),
    [],
  );
});

test('every heading of the released manual is still there, or is listed in console/build/manual-moves.txt', () => {
  const moved = new Set(loadMoves('.').map(({ from }) => formatPlace(from)));
  const targets = findReleasedTargets().filter((target) => !moved.has(target));
  assert.ok(targets.length > 500);
  assert.deepEqual(
    targets.map((target) => findFault({ page: 'README.md', target })).filter((fault) => fault !== undefined),
    [],
  );
});

test('headings have the anchors that GitHub gives them', () => {
  const page = '# A `telltale` page\n\n## What, and when?\n\n```sh\n# no heading\n```\n\n## What, and when?\n';
  assert.deepEqual([...findAnchors(page)], ['a-telltale-page', 'what-and-when', 'what-and-when-1']);
});

test('what programs, alerts and settings say of a page of the manual leads there', () => {
  const folders = ['cli', 'console', 'contracts', 'core', 'control', 'deploy', 'examples', 'platform', 'services'];
  const files = folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && /\.(ts|tsx|json|yml|conf|sh|lua)$/.test(entry.name))
      .map((entry) => join(entry.parentPath, entry.name)),
  );
  const mentions = [...files, 'docker-compose.yml', '.env.example'].flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g)].map(([target]) => ({ file, target })),
  );
  assert.ok(mentions.length > 50);
  const faults = mentions.flatMap(({ file, target }) => {
    const fault = findFault({ page: 'README.md', target });
    return fault === undefined ? [] : `${file}: ${fault}`;
  });
  assert.deepEqual(faults, []);
});
