import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';

const LIST = 'scripts/lint/earthquake-code.json';
const listSchema = z.object({ folders: z.array(z.string()), importers: z.array(z.string()) });
const { folders, importers } = listSchema.parse(JSON.parse(readFileSync(LIST, 'utf8')));

const git = (...args: string[]): string => spawnSync('git', args, { encoding: 'utf8' }).stdout;

test('the list of general files that import earthquake code never grows', () => {
  for (const commit of git('log', '--format=%H', '--', LIST).split('\n').filter(Boolean)) {
    const earlier = listSchema.parse(JSON.parse(git('show', `${commit}:${LIST}`))).importers;
    const added = importers.filter((file) => !earlier.includes(file));
    // A file that has moved may take its exception along.
    const moved = earlier.filter((file) => !existsSync(file));
    assert.ok(
      added.length <= moved.length,
      `${LIST} can only shrink. Remove ${added.join(', ')} from it, and move what is general out of the earthquake code.`,
    );
  }
});

test('the list names only what exists, and the architecture names its folders', () => {
  assert.deepEqual(
    [...folders, ...importers].filter((path) => !existsSync(path)),
    [],
  );
  const [, section = ''] =
    /### Folders that you can skip\n([^]+?)(?:\n#|$)/.exec(readFileSync('docs/architecture.md', 'utf8')) ?? [];
  const named = Array.from(section.matchAll(/^\|.*/gm), ([row]) => row.match(/(?<=`)[\w/-]+(?=`)/g) ?? []).flat();
  assert.deepEqual(named.toSorted(), folders);
});
