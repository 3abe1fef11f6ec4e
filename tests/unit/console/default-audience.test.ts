import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultAudience } from '../../../console/pages/channels/default-audience.ts';

const admin = { handle: 'admin', role: 'admin', email: null, disabled: false } as const;
const ana = { handle: 'ana', role: 'operator', email: 'ana@example.org', disabled: false } as const;
const OPERATORS = { people: [], roles: ['operator'] };

test('a new email route leaves out operators and admins who have no address', () => {
  assert.deepEqual(defaultAudience([admin, ana], true), { people: ['ana'], roles: [] });
  assert.deepEqual(defaultAudience([admin], true), { people: [], roles: [] });
});

test('a new route names the role if all its members can be reached', () => {
  assert.deepEqual(defaultAudience([admin, ana], false), OPERATORS);
  assert.deepEqual(defaultAudience([{ ...admin, disabled: true }, { ...admin, role: 'viewer' }, ana], true), OPERATORS);
});
