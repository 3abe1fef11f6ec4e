import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BootstrapFailure } from '../bootstrap/failure.mjs';
import { installModules } from '../bootstrap/install-modules.mjs';
import { runCommand } from '../bootstrap/run-command.mjs';

/** Bundles @telltale/client with the parts of core/ that it uses. Only the client's own declarations are kept. */
export async function buildClient(root) {
  const client = join(root, 'clients', 'js');
  const [dist, types] = [join(client, 'dist'), join(client, 'dist', 'types')];
  rmSync(dist, { recursive: true, force: true });
  const args = [join(root, 'node_modules', 'typescript-7', 'bin', 'tsc'), '-p', client];
  if ((await runCommand(process.execPath, args)) !== 0) throw new BootstrapFailure('The client cannot be compiled.');
  cpSync(join(types, 'clients', 'js', 'src'), dist, { recursive: true });
  rmSync(types, { recursive: true });
  const { build } = await import('esbuild');
  await build({
    absWorkingDir: root,
    entryPoints: [join(client, 'src', 'index.ts')],
    outdir: dist,
    bundle: true,
    format: 'esm',
    target: 'es2022',
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  await installModules(root);
  await buildClient(root);
}
