import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { z } from 'zod';
import { VERSION } from '../../platform/version.ts';
import { startProcess } from '../../runtime/process/running-process.ts';
import { endWithTests } from './end-with-tests.ts';
import { eventually } from './eventually.ts';
import { outsideEnvironment } from '../../testbed/stack/outside-environment.ts';
import { findPlatformPorts } from './platform-ports.ts';

const run = promisify(execFile);
const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 20_000;
/** From a reading to its alert, on a machine that runs other tests. */
const ALERT_DEADLINE_MS = 60_000;
const RULE = {
  kind: 'threshold',
  id: 'too-warm',
  scope: { devices: ['my-sensor'], metrics: ['temperature'] },
  severity: 'Minor',
  headline: 'Too warm',
  when: 'above',
  limit: 30,
  clear_limit: 28,
};

const manifestSchema = z.object({
  bin: z.object({ telltale: z.string() }),
  dependencies: z.record(z.string(), z.string()),
});
const packedSchema = z.tuple([z.looseObject({ filename: z.string() })]);

/** A folder outside the clone in which the package is installed. */
export class InstalledPackage {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  async listFiles(): Promise<readonly string[]> {
    const files = await readdir(join(this.folder, 'node_modules', 'telltale'), { recursive: true });
    return files.filter((file) => !file.startsWith('node_modules')).sort();
  }

  /** `npx telltale start`, a device, a rule, a reading, an alert. */
  async raiseAlert(): Promise<void> {
    const { folder: cwd } = this;
    const env = outsideEnvironment(await findPlatformPorts());
    const program = join(cwd, 'node_modules', '.bin', 'telltale');
    const telltale = async (...args: readonly string[]) => (await run(program, args, { cwd, env })).stdout.trim();
    assert.equal(await telltale('--version'), VERSION);
    const platform = await startProcess({
      name: 'telltale start',
      // What npx runs, which would keep our signal to itself.
      command: program,
      args: ['start', '--no-sim'],
      cwd,
      env,
    });
    endWithTests(platform);
    try {
      await eventually(() => assert.match(platform.lastLines().join('\n'), /Telltale is ready/), READY_DEADLINE_MS);
      const add = ['devices', 'add', 'my-sensor', '--new-key', 'my-sensor.pem', '--lat', '19', '--lon', '-99'];
      const added = await run('npx', ['--no-install', 'telltale', ...add], { cwd, env });
      const apiKey = added.stdout.trim();
      await writeFile(join(cwd, 'too-warm.json'), JSON.stringify(RULE));
      await telltale('rules', 'apply', 'too-warm.json');
      Object.assign(env, { API_KEY: apiKey });
      await eventually(async () => {
        assert.match(await telltale('send', 'my-sensor', 'temperature', '45', 'Cel', '--key', 'my-sensor.pem'), /^202/);
        assert.match(await telltale('alerts', 'list'), /Too warm: too-warm at my-sensor/);
      }, ALERT_DEADLINE_MS);
    } finally {
      await platform.stop(STOP_DEADLINE_MS, 'SIGINT');
    }
  }
}

/**
 * A clone of the repository, in a folder of its own, with what is not committed yet. What is compiled here is not compiled anew there,
 * for half a minute of a processor, but for one program: whoever runs the tests in a new clone has seen that all of it can be.
 */
async function cloneRepository(clone: string): Promise<void> {
  await mkdir(clone);
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { stdout } = await run('git', list, { maxBuffer: 64 * 1024 * 1024 });
  const files = stdout.split('\0').filter((file) => file !== '' && existsSync(file));
  for (let first = 0; first < files.length; first += 1000)
    await run('cp', ['--archive', '--parents', ...files.slice(first, first + 1000), clone]);
  await run('cp', ['--archive', 'dist', clone]);
  await rm(join(clone, 'dist/bundles'), { recursive: true });
  await utimes(join(clone, 'scripts/start.ts'), new Date(), new Date());
}

/**
 * Makes `npm ci` in package scripts below this folder link our packages, since installing them takes a minute of CPU. npm puts the
 * `node_modules/.bin` of every parent folder on a script's PATH.
 */
async function linkModulesOnInstall(folder: string): Promise<void> {
  const bin = join(folder, 'node_modules', '.bin');
  await mkdir(bin, { recursive: true });
  await symlink(resolve('node_modules'), join(folder, 'installed'));
  await writeFile(join(bin, 'npm'), '#!/bin/sh\n[ "$1" = ci ] && ln -s ../installed node_modules\n', { mode: 0o755 });
}

/** Runs `npm pack` in a clone without node_modules, and returns the path of the tarball. */
export async function packRepository(into: string): Promise<string> {
  const clone = join(into, 'source', 'clone');
  await linkModulesOnInstall(dirname(clone));
  await cloneRepository(clone);
  const args = ['pack', '--json', '--pack-destination', into];
  const { stdout } = await run('npm', args, { cwd: clone, env: outsideEnvironment() });
  return join(into, packedSchema.parse(JSON.parse(stdout))[0].filename);
}

/** As `npm install` does it, but with the packages that are here: it would fetch them for minutes of a busy machine. */
export async function installPackage(file: string): Promise<InstalledPackage> {
  const app = await mkdtemp(join(dirname(file), 'app-'));
  const modules = join(app, 'node_modules');
  const ours = join(modules, 'telltale');
  await mkdir(join(modules, '.bin'), { recursive: true });
  await mkdir(ours);
  await run('tar', ['--extract', '--gzip', '--strip-components=1', '--file', file, '--directory', ours]);
  const { bin, dependencies } = manifestSchema.parse(JSON.parse(await readFile(join(ours, 'package.json'), 'utf8')));
  await symlink(join(ours, bin.telltale), join(modules, '.bin', 'telltale'));
  for (const name of Object.keys(dependencies)) {
    await mkdir(dirname(join(modules, name)), { recursive: true });
    await symlink(resolve('node_modules', name), join(modules, name));
  }
  return new InstalledPackage(app);
}
