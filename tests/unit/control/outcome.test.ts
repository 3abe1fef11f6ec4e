import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deviceUpdateSchema, newDeviceSchema } from '../../../contracts/operations/device.ts';
import { formatAuditEntry } from '../../../control/security/audit/audit-entry.ts';
import { parseInput } from '../../../control/outcome.ts';
import { ADMIN } from '../../../testbed/registry/control.ts';

test('each mistake of an input is named by its place, and told without the name of its member', () => {
  const parsed = parseInput(deviceUpdateSchema, { status: 'Tset', tags: ['roof', 'a b'], lat: 91 });
  assert.ok(!parsed.ok);
  assert.deepEqual(parsed.error, {
    code: 'schema-invalid',
    detail:
      'status Tset is not one of Actual, Exercise, Test; tags 1 a b is not a valid tag: letters, digits and _ . -, at most 64; lat 91 is out of range: use degrees from -90 to 90',
    errors: [
      { pointer: '/status', detail: 'Tset is not one of Actual, Exercise, Test' },
      { pointer: '/tags/1', detail: 'a b is not a valid tag: letters, digits and _ . -, at most 64' },
      { pointer: '/lat', detail: '91 is out of range: use degrees from -90 to 90' },
    ],
  });
  const half = parseInput(newDeviceSchema, { device: 'dev-1', lat: 1 });
  assert.equal(half.ok ? '' : half.error.detail, 'lat must be given together with lon');
});

test('of secrets and addresses the audit has the names alone', () => {
  const after = { handle: 'bo', email: 'bo@example.org', password_hash: 'x', api_key: 'tt_1_2', api_key_id: '1' };
  const fact = { action: 'device.add', subject: 'device:dev-1', before: { email: 'b@example.org' }, after } as const;
  const entry = JSON.parse(formatAuditEntry(1, '2026-12-18T00:00:00.000Z', ADMIN, fact)) as Record<string, unknown>;
  assert.deepEqual(entry['before'], { concealed: ['email'] });
  assert.deepEqual(entry['after'], { handle: 'bo', api_key_id: '1', concealed: ['email', 'password_hash', 'api_key'] });
});
