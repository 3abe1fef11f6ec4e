import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { BootstrapFailure } from './failure.mjs';
import { runCommand } from './run-command.mjs';
import { unpackProgram, useUnpackedPrograms } from './unpack-programs.mjs';
import { refuseWindows } from './windows-advice.mjs';

const DAEMON_FOLDERS = ['/usr/sbin', '/usr/local/sbin', '/opt/homebrew/sbin'];

function hasProgram(name) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), ...DAEMON_FOLDERS];
  return folders.some((folder) => folder !== '' && existsSync(join(folder, name)));
}

function hasPostgis() {
  const home = '/usr/lib/postgresql';
  if (!existsSync(home)) return false;
  return readdirSync(home).some(
    (version) =>
      Number.parseInt(version, 10) >= 15 &&
      existsSync(join(home, version, 'bin', 'initdb')) &&
      existsSync(join('/usr/share/postgresql', version, 'extension', 'postgis.control')),
  );
}

const HEADLESS_SHELL = 'chromium-headless-shell';
const hasFullChromium = () => ['chromium', 'chromium-browser', 'google-chrome'].some(hasProgram);

/** The full browser is much slower than the headless shell, so it suffices only where the shell cannot be installed. */
function hasChromium() {
  if (hasProgram(HEADLESS_SHELL)) return true;
  if (!hasFullChromium()) return false;
  return process.getuid?.() !== 0 || spawnSync('apt-cache', ['show', HEADLESS_SHELL]).status !== 0;
}

