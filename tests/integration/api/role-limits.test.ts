import assert from 'node:assert/strict';
import { test } from 'node:test';
import { apiSettings } from '../../../services/api/config.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openVisitedApi } from '../../support/visited-api.ts';

const OFFICE = '203.0.113.40';
const ALERT = '/v1/alerts/daf9823d-0319-8a07-99e7-7676e891eaf2';

test('a role’s limit counts for each account, spares the response to an alert and signing out, and leads to no block', async () => {
  await using api = await openVisitedApi({
    TELLTALE_API_LIMIT_ROLES_PER_MIN: 'operator=2',
    TELLTALE_API_PUBLIC_PAGE: 'true',
  });
  const token = await api.signInAs({ handle: 'ana', role: 'operator' });
  const others = [await api.signInAs({ handle: 'luis', role: 'operator' }), await api.signInAs({ handle: 'eva' })];
  const statusOf = async (path: string, visit: object = {}) =>
    (await api.visit(OFFICE, path, { token, ...visit })).status;
  {
    using _frozen = new ManualClock('Date.now');
    assert.deepEqual([await statusOf('/v1/rules'), await statusOf('/v1/devices')], [200, 200]);
    const { status, headers, body } = await api.visit(OFFICE, '/v1/rules', { token });
    assert.deepEqual(
      [status, headers.get('retry-after'), body['code'], body['detail']],
      [429, '30', 'quota-exceeded', 'the role operator is limited to 2 requests a minute: try again in 30 s'],
    );
    assert.deepEqual(
      [
        await statusOf('/v1/me'),
        await statusOf('/v1/public'),
        await statusOf('/v1/sessions/alerts-token', { method: 'POST' }),
        // This alert does not exist, so 404 instead of 429 shows that the limit let these requests through.
        await statusOf(ALERT),
        await statusOf(`${ALERT}/acknowledgement`, { method: 'PUT', body: {} }),
      ],
      [200, 200, 200, 404, 404],
    );
    const policies = [];
    for (const other of others) {
      const answer = await api.visit(OFFICE, '/v1/rules', { token: other });
      policies.push([answer.status, answer.headers.get('ratelimit-policy')]);
    }
    assert.deepEqual(policies, [
      [200, '"operator";q=2;w=60'],
      [200, '"burst";q=750;w=5'],
    ]);
    const signOut = { method: 'DELETE' };
    assert.equal(await statusOf('/v1/sessions/daf9823d-0319-4a07-99e7-7676e891eaf2', signOut), 404);
    const second = { ...signOut, token: (await api.running.signInByLink('ana')).body['access_token'] };
    assert.deepEqual(
      [await statusOf('/v1/sessions/current', second), await statusOf('/v1/sessions', signOut)],
      [204, 204],
    );
  }
  await eventually(async () => {
    const { rows } = await api.running.stores.database.query('SELECT refused FROM api_requests WHERE status = 429');
    assert.deepEqual(rows, [{ refused: false }]);
  });
});

test('limits by role are refused with the part that is wrong', () => {
  const parse = (text: string) => apiSettings.TELLTALE_API_LIMIT_ROLES_PER_MIN.safeParse(text);
  assert.deepEqual(parse(' viewer = 300, admin=5,').data, { viewer: 300, admin: 5 });
  for (const text of ['guest=5', 'viewer', 'viewer=0', 'viewer=1.5', 'viewer=1000000'])
    assert.ok(parse(`admin=5,${text}`).error?.issues[0]?.message.startsWith(`"${text}" is not a role`), text);
  assert.match(parse('viewer=1,viewer=2').error?.message ?? '', /viewer has two limits/);
});
