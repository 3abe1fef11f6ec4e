import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createLocalAlertTokenProvider } from '../../cli/identity/tokens/sign-token.ts';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { SERVICE_NAMES } from '../../contracts/services.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { isPortFree } from '../../runtime/process/free-port.ts';
import { AlertListener } from '../../runtime/terminal/alert-listener.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { signalAll } from '../../testbed/stack/child.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { findDescendants } from '../../testbed/stack/process-tree.ts';
import { eventually } from '../support/eventually.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';

const RULE = thresholdRule({ id: 'shaken', scope: { metrics: ['acc_x'] }, limit: 0.3, clear_limit: 0.1 });
const SERVICE_PROGRAM = /\/services\/.*main\.js/;

function findProcesses(supervisor: number, command: RegExp): number[] {
  return findDescendants(supervisor).filter((pid) => command.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8')));
}

function readStoppedServices(folder: string): string[] {
  const log = readFileSync(join(folder, 'logs/services.log'), 'utf8');
  return [...log.matchAll(/"service":"(\w+)","msg":"stopped"/g)].map(([, service = '']) => service);
}

test('--small raises alerts from one process, and neither kill -9 nor switching either way loses a reading', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-small-'));
  context.after(() => rm(folder, { recursive: true }));
  const ports = await findPlatformPorts();
  const settings = { ...ports, TELLTALE_DEV_DIR: folder };

  await using killed = await npmStart(['--no-sim', '--small'], settings);
  const { pid } = killed.running;
  assert.equal(findProcesses(pid, SERVICE_PROGRAM).length, 1);
  const info = (await loadLocalRuntimeInfo(folder)) ?? assert.fail('no run file');
  const register = async (write: (registry: Registry) => Promise<string>): Promise<void> => {
    await using database = openDatabase(info.database_url);
    await waitForProjection(info.redis_url, await write(new Registry(database)));
  };
  await register((registry) => registry.applyRules([RULE]));
  const stores = { databaseUrl: info.database_url };
  await using fleet = await LiveFleet.open({ folder, ingestUrl: info.ingest_url, register, stores });
  fleet.measure();
  await fleet.accepts(100);
  await fleet.rest();
  // The last acknowledged readings are still gathering for their batch.
  signalAll([pid, ...findDescendants(pid)], 'SIGKILL');
  await killed.running.exited;
  for (const port of Object.values(ports)) {
    await eventually(async () => assert.ok(await isPortFree('127.0.0.1', Number(port)), `${port} is in use`));
  }

  await using separate = await npmStart(['--no-sim'], settings);
  assert.equal(findProcesses(separate.running.pid, SERVICE_PROGRAM).length, SERVICE_NAMES.length);
  fleet.measure();
  await fleet.accepts(20);
  await fleet.rest();
  await separate.stop();

  await using small = await npmStart(['--no-sim', '--small'], settings);
  await using subscriber = new AlertListener(info.alerts_url);
  await subscriber.open(createLocalAlertTokenProvider(info.alert_tokens ?? assert.fail('no keys'), 'test'));
  fleet.measure('quake');
  await eventually(() => assert.ok(subscriber.delivered > 0, 'no alert'));
  await fleet.rest();
  await fleet.assertStoredOnce();
  // The fleet's audit is connected to the database.
  await fleet[Symbol.asyncDispose]();
  await small.stop();
  assert.deepEqual(readStoppedServices(folder), SERVICE_NAMES, 'intake stops before the rest drains');
});