/** Whether `npm start` is given a Redis. Runs before the build, so it cannot use platform/config/settings-file.ts. */
export function hasExternalRedis() {
  const { REDIS_URL: url, REDIS_URL_FILE: file, TELLTALE_DEV_DIR: folder } = process.env;
  if ((url ?? file) !== undefined) return Boolean(url || file);
  try {
    const settings = readFileSync(join(folder || '.telltale', 'settings.env'), 'utf8');
    return /^\s*(export\s+)?REDIS_URL(_FILE)? *= *["']?[^\s"']/m.test(settings);
  } catch {
    return false;
  }
}

export const systemPackages = {
  redis: {
    title: 'Redis',
    debian: 'redis-server',
    homebrew: 'redis',
    /** Relocatable binary, so it can be unpacked without root. */
    program: 'redis-server',
    isPresent: () => hasProgram('redis-server'),
  },
  postgis: { title: 'PostgreSQL 15+ with PostGIS 3', debian: 'postgresql-postgis', isPresent: hasPostgis },
  mosquitto: { title: 'Mosquitto', debian: 'mosquitto', isPresent: () => hasProgram('mosquitto') },
  mosquittoClients: {
    title: 'mosquitto_pub',
    debian: 'mosquitto-clients',
    isPresent: () => hasProgram('mosquitto_pub'),
  },
  compiler: { title: 'a C compiler', debian: 'build-essential', isPresent: () => hasProgram('cc') },
  chromium: { title: 'Chromium', debian: HEADLESS_SHELL, isPresent: hasChromium },
  fullChromium: { title: 'Chromium with its user interface', debian: 'chromium', isPresent: hasFullChromium },
  firefox: { title: 'Firefox', debian: 'firefox-esr', isPresent: () => hasProgram('firefox-esr') },
  webkit: { title: 'WebKitGTK', debian: 'webkit2gtk-driver', isPresent: () => hasProgram('WebKitWebDriver') },
  xvfb: { title: 'Xvfb', debian: 'xvfb', isPresent: () => hasProgram('Xvfb') },
  rtl433: { title: 'rtl_433', debian: 'rtl-433', isPresent: () => hasProgram('rtl_433') },
  curl: { title: 'curl', debian: 'curl', isPresent: () => hasProgram('curl') },
  wget: { title: 'wget', debian: 'wget', isPresent: () => hasProgram('wget') },
  collectd: { title: 'collectd', debian: 'collectd-core', isPresent: () => hasProgram('collectd') },
  yajl: {
    title: "the JSON library of collectd's write_http",
    debian: 'libyajl2',
    isPresent: () => spawnSync('/sbin/ldconfig', ['-p'], { encoding: 'utf8' }).stdout?.includes('libyajl.so.2'),
  },
  influxdb: { title: 'InfluxDB', debian: 'influxdb', isPresent: () => hasProgram('influxd') },
  influxdbPython: {
    title: "InfluxDB's Python client",
    debian: 'python3-influxdb',
    isPresent: () => existsSync('/usr/lib/python3/dist-packages/influxdb'),
  },
  pythonCryptography: {
    title: 'Python with the package cryptography',
    debian: 'python3-cryptography',
    isPresent: () => existsSync('/usr/lib/python3/dist-packages/cryptography'),
  },
  nginx: { title: 'nginx', debian: 'nginx', isPresent: () => hasProgram('nginx') },
  buildah: { title: 'Buildah', debian: 'buildah', isPresent: () => hasProgram('buildah') },
  mmdebstrap: { title: 'mmdebstrap', debian: 'mmdebstrap', isPresent: () => hasProgram('mmdebstrap') },
  iproute: { title: 'ip', debian: 'iproute2', isPresent: () => hasProgram('ip') },
  netcat: { title: 'netcat', debian: 'netcat-openbsd', isPresent: () => hasProgram('nc') },
  socat: { title: 'socat', debian: 'socat', isPresent: () => hasProgram('socat') },
  systemd: { title: 'systemd', debian: 'systemd', isPresent: () => hasProgram('systemctl') },
  xfsprogs: { title: 'xfs_io', debian: 'xfsprogs', isPresent: () => hasProgram('xfs_io') },
  pgbouncer: { title: 'PgBouncer', debian: 'pgbouncer', isPresent: () => hasProgram('pgbouncer') },
  etcd: { title: 'etcd', debian: 'etcd-server', isPresent: () => hasProgram('etcd') },
  patroni: { title: 'Patroni', debian: 'patroni', isPresent: () => hasProgram('patroni') },
  prometheus: { title: 'Prometheus', debian: 'prometheus', isPresent: () => hasProgram('promtool') },
  clangFormat: { title: 'clang-format', debian: 'clang-format', isPresent: () => hasProgram('clang-format') },
  cppcheck: { title: 'Cppcheck', debian: 'cppcheck', isPresent: () => hasProgram('cppcheck') },
  riscvCompiler: {
    title: 'GCC for RISC-V',
    debian: 'gcc-riscv64-unknown-elf',
    isPresent: () => hasProgram('riscv64-unknown-elf-gcc'),
  },
  picolibc: {
    title: 'Picolibc for RISC-V',
    debian: 'picolibc-riscv64-unknown-elf',
    isPresent: () => existsSync('/usr/lib/picolibc/riscv64-unknown-elf'),
  },
  qemuRiscv: {
    title: 'QEMU for RISC-V',
    debian: 'qemu-system-misc',
    isPresent: () => hasProgram('qemu-system-riscv32'),
  },
  arduino: {
    title: "Arduino's headers",
    debian: 'arduino-core-avr',
    isPresent: () => existsSync('/usr/share/arduino/hardware/arduino/avr/cores/arduino/Client.h'),
  },
  unzip: { title: 'unzip', debian: 'unzip', isPresent: () => hasProgram('unzip') },
  mbedtls: {
    title: 'mbedTLS',
    debian: 'libmbedtls-dev',
    isPresent: () => ['/usr/include', '/usr/local/include'].some((each) => existsSync(join(each, 'mbedtls', 'pk.h'))),
  },
};

/** Command prefix that gains root without a prompt; undefined if there is none. */
function rootPrefix() {
  if (process.getuid?.() === 0) return [];
  const sudo = spawnSync('sudo', ['-n', 'true'], { stdio: 'ignore' });
  return sudo.status === 0 ? ['sudo', '-n'] : undefined;
}

// Debian starts servers on installation. A temporary policy-rc.d that exits with 101 prevents this; an existing one is
// left alone.
const INSTALL_SCRIPT = `
set -e
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  trap 'exit 130' INT TERM
  printf '#!/bin/sh\\nexit 101\\n' > "$policy"
  chmod 755 "$policy"
fi
export DEBIAN_FRONTEND=noninteractive
apt-get install -y --no-install-recommends "$@" || { apt-get update && apt-get install -y --no-install-recommends "$@"; }
`;

function describeInstallation({ title, debian, homebrew }) {
  if (process.platform === 'darwin' && homebrew !== undefined) return `brew install ${homebrew}`;
  return `${title} (${debian} on Debian)`;
}

/** Installs any missing system packages, or throws with instructions. */
export async function requireSystemPackages(wanted) {
  useUnpackedPrograms();
  const missing = wanted.filter((each) => !each.isPresent());
  if (missing.length === 0) return;
  refuseWindows();
  const names = missing.map((each) => each.debian);
  const titles = missing.map((each) => each.title).join(', ');
  const hasApt = process.platform === 'linux' && existsSync('/usr/bin/apt-get');
  const advice = hasApt ? `sudo apt-get install ${names.join(' ')}` : missing.map(describeInstallation).join(', ');
  const failure = new BootstrapFailure(
    `${titles} ${missing.length === 1 ? 'is' : 'are'} missing. Install ${missing.length === 1 ? 'it' : 'them'}: ${advice}`,
  );
  const prefix = hasApt ? rootPrefix() : undefined;
  if (prefix === undefined) {
    if (!hasApt || missing.some(({ program }) => program === undefined)) throw failure;
    console.error(`Unpacking ${titles} into the data folder, because installing it needs root...`);
    for (const each of missing) if (!(await unpackProgram(each))) throw failure;
    return;
  }
  console.error(`Installing ${titles} (apt-get install ${names.join(' ')})...`);
  const [command, ...args] = [...prefix, 'sh', '-c', INSTALL_SCRIPT, 'sh', ...names];
  const code = await runCommand(command, args);
  if (code !== 0 || !missing.every((each) => each.isPresent())) throw failure;
}
