import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { runCommand } from './run-command.mjs';

/** Folder for programs that are unpacked because the user cannot install them. */
function programsFolder() {
  return resolve(process.env.TELLTALE_DEV_DIR || '.telltale', 'programs');
}

/** Adds previously unpacked programs to PATH. */
export function useUnpackedPrograms() {
  const bin = join(programsFolder(), 'bin');
  if (existsSync(bin)) process.env.PATH = `${bin}${delimiter}${process.env.PATH ?? ''}`;
}

/** Lists the packages that apt would install: the named one and its missing dependencies. */
function listMissing(name) {
  const { stdout } = spawnSync('apt-get', ['--simulate', '--no-install-recommends', 'install', name], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
  });
  return [...(stdout ?? '').matchAll(/^Inst (\S+)/gm)].map(([, missing]) => missing);
}

/**
 * Unpacks a Debian package and its missing libraries into the data folder, without root. Returns whether the program
 * runs.
 */
export async function unpackProgram({ debian, program }) {
  const folder = programsFolder();
  const packages = listMissing(debian);
  if (packages.length === 0) return false;
  mkdirSync(join(folder, 'bin'), { recursive: true, mode: 0o700 });
  const downloads = mkdtempSync(join(folder, 'download-'));
  const tree = join(folder, debian);
  try {
    if ((await runCommand('apt-get', ['download', ...packages], { cwd: downloads })) !== 0) return false;
    for (const file of readdirSync(downloads)) {
      if ((await runCommand('dpkg-deb', ['--extract', join(downloads, file), tree])) !== 0) return false;
    }
  } finally {
    rmSync(downloads, { recursive: true, force: true });
  }
  const libraries = ['usr/lib', 'lib'].flatMap((path) => {
    const at = join(tree, path);
    return existsSync(at)
      ? readdirSync(at)
          .filter((name) => name.includes('-linux-'))
          .map((name) => join(at, name))
      : [];
  });
  const start = join(folder, 'bin', program);
  const quoted = (text) => `'${text.replaceAll("'", `'\\''`)}'`;
  writeFileSync(
    start,
    `#!/bin/sh\nLD_LIBRARY_PATH=${quoted(libraries.join(':'))} exec ${quoted(join(tree, 'usr/bin', program))} "$@"\n`,
  );
  chmodSync(start, 0o755);
  useUnpackedPrograms();
  return spawnSync(start, ['--version']).status === 0;
}
