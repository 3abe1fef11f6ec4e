import { spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, join } from 'node:path';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { runInForeground } from '../../runtime/process/run-attached.ts';

/** conda-forge packages, by environment. */
const ENVIRONMENTS: Readonly<Record<string, readonly string[]>> = {
  newest: ['redis-server=8', 'postgresql=18', 'postgis', 'kustomize', 'docker-compose'],
  valkey: ['valkey-server'],
  kubernetes: ['etcd', 'kubernetes-server', 'kubernetes-client'],
  seaweedfs: ['seaweedfs'],
  peers: ['ntfy=2.21.0', 'minio-server=2025.01.20.14.49.07'],
  obspy: ['obspy'],
  python: ['micropython=1.29', 'cryptography', 'pip', 'setuptools', 'ruff=0.16', 'mypy=2.3'],
  image: ['nodejs=26', 'caddy=2.11'],
  native: ['nodejs=24', 'sysroot_linux-64=2.39', 'patchelf'],
  actionlint: ['actionlint', 'shellcheck'],
};

/** Outside the project, because PostgreSQL runs as an unprivileged user, who may not reach the project's folder. */
const CACHE = join(tmpdir(), `telltale-other-servers-${userInfo().uid}`);

/**
 * Installs other servers and third-party tools with micromamba, unless TELLTALE_TEST_INSTALLATIONS already names some.
 *
 * @returns the value of that setting for the tests
 */
export async function installOtherServers(stop: AbortSignal): Promise<string> {
  const given = process.env['TELLTALE_TEST_INSTALLATIONS'];
  if (given !== undefined) return given;
  if (spawnSync('micromamba', ['--version']).status !== 0) {
    console.error('micromamba is not installed, so tests of other servers and tools are skipped: see tests/README.md.');
    return '';
  }
  const folders: string[] = [];
  for (const name of Object.keys(ENVIRONMENTS)) folders.push(await installEnvironment(name, stop));
  return folders.join(delimiter);
}

/** Installs one environment, unless it is cached, and returns its folder. */
export async function installEnvironment(name: string, stop: AbortSignal): Promise<string> {
  const packages = ENVIRONMENTS[name] ?? [];
  const folder = join(CACHE, name);
  const marker = join(folder, `installed-${packages.join('+')}`);
  if (existsSync(marker)) return folder;
  console.error(`Installing ${packages.join(', ')} from conda-forge into ${folder}...`);
  rmSync(folder, { recursive: true, force: true });
  const args = ['create', '-y', '-q', '-p', folder, '-c', 'conda-forge', ...packages];
  if ((await runInForeground('micromamba', args, process.env, stop)) !== 0) {
    throw new CommandFailure(
      'micromamba failed: see its messages above. To skip the tests of other servers, set TELLTALE_TEST_INSTALLATIONS to an empty value.',
    );
  }
  writeFileSync(marker, '');
  return folder;
}
