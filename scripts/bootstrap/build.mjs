import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BootstrapFailure } from './failure.mjs';
import { runCommand } from './run-command.mjs';
import { outputOf, SOURCES } from './sources.mjs';

/** Build output and dependencies of nested packages, such as the JavaScript client. */
const IGNORED_FOLDERS = new Set(['dist', 'node_modules']);
/** Inputs of the console build. */
const CONSOLE_INPUTS = /^(?:console|contracts|core|clients|package-lock\.json)(?:\/|$)/;
const CONFIGURATION = ['tsconfig.json', 'package-lock.json'];
/** Inputs of the single-file bundles. */
const BUNDLE_INPUTS = /^(?!console|generate|measure|sql|testbed|tests)/;
const COPIED = /^(?!console\/|.*tsconfig).*\.(lua|sql|json|mjs|tsv|br)$/;

function listFiles(root, folder) {
  let entries;
  try {
    entries = readdirSync(join(root, folder), { withFileTypes: true });
  } catch {
    return [];
  }
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return [path];
    return IGNORED_FOLDERS.has(entry.name) ? [] : listFiles(root, path);
  });
}

function describeSources(root) {
  const files = [...SOURCES.flatMap((folder) => listFiles(root, folder)), ...CONFIGURATION];
  return Object.fromEntries(
    files.map((file) => {
      const { mtimeMs, size } = statSync(join(root, file));
      return [file, `${mtimeMs}:${size}`];
    }),
  );
}

function readDescription(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return {};
  }
}

/** Incremental build: compiles changed sources into dist/ and copies changed assets. */
export async function build(root) {
  const dist = join(root, 'dist');
  const descriptionPath = join(dist, '.telltale-build');
  const built = readDescription(descriptionPath);
  const sources = describeSources(root);
  if (JSON.stringify(built) === JSON.stringify(sources)) return;
  console.error('Building...');
  // Dynamic import: a fresh clone has no node_modules yet when this module loads.
  const { compile } = await import('./compile.mjs');
  rmSync(descriptionPath, { force: true });
  const isConfigChanged = CONFIGURATION.some((file) => built[file] !== sources[file]);
  if (isConfigChanged) rmSync(dist, { recursive: true, force: true });
  const changed = Object.keys(sources).filter((file) => isConfigChanged || built[file] !== sources[file]);
  for (const file of Object.keys(built).filter((name) => !(name in sources)))
    rmSync(join(dist, outputOf(file) ?? file), { force: true });
  const isConsoleChanged = isConfigChanged || isConsoleStale(dist, built, sources);
  await Promise.all([
    compile(
      root,
      dist,
      changed.filter((file) => outputOf(file) !== undefined),
    ),
    isConsoleChanged && buildConsole(root),
  ]);
  for (const file of changed.filter((name) => COPIED.test(name) && !CONFIGURATION.includes(name))) {
    mkdirSync(dirname(join(dist, file)), { recursive: true });
    cpSync(join(root, file), join(dist, file));
  }
  if (isConfigChanged || changed.some((file) => BUNDLE_INPUTS.test(file))) {
    const { bundle } = await import('./bundle.mjs');
    await bundle(dist);
  }
  // Stop esbuild's service process, which would otherwise live as long as this one.
  await (await import('esbuild')).stop();
  writeFileSync(descriptionPath, JSON.stringify(sources));
}

function isConsoleStale(dist, built, sources) {
  const describe = (files) => JSON.stringify(Object.entries(files).filter(([name]) => CONSOLE_INPUTS.test(name)));
  return !existsSync(join(dist, 'site', 'index.html')) || describe(built) !== describe(sources);
}

async function buildConsole(root) {
  const vite = join(root, 'node_modules', 'vite', 'bin', 'vite.js');
  const args = [vite, 'build', '--config', 'console/vite.config.ts', '--logLevel', 'warn'];
  const code = await runCommand(process.execPath, args, { cwd: root });
  if (code !== 0) throw new BootstrapFailure('The console cannot be built: see the messages above.');
}
