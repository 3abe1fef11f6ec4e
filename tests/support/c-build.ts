import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

const LIBRARY = 'clients/c';
const CACHE = join(tmpdir(), `telltale-c-build-${userInfo().uid}`);
const STRICT = ['-std=c99', '-Wall', '-Wextra', '-Werror', '-g'];
export const SANITIZERS = ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'];

interface BuildOptions {
  /** Extra compiler flags for `sources`, such as `-D` and `-I`. */
  readonly flags?: readonly string[];
  /** Further compiler flags for the last source only, which leaves the others cached. */
  readonly lastFlags?: readonly string[];
  /** Extra linker flags, such as `-lmbedtls`. Mbed TLS's crypto library, libm and pthreads are always linked. */
  readonly libraries?: readonly string[];
}

/** The C files directly in a folder. */
export function cSourcesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.c'))
    .map((name) => join(folder, name));
}

/** Runs the compiler unless the cache has the output for these arguments and inputs. */
async function compileCached(args: readonly string[], inputs: readonly string[]): Promise<string> {
  const key = createHash('sha256').update(JSON.stringify([args, inputs]));
  const output = join(CACHE, key.digest('hex').slice(0, 32));
  if (existsSync(output)) return output;
  mkdirSync(CACHE, { recursive: true, mode: 0o700 });
  // Renamed when complete, because test processes share the cache.
  const partial = `${output}.${randomUUID()}`;
  await run('cc', [...args, '-o', partial]);
  renameSync(partial, output);
  return output;
}

/** The text of a file and of the project headers that it includes, directly or not. */
function readWithHeaders(file: string, folders: readonly string[], seen = new Set<string>()): string[] {
  if (seen.has(file)) return [];
  seen.add(file);
  const text = readFileSync(file, 'utf8');
  const headers = [...text.matchAll(/^\s*#\s*include\s+["<](.+?)[">]/gm)].flatMap(
    ([, name = '']) => [dirname(file), ...folders].map((folder) => join(folder, name)).find(existsSync) ?? [],
  );
  return [text, ...headers.flatMap((header) => readWithHeaders(header, folders, seen))];
}

function compileObject(source: string, extraFlags: readonly string[]): Promise<string> {
  const flags = [...STRICT, ...SANITIZERS, `-I${LIBRARY}/include`, ...extraFlags];
  const folders = flags.flatMap((flag, index) => (flag === '-I' ? flags[index + 1] : /^-I(.+)/.exec(flag)?.[1]) ?? []);
  return compileCached([...flags, '-c', source], readWithHeaders(source, folders));
}

/**
 * Builds `sources` and the C library into a program, with warnings as errors and the address and undefined-behaviour
 * sanitizers. Returns its path. Objects and programs are cached by content.
 */
export async function buildCProgram(
  sources: readonly string[],
  { flags = [], lastFlags = [], libraries = [] }: BuildOptions = {},
): Promise<string> {
  const objects: string[] = [];
  for (const source of cSourcesIn(`${LIBRARY}/src`)) objects.push(await compileObject(source, []));
  for (const source of sources)
    objects.push(await compileObject(source, source === sources.at(-1) ? [...flags, ...lastFlags] : flags));
  return await compileCached([...SANITIZERS, ...objects, ...libraries, '-lmbedcrypto', '-lm', '-pthread'], []);
}
