import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { waitForService } from '../../../runtime/services/wait-for-service.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

/** Starts an idle process as the worker. The test answers its readiness probes. */
async function startSlowWorker(context: TestContext) {
  const admin = { status: 503, probes: 0, reasons: 'Redis does not answer\nno shards\n' };
  const server = createServer((_request, response) => {
    admin.probes += 1;
    response.writeHead(admin.status).end(admin.reasons);
  }).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port: adminPort } = server.address() as AddressInfo;
  const args = ['--eval', 'setInterval(() => {}, 1000)'];
  const running = await startProcess({ name: 'worker', command: process.execPath, args, env: {} });
  const service = { name: 'worker', running, adminPort };
  context.after(() => service.running.stop(1000));
  return { admin, service };
}

test('the start waits for a service that needs ten minutes, and says why every 30 s', async (context) => {
  const { admin, service } = await startSlowWorker(context);
  using clock = new ManualClock('performance.now', 'setInterval');
  const printed: string[] = [];
  const waiting = waitForService(service, 'logs/worker.log', (line) => printed.push(line));
  clock.advance(300_000);
  await Promise.race([waiting, eventually(() => assert.ok(admin.probes >= 2, 'the service is no longer probed'))]);
  clock.advance(300_000);
  admin.status = 200;
  await waiting;
  clock.advance(60_000);
  const notices = (reason: string) =>
    Array<string>(10).fill(`Still waiting for the worker to become ready (${reason}); see logs/worker.log.`);
  assert.deepEqual(printed, [
    ...notices(`it has not answered on port ${service.adminPort} yet`),
    ...notices('Redis does not answer; no shards'),
  ]);
});

test('a server that is not ready in time is named, with the reason', async (context) => {
  const { service } = await startSlowWorker(context);
  const refuse = () => Promise.reject(new Error('connect ECONNREFUSED 127.0.0.1:6379'));
  await assert.rejects(
    waitUntilReady(service.running, refuse, 0),
    /worker is not ready after 0 s \(connect ECONNREFUSED 127.0.0.1:6379\)/,
  );
  const hang = () => new Promise<boolean>(() => undefined);
  await assert.rejects(waitUntilReady(service.running, hang, 1), /is not ready after 0.001 s \(it does not answer\)/);
});

test('the start fails if the service exits meanwhile', async (context) => {
  const { service } = await startSlowWorker(context);
  const waiting = waitForService(service, 'logs/worker.log', () => undefined);
  service.running.kill('SIGKILL');
  await assert.rejects(waiting, /exited before it was ready/);
});

test('the start goes on, and names doctor, if only some loops of a service keep failing', async (context) => {
  const { admin, service } = await startSlowWorker(context);
  admin.reasons = 'the loop "keep evidence" fails\nthe loop "retention" fails\n';
  using clock = new ManualClock('performance.now');
  const printed: string[] = [];
  const waiting = waitForService(service, 'logs/worker.log', (line) => printed.push(line));
  await eventually(() => assert.ok(admin.probes >= 2, 'it does not wait at all'));
  clock.advance(20_000);
  await waiting;
  assert.match(printed.join(), /^Going on, although in the worker the loop "keep evidence" fails; .*telltale doctor/);
});
