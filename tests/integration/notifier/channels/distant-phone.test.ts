import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { startLoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { openScratchFolder } from '../../../../testbed/stack/scratch-folder.ts';
import { readTopic, untilMessage } from '../../../support/channels/ntfy-phone.ts';
import { openNotifying } from '../../../support/notifying.ts';
import { findProgram } from '../../../support/other-programs.ts';
import { startService } from '../../../support/process.ts';

const NTFY = findProgram('ntfy');
const PHONE = join(import.meta.dirname, '../../../support/channels/distant-phone.mjs');
const ISOLATED = ['--map-root-user', '--net', 'sh', '-ec', 'PATH=$PATH:/usr/sbin; ip link set lo up; exec "$@"', 'sh'];
const skip =
  (NTFY === undefined || spawnSync('unshare', [...ISOLATED, 'true']).status !== 0) &&
  'needs ntfy and network namespaces: see tests/README.md';
/** Longer than a poll's interval, together with a failover. */
const ESCALATE_AFTER_S = 28;
const OVERDUE_AFTER_S = 12;

test(
  'a phone that cannot reach Telltale stops the escalation, although the coordinator dies and the other notifier restarts',
  { skip },
  async (t) => {
    await using folder = await openScratchFolder(tmpdir(), 'phone-');
    const socket = join(folder.path, 'ntfy.sock');
    await using ntfy = await startLoopbackServer({
      program: NTFY,
      args: (address) => [...ntfyArguments(address), '--listen-unix', socket],
      env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
      readyPath: '/v1/health',
    });
    await using platform = await openNotifying();
    const origin = await platform.startApi();
    const topicOf = (name: string) => `${ntfy.origin}/${name}`;
    await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'Boss', url: topicOf('boss') });
    const rules = ['steady', 'failover', 'restart', 'ignored'];
    for (const id of rules) {
      await platform.addChannel({ id, kind: 'webhook', preset: 'ntfy', name: id, url: topicOf(id), replies: true });
      // The last two become due while no notifier runs.
      const escalation = [{ after_s: rules.indexOf(id) < 2 ? ESCALATE_AFTER_S : OVERDUE_AFTER_S, channels: ['boss'] }];
      await platform.addRoute({ id, rules: [id], channels: [id], acknowledge_by_link: true, escalation });
    }
    const start = () => startService('notifier', { ...platform.settings, TELLTALE_API_PUBLIC_URL: origin });
    const raise = async (rule: string) => {
      await platform.tell('raised', { rule, subject: rule, headline: `Alarm ${rule}`, at_us: Date.now() * 1000 });
      await untilMessage(topicOf(rule), /Alarm/);
    };
    const answer = async (rule: string, meanwhile?: typeof start) => {
      const args = [...ISOLATED, process.execPath, PHONE, socket, topicOf(rule), origin];
      const { stdout } = await promisify(execFile)('unshare', args);
      const pressedMs = performance.now();
      assert.deepEqual(JSON.parse(stdout), { status: 200, reachesTelltale: false });
      const started = await meanwhile?.();
      await untilMessage(topicOf(rule), /cknowledged by/, 60_000);
      t.diagnostic(`${rule}: confirmed ${Math.round(performance.now() - pressedMs)} ms after the press`);
      return started;
    };

    await using first = await start();
    await raise('steady');
    await using second = await start();
    await answer('steady');

    await raise('failover');
    first.running.kill('SIGKILL');
    await answer('failover');

    await raise('restart');
    await raise('ignored');
    await second[Symbol.asyncDispose]();
    await using _third = await answer('restart', () => delay(OVERDUE_AFTER_S * 1000).then(start));

    // The alert that nobody answered is the newest, so every other escalation was due before its own.
    await untilMessage(topicOf('boss'), /ignored/, 60_000);
    const alarms = (await readTopic(topicOf('boss'))).filter(({ title }) => title.includes('Alarm'));
    assert.equal(alarms.length, 1);
    for (const rule of rules.slice(0, 3))
      assert.equal((await readTopic(topicOf(rule))).filter(({ title }) => title.includes('cknowledged by')).length, 1);
  },
);
