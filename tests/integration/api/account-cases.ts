import assert from 'node:assert/strict';
import type { RouteCases } from './route-cases.ts';

interface Tokens {
  readonly access_token: string;
  readonly refresh_token: string;
}
const isSession = ({ access_token: access, refresh_token: refresh }: Tokens): void => assert.ok(access && refresh);

/** Of routes that ask for a code of the authenticator; its right use is in second-factor.test.ts. */
const codeCase = (path: string): RouteCases => ({
  needs: 'viewer',
  right: {
    path,
    body: { code: '000000' },
    status: 401,
    check: ({ code }: { code: string }) => assert.equal(code, 'code-wrong'),
  },
  bad: { path, body: { code: '' }, pointer: '/code' },
});

export const ACCOUNT_CASES: Readonly<Record<string, RouteCases>> = {
  'GET /v1/me': {
    needs: 'viewer',
    right: { path: '/v1/me', check: ({ role }: { role: string }) => assert.equal(role, 'viewer') },
  },
  'PATCH /v1/me': {
    needs: 'viewer',
    right: {
      path: '/v1/me',
      body: { name: 'Özlem' },
      check: ({ name }: { name: string }) => assert.equal(name, 'Özlem'),
    },
    bad: { path: '/v1/me', body: { language: 'xx' }, pointer: '/language' },
  },
  'POST /v1/me/second-factor': {
    needs: 'viewer',
    right: {
      path: '/v1/me/second-factor',
      status: 201,
      check: ({ uri }: { uri: string }) =>
        assert.match(uri, /^otpauth:\/\/totp\/Telltale:viewer\?secret=[A-Z2-7]{32}&/),
    },
  },
  'PUT /v1/me/second-factor': codeCase('/v1/me/second-factor'),
  'DELETE /v1/me/second-factor': codeCase('/v1/me/second-factor'),
  'POST /v1/me/recovery-codes': codeCase('/v1/me/recovery-codes'),
  'GET /v1/invitations': {
    needs: 'admin',
    right: {
      path: '/v1/invitations',
      check: ({ items }: { items: readonly { by: string }[] }) =>
        assert.deepEqual(
          items.map(({ by }) => by),
          ['admin', 'admin'],
        ),
    },
    bad: { path: '/v1/invitations?limit=0', pointer: '/limit' },
  },
  'POST /v1/invitations': {
    needs: 'admin',
    right: {
      path: '/v1/invitations',
      body: { role: 'operator', zones: ['north'] },
      status: 201,
      check: ({ code }: { code: string }) => assert.ok(code.length >= 32),
    },
    bad: { path: '/v1/invitations', body: { role: 'owner' }, pointer: '/role' },
  },
  'DELETE /v1/invitations/{id}': {
    needs: 'admin',
    right: { path: '/v1/invitations/{invitation}', status: 204 },
    bad: { path: '/v1/invitations/x', pointer: '/id' },
  },
  'GET /v1/accounts': {
    needs: 'admin',
    right: {
      path: '/v1/accounts?limit=1',
      check: ({ items }: { items: readonly unknown[] }) => assert.equal(items.length, 1),
    },
    bad: { path: '/v1/accounts?limit=0', pointer: '/limit' },
  },
  'POST /v1/accounts': {
    needs: 'admin',
    right: {
      path: '/v1/accounts',
      body: { handle: 'new', zones: ['north'] },
      status: 201,
      check: ({ role }: { role: string }) => assert.equal(role, 'viewer'),
    },
    bad: { path: '/v1/accounts', body: { handle: 'No Handle' }, pointer: '/handle' },
  },
  'POST /v1/accounts/{handle}/links': {
    needs: 'admin',
    right: {
      path: '/v1/accounts/{viewer}/links',
      status: 201,
      check: ({ code }: { code: string }) => assert.ok(code.length >= 32),
    },
    bad: { path: `/v1/accounts/${'x'.repeat(65)}/links`, pointer: '/handle' },
  },
  'GET /v1/accounts/{handle}': {
    needs: 'viewer',
    right: {
      path: '/v1/accounts/{viewer}',
      check: ({ role }: { role: string }) => assert.equal(role, 'viewer'),
    },
    elsewhere: { theirs: { path: '/v1/accounts/{admin}' }, missing: { path: '/v1/accounts/nobody' } },
    bad: { path: `/v1/accounts/${'x'.repeat(65)}`, pointer: '/handle' },
  },
  'PATCH /v1/accounts/{handle}': {
    needs: 'admin',
    right: {
      path: '/v1/accounts/{viewer}',
      body: { name: 'Zoë' },
      check: ({ name }: { name: string }) => assert.equal(name, 'Zoë'),
    },
    bad: { path: '/v1/accounts/{viewer}', body: { role: 'owner' }, pointer: '/role' },
  },
  'POST /v1/sessions': {
    needs: 'nobody',
    right: { path: '/v1/sessions', body: { method: 'link', code: '{link}' }, status: 201, check: isSession },
    bad: { path: '/v1/sessions', body: { method: 'guess' }, pointer: '/method' },
  },
  'POST /v1/accounts/join/preview': {
    needs: 'nobody',
    right: { path: '/v1/accounts/join/preview', body: { code: '{join}' } },
    bad: { path: '/v1/accounts/join/preview', body: { code: '' }, pointer: '/code' },
  },
  'POST /v1/accounts/join': {
    needs: 'nobody',
    right: {
      path: '/v1/accounts/join',
      body: { code: '{join}', handle: 'guest', password: 'a long walk by the sea' },
      status: 201,
      check: isSession,
    },
    bad: { path: '/v1/accounts/join', body: { handle: 'guest', password: 'short' }, pointer: '/password' },
  },
  'GET /v1/sessions/ways': {
    needs: 'nobody',
    right: {
      path: '/v1/sessions/ways',
      check: (body) => assert.deepEqual(body, { sign_up: false, password_reset: true, provider: null }),
    },
  },
  'GET /v1/sessions': {
    needs: 'viewer',
    right: {
      path: '/v1/sessions',
      check: ({ items }: { items: readonly { is_current: boolean }[] }) =>
        assert.equal(items.filter((session) => session.is_current).length, 1),
    },
  },
  'DELETE /v1/sessions/{id}': {
    needs: 'viewer',
    right: { path: '/v1/sessions/{viewer-session}', status: 204 },
    elsewhere: {
      theirs: { path: '/v1/sessions/{admin-session}' },
      missing: { path: '/v1/sessions/00000000-0000-4000-8000-000000000000' },
    },
    bad: { path: '/v1/sessions/x', pointer: '/id' },
  },
  'POST /v1/sessions/refresh': {
    needs: 'nobody',
    right: { path: '/v1/sessions/refresh', body: { refresh_token: '{refresh-token}' }, check: isSession },
    bad: { path: '/v1/sessions/refresh', body: {}, pointer: '' },
  },
  'POST /v1/sessions/alerts-token': {
    needs: 'viewer',
    right: {
      path: '/v1/sessions/alerts-token',
      check: ({ expires_in_s: forS }: { expires_in_s: number }) => assert.equal(forS, 60),
    },
  },
  'PUT /v1/me/email': {
    needs: 'viewer',
    right: { path: '/v1/me/email', body: { email: 'new@example.org' } },
    bad: { path: '/v1/me/email', body: { email: 'new' }, pointer: '/email' },
  },
  // The next three succeed only with a mail server or a provider: see account-recovery.test.ts and provider.test.ts.
  'POST /v1/me/email/confirmation': {
    needs: 'viewer',
    right: { path: '/v1/me/email/confirmation', body: { code: 'unknown' }, status: 422 },
    bad: { path: '/v1/me/email/confirmation', body: {}, pointer: '/code' },
  },
  'POST /v1/accounts/join/sso': {
    needs: 'nobody',
    right: { path: '/v1/accounts/join/sso', body: { handle: 'guest' }, status: 409 },
    bad: { path: '/v1/accounts/join/sso', body: { handle: 'A Guest' }, pointer: '/handle' },
  },
  'POST /v1/me/sso': {
    needs: 'viewer',
    right: { path: '/v1/me/sso', body: {}, status: 409 },
    bad: { path: '/v1/me/sso', body: { current: '' }, pointer: '/current' },
  },
  'DELETE /v1/me/sso': {
    needs: 'viewer',
    right: { path: '/v1/me/sso', body: {}, status: 204 },
    bad: { path: '/v1/me/sso', body: { current: '' }, pointer: '/current' },
  },
  // These end sessions: the others of the account, that which asks, and all.
  'PUT /v1/me/password': {
    needs: 'viewer',
    right: { path: '/v1/me/password', body: { password: 'a long walk by the sea' }, status: 204 },
    bad: { path: '/v1/me/password', body: { password: 'short' }, pointer: '/password' },
  },

  'DELETE /v1/sessions/current': { needs: 'viewer', right: { path: '/v1/sessions/current', status: 204 } },
  'DELETE /v1/sessions': { needs: 'viewer', right: { path: '/v1/sessions', by: 'operator', status: 204 } },
};
