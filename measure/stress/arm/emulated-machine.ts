import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProcess, startProcess, type ProcessSpec } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { outsideEnvironment } from '../../../testbed/stack/outside-environment.ts';

/** By Debian's name: what Node and QEMU call the processor. */
export const PROCESSORS = { arm64: { node: 'arm64', qemu: 'aarch64' }, armhf: { node: 'arm', qemu: 'arm' } };

export interface MachineOptions {
  readonly arch: keyof typeof PROCESSORS;
  /** A program that replaces Debian's Node. */
  readonly node?: string | undefined;
}

/** The first suite with a Node that Telltale runs on. */
const SUITE = 'forky';

/** Unpacks packages without running their scripts, which would register QEMU for the whole host. */
const UNPACK = `
  apt-config dump | grep '^Acquire::' | grep -v IndexTargets > apt.conf
  unpack() { mmdebstrap --quiet --variant=extract --aptopt="$PWD/apt.conf" "$@"; }
  unpack --include=qemu-user ${SUITE} qemu
  unpack --include=base-files,coreutils,dash,libc-bin,nodejs,redis-server --architectures=$ARCH ${SUITE} root
`;

/** Runs in new namespaces, to which this binfmt_misc is private. */
const BOOT = `
  ip link set lo up
  mount -t binfmt_misc none root/run
  sed "s|:/usr/bin/|:$PWD/qemu/usr/bin/|" qemu/usr/share/qemu/binfmt.d/qemu-$QEMU.conf > root/run/register
  mount --rbind /dev root/dev
  mount --rbind /proc root/proc
  echo '127.0.0.1 localhost' > root/etc/hosts
  exec chroot root sh -c 'echo ready; exec sleep infinity'
`;

/** Redis tests for a bug of old arm64 kernels, and mistakes QEMU's memory management for it. */
const REDIS_WRAPPER = '#!/bin/sh\nexec /usr/bin/redis-server "$@" --ignore-warnings ARM64-COW-BUG\n';

const HOME = '/srv';
const ENTER = ['--user', '--preserve-credentials', '--mount', '--net', '--root', `--wdns=${HOME}`];
const ENVIRONMENT = [
  `HOME=${HOME}`,
  `PATH=/usr/local/bin:/usr/bin:${HOME}/node_modules/.bin`,
  // As on Node 26, for which the copy of uWebSockets.js from npm has no binary.
  'TELLTALE_HTTP_SERVER=node',
];

export interface EmulatedMachine extends AsyncDisposable {
  /** The working folder of its commands, as the host sees it. */
  readonly home: string;
  /** Takes a command line without quotes, which may begin with `NAME=value`. */
  readonly specOf: (commandLine: string) => ProcessSpec;
}

/** Debian under QEMU's user mode, with no network but its own loopback. */
export async function openEmulatedMachine(
  { arch, node }: MachineOptions,
  { folder, guard }: MeasurementContext,
): Promise<EmulatedMachine> {
  const onHost = { cwd: folder, env: outsideEnvironment({ ARCH: arch, QEMU: PROCESSORS[arch].qemu }) };
  await runProcess({ ...onHost, name: 'mmdebstrap', command: 'sh', args: ['-ec', UNPACK] }, guard);
  const root = join(folder, 'root');
  for (const path of [HOME, '/usr/local/bin']) await mkdir(join(root, path), { recursive: true });
  await writeFile(join(root, 'usr/local/bin/redis-server'), REDIS_WRAPPER, { mode: 0o755 });
  if (node !== undefined) await copyFile(node, join(root, 'usr/local/bin/node'));

  const args = ['--map-root-user', '--mount', '--net', 'sh', '-ec', BOOT];
  const holder = await startProcess({ ...onHost, name: 'the emulated machine', command: 'unshare', args }, guard);
  await waitUntilReady(holder, () => Promise.resolve(holder.result === 'ready'), Infinity);
  const enter = [`--target=${holder.pid}`, ...ENTER, '/usr/bin/env', '-i', ...ENVIRONMENT];
  return {
    home: join(root, HOME),
    specOf: (line) => ({ ...onHost, name: line, command: 'nsenter', args: [...enter, ...line.split(' ')] }),
    [Symbol.asyncDispose]: () => holder.stop(0).then(() => undefined),
  };
}
