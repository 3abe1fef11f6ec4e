import { cp, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { BUNDLES } from '../../scripts/bootstrap/sources.mjs';

export interface InstalledTree extends AsyncDisposable {
  /** Of the compiled programs. */
  readonly tree: string;
  /** The command line in it. */
  readonly program: string;
}

async function linkAllExcept(prefix: string, from: string, to: string): Promise<void> {
  for (const name of await readdir(from)) {
    if (!name.startsWith(prefix)) await symlink(resolve(from, name), join(to, name));
  }
}

/** A folder with our programs and all their packages, but with this in place of uWebSockets.js. */
export async function installWithBinding(source: string): Promise<InstalledTree> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-binding-'));
  const tree = join(folder, 'dist', BUNDLES);
  // Copies, because Node resolves packages from a program's real path.
  for (const part of ['cli', 'services/ingest', 'services/broadcaster']) {
    const filter = (file: string): boolean => !file.endsWith('.map');
    await cp(join('dist', BUNDLES, part), join(tree, part), { recursive: true, filter });
  }
  await linkAllExcept(BUNDLES, 'dist', join(folder, 'dist'));
  await cp('package.json', join(folder, 'package.json'));
  const modules = join(folder, 'node_modules');
  await mkdir(join(modules, 'uWebSockets.js'), { recursive: true });
  await linkAllExcept('uWebSockets.js', 'node_modules', modules);
  await writeFile(join(modules, 'uWebSockets.js', 'package.json'), '{"name": "uWebSockets.js", "main": "index.js"}');
  await writeFile(join(modules, 'uWebSockets.js', 'index.js'), source);
  return {
    tree,
    program: join(tree, 'cli/main.js'),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  };
}
