import { execFile } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build, type Plugin } from 'esbuild';
import { z } from 'zod';

const run = promisify(execFile);

/** What is compiled: the services, and what registers devices and sends for them. */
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
const TREE = [...PROGRAMS, 'sql', 'package.json', 'package-lock.json', '.npmrc', 'tsconfig.json'];
const NOT_NEEDED = ['scripts/bench', 'scripts/backtest', 'scripts/dlq', 'scripts/image', 'scripts/init'];
const BESIDE_CODE = /\.(lua|json|mjs|tsv)$/;

const lockSchema = z.object({
  packages: z.record(z.string(), z.object({ version: z.string().optional(), dev: z.boolean().optional() })),
});

/** The compiled programs of an earlier commit. */
export interface EarlierBuild extends AsyncDisposable {
  readonly tree: string;
}

/** False in a shallow clone, or where there is no repository. */
export async function hasCommit(commit: string): Promise<boolean> {
  return await run('git', ['cat-file', '-e', `${commit}^{commit}`]).then(
    () => true,
    () => false,
  );
}

export async function buildCommit(commit: string): Promise<EarlierBuild> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-earlier-'));
  const dispose = () => rm(folder, { recursive: true, force: true });
  try {
    const archive = join(folder, 'tree.tar');
    const { stdout: present } = await run('git', ['ls-tree', '--name-only', commit]);
    const parts = present.split('\n').filter((name) => TREE.includes(name));
    await run('git', ['archive', '--output', archive, commit, ...parts]);
    await run('tar', ['-xf', archive, '-C', folder]);
    await linkModules(folder);
    await compile(folder);
    return { tree: join(folder, 'dist'), [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

const NPM_OPTIONS = ['--omit=dev', '--no-audit', '--no-fund'];
/** `node_modules/pg` and `node_modules/@fastify/cookie`, but no package within another one. */
const TOP = /^node_modules\/((?:@[^/]+\/)?[^/]+)$/;

/** Packages that are here in the same version are used from here: npm would take ten seconds of a processor for all of them. */
async function linkModules(folder: string): Promise<void> {
  const [theirs, ours] = await Promise.all([loadPackages(folder), loadPackages('.')]);
  const needed = Object.entries(theirs).filter(([path, { dev }]) => path !== '' && dev !== true);
  const others = needed.filter(([path, { version }]) => ours[path]?.version !== version);
  if (!others.every(([path]) => TOP.test(path))) {
    await run('npm', ['ci', ...NPM_OPTIONS], { cwd: folder });
    return;
  }
  for (const [path] of needed.filter(([path]) => TOP.test(path) && existsSync(path))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(resolve(path), join(folder, path));
  }
  if (others.length === 0) return;
  const apart = join(folder, 'apart');
  mkdirSync(apart);
  writeFileSync(join(apart, 'package.json'), '{}');
  const specifiers = others.map(([path, { version = '' }]) => `${TOP.exec(path)?.[1] ?? ''}@${version}`);
  await run('npm', ['install', '--no-save', ...NPM_OPTIONS, ...specifiers], { cwd: apart });
  for (const [path] of others) {
    rmSync(join(folder, path), { force: true });
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(join(apart, path), join(folder, path));
  }
}

async function loadPackages(folder: string): Promise<z.infer<typeof lockSchema>['packages']> {
  return lockSchema.parse(JSON.parse(await readFile(join(folder, 'package-lock.json'), 'utf8'))).packages;
}

/** Each source becomes a program of its own, which imports the others as they are called then. */
const asCompiled: Plugin = {
  name: 'as-compiled',
  setup: (builder) => {
    builder.onResolve({ filter: /^\.\.?\// }, ({ kind, path }) =>
      kind === 'entry-point' ? undefined : { path: path.replace(/\.ts$/, '.js'), external: true },
    );
  },
};

/** Without the checks of the compiler that builds dist/: the commit passed them in its time. That takes a twentieth of the time. */
async function compile(folder: string): Promise<void> {
  const isNeeded = (path: string) => path.endsWith('.ts') && !NOT_NEEDED.some((part) => path.startsWith(`${part}/`));
  const programs = PROGRAMS.filter((part) => existsSync(join(folder, part)));
  await build({
    absWorkingDir: folder,
    entryPoints: programs.flatMap((part) => listFiles(folder, part)).filter(isNeeded),
    ...{ outdir: 'dist', outbase: '.', format: 'esm', platform: 'node', target: 'node20' },
    ...{ bundle: true, packages: 'external', plugins: [asCompiled], logLevel: 'warning' },
  });
  const filter = (path: string) => BESIDE_CODE.test(path) || lstatSync(path).isDirectory();
  for (const part of programs) cpSync(join(folder, part), join(folder, 'dist', part), { recursive: true, filter });
}

function listFiles(folder: string, part: string): readonly string[] {
  return readdirSync(join(folder, part), { recursive: true, encoding: 'utf8' }).map((path) => join(part, path));
}
