import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);
const LIBRARY = 'usr/lib/x86_64-linux-gnu/libtold.txt';

interface Package {
  readonly name: string;
  readonly depends?: string;
  readonly path: string;
  readonly content: string;
}

/** Makes the package, and answers how a repository lists it. */
async function makePackage(repository: string, { name, depends, path, content }: Package): Promise<string> {
  const tree = join(repository, `${name}-tree`);
  for (const file of [path, 'DEBIAN/control']) await mkdir(dirname(join(tree, file)), { recursive: true });
  const fields = [`Package: ${name}`, 'Version: 1', 'Architecture: all', 'Maintainer: a test', 'Description: a test'];
  const control = [...fields, ...(depends === undefined ? [] : [`Depends: ${depends}`]), ''].join('\n');
  await writeFile(join(tree, 'DEBIAN/control'), control);
  await writeFile(join(tree, path), content, { mode: 0o755 });
  const file = `${name}.deb`;
  await run('dpkg-deb', ['--build', '--root-owner-group', tree, join(repository, file)]);
  const bytes = await readFile(join(repository, file));
  const hash = createHash('sha256').update(bytes).digest('hex');
  return `${control}Filename: ./${file}\nSize: ${bytes.length}\nSHA256: ${hash}\n`;
}

/** A Debian of the test's own: one repository of files, and nothing installed. */
async function configureApt(folder: string, repository: string): Promise<string> {
  for (const path of ['state/lists/partial', 'cache/archives/partial'])
    await mkdir(join(folder, path), { recursive: true });
  await writeFile(join(folder, 'status'), '');
  await writeFile(join(folder, 'sources.list'), `deb [trusted=yes] file:${repository} ./\n`);
  const settings = {
    'Dir::State': join(folder, 'state'),
    'Dir::State::status': join(folder, 'status'),
    'Dir::Cache': join(folder, 'cache'),
    'Dir::Etc::sourcelist': join(folder, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'APT::Sandbox::User': 'root',
  };
  const path = join(folder, 'apt.conf');
  await writeFile(
    path,
    Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`),
  );
  return path;
}

test(
  'whoever cannot install a program has its package unpacked beside the data, with the libraries that are missing',
  { skip: existsSync('/usr/bin/apt-get') ? false : 'there is no apt-get here' },
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'telltale-unpack-'));
    try {
      const repository = join(folder, 'repository');
      const program = '#!/bin/sh\ncat "$LD_LIBRARY_PATH/libtold.txt"\n';
      const listed = [
        await makePackage(repository, { name: 'told', depends: 'libtold', path: 'usr/bin/told', content: program }),
        await makePackage(repository, { name: 'libtold', path: LIBRARY, content: 'it has its library\n' }),
      ];
      await writeFile(join(repository, 'Packages'), listed.join('\n'));
      const env = {
        ...process.env,
        APT_CONFIG: await configureApt(folder, repository),
        TELLTALE_DEV_DIR: join(folder, 'data with a space'),
      };
      await run('apt-get', ['update'], { env });
      const module = pathToFileURL(resolve('scripts/bootstrap/unpack-programs.mjs')).href;
      const code = `
        import { execFileSync } from 'node:child_process';
        import { unpackProgram } from ${JSON.stringify(module)};
        const isThere = await unpackProgram({ debian: 'told', program: 'told' });
        const isUnknown = await unpackProgram({ debian: 'untold', program: 'untold' });
        console.log(JSON.stringify([isThere, isUnknown, execFileSync('told').toString()]));`;
      const { stdout, stderr } = await run(process.execPath, ['--input-type=module', '--eval', code], { env });
      assert.equal(stderr, '', 'the output of apt is shown only on failure');
      assert.deepEqual(JSON.parse(stdout.trim().split('\n').at(-1) ?? ''), [true, false, 'it has its library\n']);
    } finally {
      await rm(folder, { recursive: true });
    }
  },
);
