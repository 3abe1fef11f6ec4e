/** Entry point of the thread that encrypts and posts residents' pushes, off the event loop that starts sirens. */
import { setTimeout as delay } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import '../../../platform/lifecycle/allow-slow-handshakes.ts';
import { parseKeyRingSetting } from '../../../platform/crypto/parse-key-ring-setting.ts';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { RunLoop } from '../../../platform/lifecycle/run-loop.ts';
import { lowerThreadPriority } from '../../../platform/lifecycle/thread-priority.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis } from '../../../platform/redis/open-redis.ts';
import { OutboundProxy } from '../../../platform/sending/outbound-proxy.ts';
import { HostAddresses } from '../../../platform/sending/web/host-addresses.ts';
import { loadUndici } from '../../../platform/sending/web/load-undici.ts';
import { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { Activity } from '../../../platform/lifecycle/ticks.ts';
import { PushSender } from './push-sender.ts';
import type { PushCounts, PushThreadCommand, PushThreadData } from './thread-messages.ts';

/** Time for the responses to requests in flight, so that the next leader does not repeat them. */
const DRAIN_MS = 200;

const port = parentPort;
if (port === null) throw new Error('this module must run in a worker thread');
// The thread exists only to send, so the first push must not wait for the package.
loadUndici();
lowerThreadPriority();
const { redisUrl: url, publicUrl, ...data } = workerData as PushThreadData;
const log = createLogger('notifier', data.logLevel);
const redis = openRedis({ url, name: 'notifier residents', mode: 'offline-queue' }, log);
const reader = openRedis({ url, name: 'notifier residents alerts', mode: 'offline-queue' }, log);
const addresses = new HostAddresses();
const allowed = data.allowedNetworks.flatMap((text) => [parseCidr(text)].filter((range) => !!range));
const guard = new SsrfGuard(allowed, addresses.resolve);
const proxy = data.proxy === undefined ? undefined : new OutboundProxy(data.proxy, data.noProxy);
const counts: PushCounts = { delivered: 0, failed: 0, gone: 0 };
const activity = new Activity();
const idle = { pauseMs: 1000, until: activity, lingerMs: 2000 };
const sender = new PushSender({
  redis,
  reader,
  keyRing: parseKeyRingSetting(data.keyRing),
  http: new SsrfSafeHttpClient(guard, proxy, { isMultiplexed: true }),
  // Browsers offer push only over HTTPS or on this machine, and Apple rejects a local subject.
  contact: publicUrl?.startsWith('https:') === true ? publicUrl : 'mailto:telltale@example.org',
  onResult: (sent) => (counts[sent.ok ? 'delivered' : sent.isGone === true ? 'gone' : 'failed'] += 1),
});

async function record(): Promise<void> {
  if (counts.delivered + counts.failed + counts.gone > 0) port?.postMessage(counts);
  Object.assign(counts, { delivered: 0, failed: 0, gone: 0 });
  await sender.record();
}

const loops = [
  { name: 'load push subscribers', pauseMs: 1000, pass: () => sender.refresh() },
  { name: 'prepare push secrets', pauseMs: 1000, pass: () => sender.prepareSecrets() },
  { name: 'look up push services', pauseMs: 1000, pass: () => addresses.keepFresh(sender.hosts) },
  { name: 'follow earthquakes', idle, pass: () => sender.follow() },
  { name: 'plan pushes', pauseMs: 250, idle, pass: () => sender.replan() },
  { name: 'send test pushes', pauseMs: 250, idle, pass: () => sender.sendTests() },
  { name: 'record pushes', pauseMs: 50, idle, pass: record },
];
for (const loop of loops) new RunLoop({ ...loop, log }).start();

port.on('message', (command: PushThreadCommand) => {
  sender.setLeader(command === 'lead');
  // In a worker thread, `exit` ends only the thread.
  if (command === 'close')
    void awaitWithTimeout(
      2 * DRAIN_MS,
      delay(DRAIN_MS).then(() => Promise.all([record(), sender.tallies.flush()])),
    ).finally(() => process.exit());
});
