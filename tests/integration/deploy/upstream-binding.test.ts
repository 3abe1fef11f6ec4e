import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

const run = promisify(execFile);
/** A bound function reads as native code. */
const NATIVE = 'module.exports = { App: Object.bind(null) };';
const DOCUMENTED = /^npm install .*(?=https:)/m.exec(readFileSync('docs/security.md', 'utf8'))?.[0] ?? 'false';
const IN_IMAGE =
  /^RUN (if \[ -n "\$UWS_ARCHIVE".*?fi)$/ms.exec(readFileSync('deploy/docker/Dockerfile', 'utf8'))?.[1] ?? 'false';

/**
 * Runs an installation command in a project that has the copy from npm, and describes the server that Telltale then loads.
 * A local archive with this `source` stands in for the upstream release.
 */
async function describeAfter(command: string, source: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), 'telltale-upstream-'));
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const env = {
    ...Object.fromEntries(inherited),
    npm_config_offline: 'true',
    npm_config_audit: 'false',
    npm_config_cache: join(cwd, 'cache'),
    UWS_ARCHIVE: join(cwd, 'upstream.tgz'),
  };
  const exports = { '.': './uws.js' };
  const files = {
    'copy/package.json': JSON.stringify({ name: 'uwebsockets', version: '3.0.6', exports }),
    'copy/uws.js': NATIVE,
    'upstream/package.json': JSON.stringify({ name: 'uWebSockets.js', version: '20.71.0', exports }),
    'upstream/uws.js': source,
    'package.json': JSON.stringify({ type: 'module', dependencies: { 'uWebSockets.js': 'file:copy.tgz' } }),
  };
  try {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(cwd, name)), { recursive: true });
      await writeFile(join(cwd, name), text);
    }
    await copyFile('dist/platform/http/load-binding.js', join(cwd, 'load-binding.js'));
    await run('sh', ['-ec', `tar czf copy.tgz copy; tar czf upstream.tgz upstream; npm install; ${command}`], {
      cwd,
      env,
    });
    const script = `import('./load-binding.js').then((module) => console.log(module.loadUwsBinding('auto').description))`;
    return (await run(process.execPath, ['-e', script], { cwd, env })).stdout;
  } finally {
    await rm(cwd, { recursive: true });
  }
}

test('the upstream release is preferred after the documented command', async () => {
  assert.match(
    await describeAfter(`${DOCUMENTED}$UWS_ARCHIVE`, NATIVE),
    /^the upstream release 20\.71\.0 .*node_modules\/uWebSockets\.js-upstream /,
  );
});

test('the release workflow tests the archive that the manual names', () => {
  const archiveIn = (file: string) => /https:\S+uWebSockets\.js\/archive\S+/.exec(readFileSync(file, 'utf8'))?.[0];
  assert.equal(archiveIn('.github/workflows/release.yml'), archiveIn('docs/security.md') ?? 'none');
});

test('an upstream release that cannot be loaded gives way to node:http, not to the copy', async () => {
  assert.match(
    await describeAfter(`${DOCUMENTED}$UWS_ARCHIVE`, `throw new Error('needs Node 22')`),
    /^node:http instead of uWebSockets\.js-upstream, .*needs Node 22/,
  );
});

test("the Dockerfile's step replaces the copy only if its argument is set, and fails on an unusable archive", async () => {
  assert.match(
    await describeAfter(`UWS_ARCHIVE=; ${IN_IMAGE}`, NATIVE),
    /^a third party's unverified copy .*uwebsockets@3\.0\.6 from npm/,
  );
  assert.match(
    await describeAfter(IN_IMAGE, NATIVE),
    /^the upstream release 20\.71\.0 .*node_modules\/uWebSockets\.js /,
  );
  await assert.rejects(describeAfter(IN_IMAGE, `throw new Error('needs Node 22')`), { stderr: /needs Node 22/ });
});
