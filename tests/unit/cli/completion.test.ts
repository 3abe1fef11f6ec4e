import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatBashCompletion } from '../../../cli/completion/bash-completion.ts';
import { flattenCommandTree } from '../../../cli/completion/command-tree.ts';
import { formatFishCompletion } from '../../../cli/completion/fish-completion.ts';
import { formatZshCompletion } from '../../../cli/completion/zsh-completion.ts';
import { createProgram } from '../../../cli/program.ts';

const nodes = flattenCommandTree(createProgram());

/** What bash offers for the last word of each line. */
function completeEach(lines: readonly (readonly string[])[], cwd = '/'): readonly (readonly string[])[] {
  const asks = lines.flatMap((words) => [
    `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')})`,
    `COMP_CWORD=${words.length - 1}`,
    'COMPREPLY=()',
    '_telltale',
    'printf "%s\\n" "${COMPREPLY[@]}" "."',
  ]);
  const script = [formatBashCompletion(nodes), ...asks].join('\n');
  const { stdout, stderr, status } = spawnSync('bash', ['--norc', '-c', script], { encoding: 'utf8', cwd });
  assert.deepEqual([status, stderr], [0, '']);
  const offers = stdout.split(/^\.\n/m).slice(0, -1);
  return offers.map((offer) => offer.split('\n').filter((word) => word !== ''));
}

function complete(words: readonly string[], cwd?: string): readonly string[] {
  return completeEach([words], cwd)[0] ?? [];
}

test('bash completes every command and every option of it', () => {
  const lines = nodes.map(({ path }) => ['telltale', ...path.split(' ').filter((word) => word !== ''), '']);
  const offers = completeEach(lines);
  assert.equal(offers.length, nodes.length);
  for (const [index, { path, subcommands, options }] of nodes.entries()) {
    const offered = offers[index] ?? [];
    for (const { name } of [...subcommands, ...options]) assert.ok(offered.includes(name), `telltale ${path} ${name}`);
  }
});

test('bash completes what has been begun, behind arguments and options too', () => {
  assert.deepEqual(complete(['telltale', 'dev']), ['devices']);
  assert.deepEqual(complete(['telltale', 'alerts', 'a']), ['ack']);
  assert.deepEqual(complete(['telltale', 'devices', 'add', 'dev-1', '--new']), ['--new-key']);
  assert.deepEqual(complete(['telltale', 'devices', 'add', '--lat', '']), [], 'nothing of ours is a latitude');
  assert.deepEqual(complete(['telltale', 'completion', 'z']), ['zsh']);
  assert.deepEqual(
    complete(['telltale', 'send', 'devices', 'list', '--api']),
    ['--api-key-file', '--api-key'],
    'a device may have any name',
  );
});

test('bash completes files where files are wanted', () => {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-completion-'));
  try {
    writeFileSync(join(folder, 'zones.geojson'), '');
    assert.deepEqual(complete(['telltale', 'zones', 'import', 'zo'], folder), ['zones.geojson']);
    assert.deepEqual(complete(['telltale', 'send', 'a', 'b', '1', '--key', 'zo'], folder), ['zones.geojson']);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('the scripts for zsh and fish are whole', () => {
  const isThere = (shell: string): boolean => spawnSync(shell, ['-c', 'true']).status === 0;
  // Written so that bash, which is everywhere, can read it as well.
  for (const shell of ['bash', ...(isThere('zsh') ? ['zsh'] : [])]) {
    const { status, stderr } = spawnSync(shell, ['-n'], { input: formatZshCompletion(nodes), encoding: 'utf8' });
    assert.deepEqual([status, stderr], [0, '']);
  }
  const fish = formatFishCompletion(nodes);
  if (isThere('fish')) assert.equal(spawnSync('fish', ['-n'], { input: fish }).status, 0);
  for (const line of fish.split('\n')) {
    const quotes = line.replace(/\\./g, '').match(/'/g) ?? [];
    assert.equal(quotes.length % 2, 0, line);
  }
  for (const { path, subcommands, options } of nodes) {
    for (const { name } of subcommands) {
      assert.ok(formatZshCompletion(nodes).includes(`'${name}:`), name);
      assert.ok(fish.includes(`'test (__telltale_path) = "${path}"' -f -a ${name} `), name);
    }
    for (const { name } of options) assert.ok(fish.includes(`= "${path}"' -l ${name.slice(2)} `), `${path} ${name}`);
  }
});
