import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { outsideEnvironment } from '../../../testbed/stack/outside-environment.ts';

/** Runs the install step, with the real npm, in a project that has one local dependency. */
function install(t: TestContext, postinstall: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'telltale-install-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const write = (file: string, content: object) => writeFileSync(join(cwd, file), JSON.stringify(content));
  const dependencies = { local: 'file:local' };
  mkdirSync(join(cwd, 'local'));
  write('local/package.json', { name: 'local', version: '1.0.0' });
  write('package.json', { dependencies, scripts: { postinstall } });
  write('package-lock.json', {
    lockfileVersion: 3,
    packages: {
      '': { dependencies },
      local: { version: '1.0.0' },
      'node_modules/local': { resolved: 'local', link: true },
    },
  });
  const module = pathToFileURL(resolve('scripts/bootstrap/install-modules.mjs')).href;
  const code = `import(${JSON.stringify(module)}).then(({ installModules }) => installModules('.'))`;
  const env = outsideEnvironment({ npm_config_dry_run: 'true', npm_config_offline: 'true' });
  return { cwd, ...spawnSync(process.execPath, ['--eval', code], { cwd, env, encoding: 'utf8' }) };
}

test('a setup step that succeeds prints one line, and installs even under npm pack --dry-run', (t) => {
  const { cwd, status, stdout, stderr } = install(t, 'echo progress; echo warning >&2');
  assert.deepEqual([status, stdout, stderr], [0, '', 'Installing npm packages (npm ci)...\n']);
  assert.ok(existsSync(join(cwd, 'node_modules/local/package.json')));
});

test('a setup step that fails prints its whole log in order', (t) => {
  const { status, stdout, stderr } = install(t, 'echo progress; echo disk full >&2; exit 1');
  assert.deepEqual([status, stdout], [1, '']);
  assert.match(stderr, /\nprogress\ndisk full\n.*npm ci failed/s);
});
