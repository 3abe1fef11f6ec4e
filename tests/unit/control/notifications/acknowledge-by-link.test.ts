import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serialiseNextAlertRecord } from '../../../../contracts/alerts/alert-record.ts';
import {
  acknowledgeByLink,
  createAcknowledgeToken,
  previewAcknowledgeLink,
} from '../../../../control/notifications/routes/acknowledge-by-link.ts';
import type { ZoneScope } from '../../../../control/zone-scope.ts';
import { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import { createTransition } from '../../../support/create-transition.ts';

const keyRing = KeyRing.parse(KeyRing.createKey('test'));
const alert = { ...createTransition('raised', { rule: 'quake', alert: 1, version: 1, atUs: 1 }), zones: ['north'] };
const token = createAcknowledgeToken(keyRing, alert.alert_id, 'night', 'account-1', null);

/** Read-only stores with the alert, the viewer ana, and a route to her that an admin of the zones `reach` saved. */
function createStores(reach: ZoneScope, zones: ZoneScope) {
  const definition = { name: 'Night', to: { people: ['ana'] }, channels: ['mail'] };
  const tables = new Map<string | undefined, readonly object[]>([
    ['routes', [{ id: 'night', definition, acknowledge_by_link: true, reach, disabled: false }]],
    ['accounts', [{ handle: 'ana', role: 'viewer', zones, email_changed_at: null }]],
  ]);
  return {
    keyRing,
    database: { query: (sql: string) => Promise.resolve({ rows: tables.get(/FROM (\w+)/.exec(sql)?.[1]) ?? [] }) },
    redis: { hgetall: () => Promise.resolve({ 'quake|dev-1': serialiseNextAlertRecord(undefined, alert) }) },
  } as unknown as Parameters<typeof acknowledgeByLink>[0];
}

test("a link works for an alert in the zones of both the route's admin and the recipient", async () => {
  for (const stores of [createStores(null, null), createStores(['north'], null), createStores(null, ['north'])]) {
    const preview = await previewAcknowledgeLink(stores, token);
    assert.equal(preview.ok && preview.value.headline, alert.headline);
  }
  const outside = await previewAcknowledgeLink(createStores(null, ['south']), token);
  assert.match(outside.ok ? 'accepted' : outside.error.detail, /no longer valid/);
});

test("a zone admin's route does not let a global viewer acknowledge an alert of another zone", async () => {
  const stores = createStores(['south'], null);
  const preview = await previewAcknowledgeLink(stores, token);
  assert.match(preview.ok ? 'accepted' : preview.error.detail, /sign in to acknowledge/);
  const done = await acknowledgeByLink(stores, { token }, null);
  assert.match(done.ok ? 'accepted' : done.error.detail, /sign in to acknowledge/);
});
