import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { TRANSITION_FIELD } from '../../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { PushDispatcher } from '../../../../services/notifier/residents/push-dispatcher.ts';
import { PushSender, type PushSenderOptions } from '../../../../services/notifier/residents/push-sender.ts';
import { earthquakeFields } from '../../../../testbed/load/earthquake.ts';
import { createTransition } from '../../../support/create-transition.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';

useFixedDate();

for (const [fault, reply] of [
  ['fails', () => Promise.reject(new Error('connection lost'))],
  ['hangs', () => new Promise(() => undefined)],
] as const) {
  test(`pushes are planned if Redis ${fault} just after the first earthquake is read`, async (t) => {
    const transition = {
      ...createTransition('raised', { rule: '', alert: 1, version: 1, atUs: Date.now() * 1000 }),
      ...earthquakeFields({ lat: 0, lon: 0 }, 7, Date.now()),
    };
    const redis = {
      defineCommand: (name: string): boolean => Reflect.set(redis, name, reply),
      get: (key: string) => (key === redisKeys.residentSettings ? '{"mode":"on"}' : null),
      hscan: () => ['0', []],
    };
    const reader = { call: () => [[redisKeys.alerts, [['1-0', [TRANSITION_FIELD, JSON.stringify(transition)]]]]] };
    const sender = new PushSender({ redis, reader } as unknown as PushSenderOptions);
    sender.setLeader(true);
    await sender.refresh();

    Object.assign(redis, { get: reply, hgetall: reply });
    const plan = t.mock.method(PushDispatcher.prototype, 'plan');
    t.mock.timers.enable({ apis: ['setTimeout'] });
    void sender.follow();
    await nextTurn();
    t.mock.timers.tick(500);
    await nextTurn();
    await nextTurn();
    assert.deepEqual(
      plan.mock.calls.map(({ arguments: [{ mode }] }) => mode),
      ['on'],
    );
  });
}
