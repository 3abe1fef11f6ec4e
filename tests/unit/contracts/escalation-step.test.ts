import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import { serialiseRouteDefinition } from '../../../control/notifications/routes/stored-route.ts';

test('an escalation step needs no `to`, but is stored with one for release 38b2dba', () => {
  const route = notificationRouteSchema.parse({
    channels: ['mail'],
    escalation: [{ after_s: 300, channels: ['pager'] }],
  });
  const { escalation } = JSON.parse(serialiseRouteDefinition(route)) as { escalation: unknown };
  assert.deepEqual(escalation, [{ after_s: 300, to: { people: [], roles: [] }, channels: ['pager'] }]);
});
