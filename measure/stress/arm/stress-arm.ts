import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { describeExit } from '../../../runtime/process/exit-status.ts';
import { runProcess, startProcess, type RunningProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { explainUnsupportedNode } from '../../../scripts/bootstrap/node-version.mjs';
import { eventually } from '../../../testbed/eventually.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { outsideEnvironment } from '../../../testbed/stack/outside-environment.ts';
import { reportFields } from '../../bench/report-fields.ts';
import { openEmulatedMachine, PROCESSORS, type MachineOptions } from './emulated-machine.ts';

/** Only ends a run that hangs: emulated times say little about a real board. */
const STEP_DEADLINE_MS = 900_000;
/** The demo's waveforms alone would keep an emulated core busy. */
const START = 'telltale start --small --no-sim';
/** Telltale's other native packages are optional, and this one is loaded only at a sign-in. */
const HASH_PASSWORD = "node -p require('@node-rs/argon2').hashSync('password')";
const historySchema = z.object({ alerts: z.array(z.object({ state: z.string() })) });

/** Installs the packed checkout with the host's npm, which picks the native packages of the other processor. */
async function installPackage(home: string, cpu: string, { folder, guard }: MeasurementContext): Promise<void> {
  const npm = (...args: readonly string[]) =>
    runProcess({ name: `npm ${args[0]}`, command: 'npm', args, env: outsideEnvironment() }, guard);
  const { result: tarball } = await npm('pack', '--silent', '--pack-destination', folder);
  await npm('install', '--prefix', home, '--cpu', cpu, '--ignore-scripts', '--no-audit', resolve(folder, tarball));
}

/** Changes only the installed copy, which the run deletes. */
async function acceptOldNode(home: string): Promise<void> {
  const path = join(home, 'node_modules/telltale/scripts/bootstrap/node-version.mjs');
  await writeFile(path, (await readFile(path, 'utf8')).replace(/MIN_MAJOR = \d+/, 'MIN_MAJOR = 0'));
}

export async function runArmStress(options: MachineOptions, context: MeasurementContext): Promise<Report> {
  const { guard, progress, stop } = context;
  const seconds: Record<string, number> = {};
  const step = async <T>(name: string, work: () => Promise<T>): Promise<T> => {
    stop.throwIfAborted();
    progress(`${name}...`);
    const startedMs = performance.now();
    const result = await work();
    seconds[name] = Math.round((performance.now() - startedMs) / 1000);
    return result;
  };

  await using machine = await step('unpack', () => openEmulatedMachine(options, context));
  const run = async (line: string): Promise<string> => (await runProcess(machine.specOf(line), guard)).result;
  const cpu = PROCESSORS[options.arch].node;
  await step('install', () => installPackage(machine.home, cpu, context));
  assert.equal(await run('node -p process.arch'), cpu);
  assert.match(await run(HASH_PASSWORD), /^\$argon2id\$/);
  const node = await run('node -p process.versions.node');
  const isNodeSupported = explainUnsupportedNode(node) === undefined;
  if (!isNodeSupported) await acceptOldNode(machine.home);

  await using platforms = new AsyncDisposableStack();
  const startPlatform = async (): Promise<RunningProcess> => {
    const platform = await startProcess({ ...machine.specOf(START), onLine: (line) => progress(`  ${line}`) }, guard);
    platforms.defer(() => platform.stop(STEP_DEADLINE_MS).then(() => undefined));
    const isReady = () => Promise.resolve(stop.aborted || platform.lastLines(Infinity).includes('Telltale is ready.'));
    await waitUntilReady(platform, isReady, STEP_DEADLINE_MS);
    return platform;
  };
  const stopPlatform = async (platform: RunningProcess): Promise<void> => {
    const status = await platform.stop(STEP_DEADLINE_MS, 'SIGINT');
    if (status.code !== 0) throw platform.failure(`stopped with ${describeExit(status)}`);
  };
  const first = await step('first_start', startPlatform);
  const apiKey = await step('register', async () => {
    const key = await run('telltale devices add probe --new-key probe.pem');
    await run('telltale limits set temperature --device probe --above 30 --unit Cel');
    return key;
  });
  const sendAndExpect = async (celsius: number, state: string): Promise<void> => {
    await run(`API_KEY=${apiKey} telltale send probe temperature ${celsius} Cel --key probe.pem`);
    await eventually(async () => {
      if (stop.aborted) return;
      const history = historySchema.parse(JSON.parse(await run('telltale alerts history --device probe --json')));
      assert.deepEqual(history.alerts, [{ state }]);
    }, STEP_DEADLINE_MS);
  };
  await step('alert', () => sendAndExpect(45, 'active'));
  await step('backup', async () => {
    const [archive] = /\S+\.backup/.exec(await run('telltale backup .')) ?? [];
    await run(`telltale restore --check ${archive}`);
  });
  await step('stop', () => stopPlatform(first));
  const second = await step('second_start', startPlatform);
  // Only a platform that has kept the device, its keys, the limit and the alert can end that alert.
  await step('all_clear', () => sendAndExpect(20, 'cleared'));
  await step('second_stop', () => stopPlatform(second));

  const warnings = isNodeSupported ? [] : [`this ran on Node ${node}, which Telltale refuses; --node takes another`];
  return reportFields({ fields: { arch: options.arch, node, node_supported: isNodeSupported, seconds }, warnings }, {});
}
