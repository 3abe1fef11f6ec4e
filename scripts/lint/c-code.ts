import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitForExit } from '../../runtime/process/exit-status.ts';

type Write = (text: string) => void;

const FOLDERS = ['clients/arduino', 'clients/c', 'examples', 'measure', 'testbed', 'tests'];
/** Output of ESP-IDF and PlatformIO. */
const GENERATED = /(^|\/)(build|managed_components|\.pio)\//;

/** Debian 12's versions, which CI uses. Others disagree with them on a few lines. */
const REFERENCE_VERSIONS = { 'clang-format': '14', cppcheck: '2.10' };
type Tool = keyof typeof REFERENCE_VERSIONS;

/** Cppcheck needs no system headers, so it also checks the ESP-IDF port. */
const CPPCHECK_OPTIONS = [
  ...['--quiet', '--error-exitcode=1', '--template=gcc', '--inline-suppr'],
  ...['--enable=warning,style,performance,portability', '--library=posix', '-Iclients/c/include'],
  // Matters of taste, two POSIX functions that host programs may use, and false reports of pointers to an array end.
  ...['variableScope', 'redundantContinue', 'usleepCalled', 'strtokCalled', 'ctuPointerArith'].map(
    (id) => `--suppress=${id}`,
  ),
];

const C_OPTIONS = ['--language=c', '--std=c99'];
const CPP_OPTIONS = ['--language=c++', '--std=c++11', '-Iclients/arduino/src', '-DRTC_NOINIT_ATTR='];

function listCFiles(): string[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((path) => /\.(c|h|cpp|ino)$/.test(path) && !GENERATED.test(path))
      .map((path) => join(folder, path)),
  );
}

async function succeeds(tool: Tool, args: readonly string[], write: Write): Promise<boolean> {
  const child = spawn(tool, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  for (const output of [child.stdout, child.stderr]) output.setEncoding('utf8').on('data', write);
  return (await waitForExit(child)).code === 0;
}

/** Outside CI, findings of a version other than the reference are only advice. */
async function findingsAreAdvisory(tool: Tool, write: Write): Promise<boolean> {
  let banner = '';
  await succeeds(tool, ['--version'], (text) => (banner += text));
  const version = /\d+\.[\d.]+/.exec(banner)?.[0];
  const reference = REFERENCE_VERSIONS[tool];
  if (process.env.CI !== undefined || version === undefined || `${version}.`.startsWith(`${reference}.`)) return false;
  write(`These findings do not fail the check: you have ${tool} ${version}, and CI uses ${reference}.\n`);
  return true;
}

export async function checkCFormat(write: Write): Promise<boolean> {
  if (await succeeds('clang-format', ['--dry-run', '--Werror', ...listCFiles()], write)) return true;
  if (await findingsAreAdvisory('clang-format', write)) return true;
  write('Run "clang-format -i" on these files.\n');
  return false;
}

export async function lintC(write: Write): Promise<boolean> {
  const sources = listCFiles().filter((path) => path.endsWith('.c'));
  const versioned = sources.filter((path) => readFileSync(path, 'utf8').includes('MBEDTLS_VERSION_MAJOR'));
  // Cppcheck tries both branches of an #ifdef, but not of a version comparison.
  const runs = [
    [...C_OPTIONS, ...sources],
    ...[3, 4].map((major) => [...C_OPTIONS, `-DMBEDTLS_VERSION_MAJOR=${major}`, ...versioned]),
    [...CPP_OPTIONS, ...listCFiles().filter((path) => /\.(cpp|ino)$/.test(path))],
  ];
  let passed = true;
  for (const args of runs) passed = (await succeeds('cppcheck', [...CPPCHECK_OPTIONS, ...args], write)) && passed;
  return passed || findingsAreAdvisory('cppcheck', write);
}
