import assert from 'node:assert/strict';
import { test } from 'node:test';
import { medianFirstDeliveryAt } from '../../../console/components/half-notified.ts';
import type { Delivery } from '../../../contracts/api/notifications.ts';

const message = (key: string, kind: string, atS?: number) =>
  ({
    recipient_key: key,
    alert: { kind },
    state: atS === undefined ? 'failed' : 'delivered',
    done_at: new Date((atS ?? 0) * 1000).toISOString(),
  }) as Delivery;

test('each recipient counts once, with their first warning', () => {
  const first = [message('ana', 'raised', 1), message('luis', 'raised', 2), message('eva', 'updated', 9)];
  const later = ['ana', 'luis', 'eva'].flatMap((key) => [message(key, 'updated', 20), message(key, 'cleared', 90)]);
  assert.equal(medianFirstDeliveryAt([...later, ...first]), 2000);
  assert.equal(medianFirstDeliveryAt([message('ana', 'raised', 1), message('ana', 'updated', 2)]), undefined);
});

test('an all-clear does not make up for a warning that failed', () => {
  const missed = ['luis', 'eva'].flatMap((key) => [message(key, 'raised'), message(key, 'cleared', 90)]);
  assert.equal(medianFirstDeliveryAt([message('ana', 'raised', 1), ...missed]), undefined);
});
