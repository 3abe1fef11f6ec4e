import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { explainUnsupportedNode } from '../../../scripts/bootstrap/node-version.mjs';
import { SOURCES } from '../../../scripts/bootstrap/sources.mjs';
import { readDockerfile } from '../../support/dockerfile.ts';

const instructions = readDockerfile();
const all = (wanted: string) => instructions.filter(({ name }) => name === wanted).map(({ words }) => words);

test('the build gets every folder and file that it compiles, and nothing that it does not name', () => {
  const [first, ...rules] = readFileSync('.dockerignore', 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
  assert.equal(first, '*');
  const allowed = rules.filter((rule) => rule.startsWith('!')).map((rule) => rule.slice(1));
  const copied = all('COPY').flatMap((words) => (words[0]?.startsWith('--') ? [] : words.slice(0, -1)));
  const needed = [...SOURCES, ...copied.filter((path) => path !== '.'), 'tsconfig.json'];
  assert.deepEqual(
    needed.filter((path) => !allowed.includes(path)),
    ['tests'],
  );
  assert.deepEqual(rules.slice(allowed.length), ['**/dist', '**/node_modules']);
});

test('the image has a Node that Telltale supports', () => {
  for (const [image = ''] of all('FROM'))
    assert.equal(explainUnsupportedNode(/^node:(\d+)-trixie-slim$/.exec(image)?.[1] ?? ''), undefined, image);
});

test('a container has an init and a user that is a number and not root', () => {
  assert.deepEqual(all('ENTRYPOINT').at(-1), ['["/usr/bin/tini",', '"--"]']);
  assert.match(all('USER').at(-1)?.[0] ?? '', /^[1-9]\d*:[1-9]\d*$/);
});
