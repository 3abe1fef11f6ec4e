import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { MapRenderer } from '../../../../services/notifier/map/map-renderer.ts';
import { createAlertMapCache } from '../../../../services/notifier/map/create-map-cache.ts';
import { QUORUM_RULES } from '../../../../testbed/alerts/quorums.ts';

test('the renderer is warmed up once, and only when an earthquake email is possible', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const render = t.mock.method(MapRenderer.prototype, 'render', () => Promise.resolve(Buffer.of()));
  const [earthquake, gunshot] = QUORUM_RULES;
  const channels = new Map([['a', { configuration: { kind: 'webhook' } }]]);
  const rules = new Map([['a', { rule: earthquake }]]);
  createAlertMapCache({
    config: {},
    resources: { defer: () => undefined },
    directory: { channels },
    registry: { rules, refresh: () => undefined },
  } as unknown as Parameters<typeof createAlertMapCache>[0]);
  const renderingsLater = async (): Promise<number> => {
    t.mock.timers.tick(5000);
    await nextTurn();
    return render.mock.callCount();
  };
  assert.equal(await renderingsLater(), 0);
  channels.set('a', { configuration: { kind: 'email' } });
  rules.set('a', { rule: gunshot });
  assert.equal(await renderingsLater(), 0);
  rules.set('a', { rule: earthquake });
  assert.deepEqual([await renderingsLater(), await renderingsLater()], [1, 1]);
});
