import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const RUN_SCRIPT = pathToFileURL(resolve('scripts/bootstrap/run-script.mjs')).href;
const FILES = {
  'package.json': '{ "type": "module" }',
  'telltale.js': `import { runSupervisor } from '${RUN_SCRIPT}';
    process.exitCode = await runSupervisor(import.meta.dirname, process.argv.slice(2));`,
  'runtime/process/small-memory.js': `export const SUPERVISOR_MEMORY_OPTIONS =
    { nodeOptions: ['--optimize-for-size'], env: { ADDED: 'default', CHOSEN: 'default' } };`,
  'scripts/start.js': `import { readFileSync } from 'node:fs';
    const { pid, execArgv, argv, env } = process;
    const startedWith = readFileSync('/proc/self/environ', 'utf8').split('\\0');
    console.log(JSON.stringify({ pid, execArgv, args: argv.slice(2), env, startedWith }));`,
};

test("the supervisor starts with its memory options, and passes on only the user's environment", async () => {
  await using dist = await mkdtempDisposable(join(tmpdir(), 'telltale-supervisor-'));
  for (const [name, text] of Object.entries(FILES)) {
    await mkdir(dirname(join(dist.path, name)), { recursive: true });
    await writeFile(join(dist.path, name), text);
  }
  const env = { CHOSEN: 'user' };
  const running = promisify(execFile)(process.execPath, [join(dist.path, 'telltale.js'), '--small'], { env });
  const { startedWith, ...seen } = JSON.parse((await running).stdout) as { startedWith: string[] };
  assert.deepEqual(seen, { pid: running.child.pid, execArgv: ['--optimize-for-size'], args: ['--small'], env });
  assert.ok(startedWith.includes('ADDED=default') && startedWith.includes('CHOSEN=user'));
});
