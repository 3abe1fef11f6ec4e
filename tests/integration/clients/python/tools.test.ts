import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openScratchFolder } from '../../../../testbed/stack/scratch-folder.ts';
import { lacks, pythonTool } from '../../../support/python/interpreter.ts';

const skip = lacks('MicroPython');

function run(tool: string, args: readonly string[], cwd = '.'): string {
  const { status, stdout, stderr } = spawnSync(pythonTool(tool), args, { cwd, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

test('ruff accepts all Python, and its format', { skip }, () => {
  run('ruff', ['check', '.']);
  run('ruff', ['format', '--diff', '.']);
});

test('mypy accepts the client and its example', { skip }, () => {
  const files = ['clients/python/telltale.py', 'clients/python/examples/thermometer.py'];
  run('mypy', ['--strict', '--cache-dir=.cache/mypy', ...files]);
});

test('pip installs the client from its folder', { skip }, async () => {
  await using folder = await openScratchFolder(tmpdir(), 'telltale-pip-');
  await cp('clients/python', join(folder.path, 'source'), { recursive: true });
  const offline = ['--no-index', '--no-build-isolation', '--no-deps'];
  run('python', ['-m', 'pip', 'install', ...offline, '--target', 'site', './source'], folder.path);
  const name = run('python', ['-c', 'import telltale; print(telltale.Device.__name__)'], join(folder.path, 'site'));
  assert.equal(name, 'Device\n');
});
