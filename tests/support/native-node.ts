import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { INSTALLATIONS } from './other-programs.ts';

const GLIBC = 'x86_64-conda-linux-gnu/sysroot/lib64';
const source = INSTALLATIONS.find((folder) => [GLIBC, 'bin/patchelf'].every((part) => existsSync(join(folder, part))));

export const lacksNativeNode = source === undefined && 'no Node that loads uWebSockets.js is installed';

/** Makes a Node that loads the copy of uWebSockets.js from npm: version 24, with glibc 2.38 or newer. Returns its path. */
export async function prepareNativeNode(folder: string): Promise<string> {
  const installation = source ?? '';
  const glibc = join(installation, GLIBC);
  const node = join(folder, 'node');
  await copyFile(join(installation, 'bin/node'), node);
  const loader = ['--set-interpreter', join(glibc, 'ld-linux-x86-64.so.2')];
  const libraries = ['--force-rpath', '--set-rpath', `${glibc}:${installation}/lib`];
  await promisify(execFile)(join(installation, 'bin/patchelf'), [...loader, ...libraries, node]);
  return node;
}
