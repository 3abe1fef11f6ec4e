import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { QUORUM_RULES } from '../../../testbed/alerts/quorums.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { startService } from '../../support/process.ts';

/** The package web-push is missing here because it is part of the bundle, and so not in the module cache. */
const LAZY_PARTS = ['gazetteer', 'mqtt', 'nodemailer', 'piscina', 'undici'];

test('a standby notifier loads what a channel or a rule needs when it is added, before any alert', async () => {
  await using platform = await openNotifying();
  await using server = await new MailServer().start();
  await using receiver = await new HookReceiver().start();
  await platform.startNotifier();
  await eventually(async () =>
    assert.ok(await platform.stores.redis.exists(redisKeys.notifyDirectoryVersions), 'no directory'),
  );
  const settings = {
    ...platform.settings,
    NODE_OPTIONS: `--require ${resolve('tests/support/report-loaded.cjs')}`,
  };
  await using standby = await startService('notifier', settings);
  const expected: string[] = [];
  const untilLoaded = async (...parts: string[]): Promise<void> => {
    expected.push(...parts);
    await eventually(() => {
      standby.running.kill('SIGUSR2');
      const report = standby.running.lastLines(Infinity).findLast((line) => line.startsWith('loaded: '));
      const loaded = report?.split(' ') ?? assert.fail('the notifier has not reported yet');
      assert.deepEqual(
        LAZY_PARTS.filter((part) => loaded.includes(part)),
        expected.toSorted(),
      );
    });
  };
  await untilLoaded();

  await platform.addChannel({ kind: 'mqtt', name: 'Siren', url: `mqtt://127.0.0.1:${await findFreePort()}` });
  await untilLoaded('mqtt');

  const flood = QUORUM_RULES.find(({ id }) => id === 'flood');
  await platform.stores.redis.hset(redisKeys.rules, 'flood', JSON.stringify(flood));
  await platform.stores.redis.incr(redisKeys.registryVersion);
  await platform.addMailChannel(server.port);
  await platform.addChannel({ kind: 'webhook', name: 'Hook', url: receiver.url });
  await untilLoaded('gazetteer', 'nodemailer', 'undici');
});
