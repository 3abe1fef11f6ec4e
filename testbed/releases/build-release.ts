import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build, type Plugin } from 'esbuild';
import { z } from 'zod';
import { PREVIOUS_RELEASE, RELEASE_COMMITS } from './releases.ts';

const run = promisify(execFile);

const CACHE = '.cache/releases';

/** The folders that are compiled. */
const PROGRAMS = [
  'core',
  'contracts',
  'platform',
  'control',
  'services',
  'cli',
  'runtime',
  'clients',
  'firmware-sim',
  'scripts',
];
const TREE = [...PROGRAMS, 'sql', 'deploy', 'package.json', 'package-lock.json', '.npmrc', 'tsconfig.json'];
const NOT_NEEDED = ['scripts/bench', 'scripts/backtest', 'scripts/dlq', 'scripts/image', 'scripts/init'];
const BESIDE_CODE = /\.(lua|json|mjs|tsv|br)$/;

const packageSchema = z.object({
  version: z.string().optional(),
  dev: z.boolean().optional(),
  optional: z.boolean().optional(),
});
const lockSchema = z.object({ packages: z.record(z.string(), packageSchema) });

/** The full hash of a release or any Git revision. Undefined if the clone is shallow, or there is no repository. */
export async function findCommit(release: string): Promise<string | undefined> {
  const revision = new Map(Object.entries(RELEASE_COMMITS)).get(release) ?? release;
  return await run('git', ['rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`]).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}

/** Builds a release or a commit, unless its build is cached, and returns the folder of the compiled programs. */
export async function buildRelease(release: string): Promise<string> {
  const commit = await findCommit(release);
  if (commit === undefined) throw new Error(`${release} is not in the Git history: run "git fetch --unshallow"`);
  // A build links to the installed packages, so it is valid for one lock file, and one list of parts.
  const lockHash = createHash('sha256')
    .update(await readFile('package-lock.json'))
    .update(TREE.join())
    .digest('hex');
  const folder = resolve(CACHE, `${commit}-${lockHash.slice(0, 8)}`);
  if (!existsSync(folder))
    await buildAtomically(folder, async (draft) => {
      const { stdout: present } = await run('git', ['ls-tree', '--name-only', commit]);
      await extract(
        commit,
        draft,
        present.split('\n').filter((name) => TREE.includes(name)),
      );
      await linkModules(draft, await findModuleSource(release));
      await compile(draft);
    });
  return join(folder, 'dist');
}

/** Builds a whole commit with its own tools and packages, as its users do, and returns the checkout. */
export async function buildCheckout(commit: string): Promise<string> {
  const folder = resolve(CACHE, `${commit}-whole`);
  if (!existsSync(folder))
    await buildAtomically(folder, async (draft) => {
      console.error(`Building ${commit.slice(0, 8)} into ${CACHE}, which is needed only once...`);
      await extract(commit, draft, []);
      await run('npm', ['run', 'build'], { cwd: draft });
    });
  return folder;
}

async function extract(commit: string, folder: string, parts: readonly string[]): Promise<void> {
  const archive = join(folder, 'tree.tar');
  await run('git', ['archive', '--output', archive, commit, ...parts]);
  await run('tar', ['-xf', archive, '-C', folder]);
  await rm(archive);
}

/** The folder appears only once it is complete, so interrupted and concurrent builds are harmless. */
async function buildAtomically(folder: string, fill: (draft: string) => Promise<void>): Promise<void> {
  await mkdir(CACHE, { recursive: true });
  const draft = await mkdtemp(`${folder}.`);
  try {
    await fill(draft);
    await rename(draft, folder).catch((error: unknown) => {
      if (!existsSync(folder)) throw error;
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

/** Relative, so that the link survives the renaming of its folder. */
function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(relative(dirname(path), target), path);
}

const NPM_OPTIONS = ['--omit=dev', '--no-audit', '--no-fund'];
/** `node_modules/pg` and `node_modules/@fastify/cookie`, but no package within another one. */
const TOP = /^node_modules\/((?:@[^/]+\/)?[^/]+)$/;

/**
 * Returns the folder whose `node_modules` a release reuses. Older releases share almost all dependency versions with
 * `PREVIOUS_RELEASE`; any other commit reuses this checkout's.
 */
async function findModuleSource(release: string): Promise<string> {
  const isOlder = Object.hasOwn(RELEASE_COMMITS, release) && release !== PREVIOUS_RELEASE;
  return isOlder ? dirname(await buildRelease(PREVIOUS_RELEASE)) : '.';
}

function readInstalledVersion(folder: string): string | undefined {
  const manifest = join(folder, 'package.json');
  return existsSync(manifest) ? packageSchema.parse(JSON.parse(readFileSync(manifest, 'utf8'))).version : undefined;
}

/** Symlinks each dependency that `source` has at the locked version, and installs the rest. Much faster than `npm ci`. */
async function linkModules(folder: string, source: string): Promise<void> {
  const { packages } = lockSchema.parse(JSON.parse(await readFile(join(folder, 'package-lock.json'), 'utf8')));
  // Release 0.1.0 lists the embedded database among its development tools.
  const needed = Object.entries(packages)
    .filter(([path, { dev }]) => path !== '' && (dev !== true || path.includes('/@electric-sql/')))
    .filter(([path, { optional }]) => optional !== true || existsSync(join(source, path)));
  const others = needed.filter(([path, { version }]) => readInstalledVersion(join(source, path)) !== version);
  if (!others.every(([path]) => TOP.test(path))) {
    await run('npm', ['ci', ...NPM_OPTIONS], { cwd: folder });
    return;
  }
  for (const [path] of needed.filter(([path]) => TOP.test(path))) link(join(source, path), join(folder, path));
  if (others.length === 0) return;
  const apart = join(folder, 'apart');
  mkdirSync(apart);
  writeFileSync(join(apart, 'package.json'), '{}');
  const specifiers = others.map(([path, { version = '' }]) => `${TOP.exec(path)?.[1] ?? ''}@${version}`);
  await run('npm', ['install', '--no-save', ...NPM_OPTIONS, ...specifiers], { cwd: apart });
  for (const [path] of others) {
    rmSync(join(folder, path), { force: true });
    link(join(apart, path), join(folder, path));
  }
}

/** Compiles each source on its own, with its relative imports pointing to the compiled files. */
const asCompiled: Plugin = {
  name: 'as-compiled',
  setup: (builder) => {
    builder.onResolve({ filter: /^\.\.?\// }, ({ kind, path }) =>
      kind === 'entry-point' ? undefined : { path: path.replace(/\.ts$/, '.js'), external: true },
    );
  },
};

/** Skips the type check, which the commit has already passed. */
async function compile(folder: string): Promise<void> {
  const isNeeded = (path: string) => path.endsWith('.ts') && !NOT_NEEDED.some((part) => path.startsWith(`${part}/`));
  const programs = PROGRAMS.filter((part) => existsSync(join(folder, part)));
  await build({
    absWorkingDir: folder,
    entryPoints: programs.flatMap((part) => listFiles(folder, part)).filter(isNeeded),
    outdir: 'dist',
    outbase: '.',
    format: 'esm',
    platform: 'node',
    target: 'node26',
    bundle: true,
    packages: 'external',
    plugins: [asCompiled],
    logLevel: 'warning',
  });
  const filter = (path: string) => BESIDE_CODE.test(path) || lstatSync(path).isDirectory();
  for (const part of programs) cpSync(join(folder, part), join(folder, 'dist', part), { recursive: true, filter });
}

function listFiles(folder: string, part: string): readonly string[] {
  return readdirSync(join(folder, part), { recursive: true, encoding: 'utf8' }).map((path) => join(part, path));
}
