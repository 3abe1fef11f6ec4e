import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { minify as minifyCode } from 'terser';
import { BootstrapFailure } from '../bootstrap/failure.mjs';
import { pruneModules } from './prune-modules.mjs';
import { findReachable } from './reachable-files.mjs';

/** Command-line tools included in the image alongside the services, if the build has them. */
const TOOLS = [
  'cli/main.js',
  'firmware-sim/main.js',
  'scripts/admin.js',
  'scripts/backtest.js',
  'scripts/broker-logins.js',
  'scripts/demo.js',
  'scripts/dlq.js',
  'scripts/init.js',
  'scripts/migrate.js',
  'scripts/mqtt-tls.js',
  'scripts/token.js',
  'services/gateway/main.js',
];
/** The console's static files, which the API serves. */
const SITE = 'dist/site';
/** Non-program files in the image: the console, the migrations, the demo rules, the health check and the licence. */
const OTHER_FILES = [
  SITE,
  'dist/sql/functions',
  'dist/sql/migrations',
  'deploy/demo/rules.json',
  'deploy/docker/ready.sh',
  'LICENSE',
];
/**
 * Comments and whitespace are removed, and local variables get short names. Functions, classes and a module's own names
 * keep theirs, for stack traces. Lines stay short, so that a line number locates the code and Node can quote it in an uncaught error.
 */
const MINIFICATION = {
  module: true,
  ecma: 2020,
  compress: false,
  mangle: { module: false, toplevel: false, keep_fnames: true, keep_classnames: true },
  format: { comments: false, max_line_len: 120 },
};

function copy(root, tree, file) {
  mkdirSync(join(tree, dirname(file)), { recursive: true });
  cpSync(join(root, file), join(tree, file), { recursive: true });
}

/** Fails the build if production code imports a dev dependency, which the image would lack. */
function requireProductionDependencies(packages, { dependencies }) {
  for (const [name, file] of packages) {
    if (name in dependencies) continue;
    throw new BootstrapFailure(`${file} imports ${name}, which is not a production dependency: see package.json.`);
  }
}

/** Copies the installed production dependencies, skipping optional packages for other platforms. */
function copyModules(root, tree) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  for (const [path, { dev }] of Object.entries(packages)) {
    if (path === '' || dev === true || !existsSync(join(root, path))) continue;
    // Nested packages have their own lockfile entries.
    const within = join(root, path, 'node_modules');
    cpSync(join(root, path), join(tree, path), { recursive: true, filter: (file) => file !== within });
  }
}

async function minify(path) {
  const { code } = await minifyCode(readFileSync(path, 'utf8'), structuredClone(MINIFICATION));
  writeFileSync(path, code);
}

function sizeOf(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
}

/** Writes the production tree into an empty folder: compiled programs, migrations and dependencies. */
async function buildTree(root, tree) {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const dist = join(root, 'dist');
  mkdirSync(tree, { recursive: true });
  if (readdirSync(tree).length > 0) throw new BootstrapFailure(`${tree} is not empty.`);
  const { SERVICES } = await import(pathToFileURL(join(dist, 'contracts/services.js')).href);
  const services = Object.values(SERVICES).map(({ program }) => program);
  const programs = [...services, ...TOOLS.filter((program) => existsSync(join(dist, program)))];
  const { files, packages } = findReachable(dist, programs);
  requireProductionDependencies(packages, manifest);

  copyModules(root, tree);
  pruneModules(join(tree, 'node_modules'));
  for (const file of [...files.map((name) => join('dist', name)), ...OTHER_FILES]) copy(root, tree, file);
  await Promise.all(files.filter((name) => name.endsWith('.js')).map((name) => minify(join(tree, 'dist', name))));
  const { name, version, license, type, engines } = manifest;
  // platform/version.ts needs this export.
  const reduced = { name, version, license, type, engines, exports: { './package.json': './package.json' } };
  writeFileSync(join(tree, 'package.json'), `${JSON.stringify(reduced, null, 2)}\n`);
  return {
    programs,
    dist_bytes: sizeOf(join(tree, 'dist')) - sizeOf(join(tree, SITE)),
    site_bytes: sizeOf(join(tree, SITE)),
    modules_bytes: sizeOf(join(tree, 'node_modules')),
    total_bytes: sizeOf(tree),
  };
}

try {
  const [tree] = process.argv.slice(2);
  if (tree === undefined) throw new BootstrapFailure('Usage: node scripts/image/build-tree.mjs <empty folder>');
  const root = fileURLToPath(new URL('../..', import.meta.url));
  console.log(JSON.stringify(await buildTree(root, resolve(tree))));
} catch (error) {
  if (!(error instanceof BootstrapFailure)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
