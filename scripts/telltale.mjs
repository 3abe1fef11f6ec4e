#!/usr/bin/env node
import { existsSync, readFileSync } from 'node:fs';
import module from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { BootstrapFailure } from './bootstrap/failure.mjs';
import { explainUnsupportedNode } from './bootstrap/node-version.mjs';
import { programIn } from './bootstrap/sources.mjs';

/**
 * Entry point of the `telltale` command. An installed package is prebuilt; a clone builds on demand. Does not change
 * the working directory.
 */
const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');
const isClone = existsSync(join(root, 'package-lock.json'));
const [command, ...args] = process.argv.slice(2);
/** The gateway has its own entry point, because the command line's modules would not fit its memory budget. */
const runsGateway =
  command === 'gateway' && /^(run$|-|$)/.test(args[0] ?? '') && !args.includes('--help') && !args.includes('-h');
const rollsBack = command === 'migrate' && args.some((arg) => /^--to(=|$)/.test(arg));

/** Installs dependencies and builds if needed; silent if everything is up to date. */
async function prepareClone() {
  const { installModules } = await import('./bootstrap/install-modules.mjs');
  await installModules(root);
  const { build } = await import('./bootstrap/build.mjs');
  await build(root);
  process.env.TELLTALE_DEV_DIR ||= join(root, '.telltale');
}

async function requireRedisServer() {
  const { requireSystemPackages, systemPackages } = await import('./bootstrap/system-packages.mjs');
  await requireSystemPackages([systemPackages.redis]);
}

/** `telltale move` has its own entry point, because it opens the embedded stores. */
async function moveInstallation() {
  if (existsSync(join(process.env.TELLTALE_DEV_DIR || '.telltale', 'redis'))) await requireRedisServer();
  await import(pathToFileURL(programIn(dist, 'scripts/move.js')).href);
}

/** Backup, restore and rollback have their own entry point, because they start the embedded stores if these are stopped. */
async function runWithEmbeddedStores() {
  const { hasExternalRedis } = await import('./bootstrap/system-packages.mjs');
  if (!hasExternalRedis() && !args.some((arg) => /^(-h|--help|--check|--secrets-only)$/.test(arg)))
    await requireRedisServer();
  await import(pathToFileURL(programIn(dist, 'scripts/backup.js')).href);
}

/** The same as `npm start` in a clone. */
async function startPlatform() {
  const { hasExternalRedis } = await import('./bootstrap/system-packages.mjs');
  if (!hasExternalRedis()) await requireRedisServer();
  const { runSupervisor } = await import('./bootstrap/run-script.mjs');
  process.exitCode = await runSupervisor(dist, args);
}

try {
  const unsupported = explainUnsupportedNode(process.versions.node);
  if (unsupported !== undefined) throw new BootstrapFailure(unsupported);
  if (isClone && command !== '--version') await prepareClone();
  if (command === '--version') console.log(JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version);
  else if (command === 'start') await startPlatform();
  else if (command === 'move') await moveInstallation();
  else if (command === 'backup' || command === 'restore' || rollsBack) await runWithEmbeddedStores();
  else if (runsGateway) await import(pathToFileURL(programIn(dist, 'services/gateway/main.js')).href);
  else {
    if (isClone) process.setSourceMapsEnabled(true);
    // Caching compiled code speeds up short commands. Node's default cache is in the shared temporary folder, so avoid it.
    module.enableCompileCache(join(root, '.cache', 'compiled'));
    await import(pathToFileURL(programIn(dist, 'cli/main.js')).href);
  }
} catch (error) {
  if (!(error instanceof BootstrapFailure)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
