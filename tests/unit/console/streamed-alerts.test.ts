import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AlertMessage } from '../../../clients/js/src/index.ts';
import { applyFrames } from '../../../console/live/streamed-alerts.ts';
import { alertSchema } from '../../../contracts/api/alerts.ts';
import { createTransition } from '../../support/alert-requests.ts';

const frame = (kind: AlertMessage['kind'], version: number, more = {}): AlertMessage => ({
  ...createTransition(kind, { rule: 'warm', alert: 1, version, atUs: 1e15 }),
  ...{ type: 'alert', epoch: 'e', cursor: '1-0', ...more },
});
const nameOf = (): string => 'Freezer';

test('a frame adds, updates or ends an alert, but never takes the list back to an older version', () => {
  const listed = applyFrames([], [frame('updated', 2)], nameOf);
  assert.equal(alertSchema.parse(listed[0]).device?.name, 'Freezer');
  const [updated] = applyFrames(listed, [frame('updated', 3, { severity: 'Extreme', acknowledged_by: 'ana' })], nameOf);
  assert.deepEqual([updated?.severity, updated?.acknowledged?.by], ['Extreme', 'ana']);
  assert.deepEqual(applyFrames(listed, [frame('raised', 1, { severity: 'Minor' })], nameOf), listed);
  assert.deepEqual(applyFrames(listed, [frame('cleared', 3)], nameOf), []);
});
