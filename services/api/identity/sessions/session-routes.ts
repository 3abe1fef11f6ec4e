import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  alertStreamTokenSchema,
  invitationPreviewSchema,
  signUpSchema,
  previewInvitationSchema,
  refreshSessionSchema,
  sessionSchema,
  sessionListSchema,
  signInSchema,
  signInOptionsSchema,
  type Session,
} from '../../../../contracts/api/sessions.ts';
import { canSendAccountEmail } from '../../../../control/identity/accounts/account-email.ts';
import type { PasswordStores } from '../../../../control/identity/accounts/password-stores.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import { signUp } from '../../../../control/identity/accounts/join.ts';
import { previewInvitation } from '../../../../control/identity/accounts/register-account.ts';
import { endSessions, listSessions } from '../../../../control/identity/sessions/manage-sessions.ts';
import type { OpenedSession, SignInClientInfo } from '../../../../control/identity/sessions/open-session.ts';
import { refreshSession } from '../../../../control/identity/sessions/refresh-session.ts';
import {
  isValidBrowserSecret,
  makeBrowserSecret,
  createTwoFactorChallenge,
  makeRefreshToken,
  verifyTwoFactorChallenge,
  verifyRefreshToken,
} from '../../../../control/identity/sessions/session-secrets.ts';
import {
  signInByTwoFactorCode,
  signInByLink,
  signInByPassword,
  type SignInResult,
} from '../../../../control/identity/sessions/sign-in.ts';
import type { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import type { AccessTokens } from '../../access/access-tokens.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import type { OperationRouter } from '../../http/operation.ts';
import { HttpOnlyCookie, type HttpOnlyCookieOptions } from '../../http/http-only-cookie.ts';
import { getRequestMetadata } from '../../security/traffic/request-metadata.ts';

export interface SessionRouteOptions {
  readonly stores: PasswordStores;
  readonly tokens: AccessTokens;
  readonly permissions: PermissionsCache;
  readonly attempts: AuthAttemptLimiter;
  readonly cookie: HttpOnlyCookie;
  readonly addressOf: (request: FastifyRequest) => string | null;
  readonly maySignUp: boolean;
  /** The OpenID Connect provider, if single sign-on is configured. */
  readonly provider: { readonly name: string } | undefined;
  readonly providerMaxAgeS: number;
}

const TAG = 'Sessions';
const emptySchema = z.null();

export function addSessionRoutes(operations: OperationRouter, options: SessionRouteOptions): void {
  const { stores, tokens, permissions, attempts, cookie, addressOf, maySignUp, provider, providerMaxAgeS } = options;

  const openSession = async (
    body: z.output<typeof signInSchema>,
    source: SignInClientInfo,
  ): Promise<Outcome<SignInResult>> => {
    switch (body.method) {
      case 'link':
        return await signInByLink(stores, body.code, source);
      case 'password':
        return await signInByPassword(stores, { name: body.email, password: body.password }, source);
      case 'code': {
        const pending = verifyTwoFactorChallenge(stores.keyRing, body.challenge, Date.now());
        if (pending === undefined)
          return errorOutcome('unauthorized', 'the sign-in has expired: start again with your password');
        const opened = await signInByTwoFactorCode(stores, pending, body.code, source, Date.now());
        return opened.ok ? { ok: true, value: { opened: opened.value } } : opened;
      }
    }
  };

  /** Issues the session's tokens. A browser gets its refresh token in a cookie, a script in the body. */
  const issueTokens = async (opened: OpenedSession, reply: FastifyReply): Promise<Session> => {
    getRequestMetadata(reply.request).who = `operator:${opened.account.handle}`;
    const access = await tokens.issue(opened.session);
    const refreshToken = makeRefreshToken(stores.keyRing, opened);
    const common = { access_token: access.token, expires_in_s: access.expiresInS };
    void reply.header('cache-control', 'no-store');
    if (opened.client === 'script') return { ...common, refresh_token: refreshToken };
    cookie.set(reply, refreshToken);
    return { ...common, secret: makeBrowserSecret(stores.keyRing, opened.session) };
  };

  operations.addOpen({
    method: 'POST',
    path: '/v1/sessions',
    summary: 'Sign in with a password or a one-time link, then with a two-factor code if enabled',
    tag: TAG,
    body: signInSchema,
    reply: sessionSchema,
    status: 201,
    handle: async ({ body, request, reply }) => {
      const source = { client: body.client, address: addressOf(request), providerMaxAgeS };
      const key = `${source.address ?? ''} ${attemptKeyOf(body, stores.keyRing)}`;
      const signedIn = await attempts.guard(key, async () => await openSession(body, source));
      if (!signedIn.ok) {
        // Log only known usernames, never the typed text: it may be a password entered in the wrong field.
        getRequestMetadata(request).tried = signedIn.error.about ?? '';
        return signedIn;
      }
      if ('opened' in signedIn.value) return { ok: true, value: await issueTokens(signedIn.value.opened, reply) };
      const challenge = createTwoFactorChallenge(stores.keyRing, signedIn.value.pending, Date.now());
      const needed = errorOutcome('second-factor-needed', 'send a code from your authenticator with this challenge');
      return { ok: false, error: { ...needed.error, challenge } };
    },
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/accounts/join',
    summary: 'Create an account with an invitation, or without one if sign-up is open, and sign in',
    tag: TAG,
    body: signUpSchema,
    reply: sessionSchema,
    status: 201,
    handle: async ({ body: { client, code, ...person }, request, reply }) => {
      if (code === undefined && !maySignUp)
        return errorOutcome('forbidden', 'you need an invitation: ask an admin for one');
      const source = { client, address: addressOf(request) };
      // Rate-limited, because password hashing is expensive.
      const joined = await attempts.guard(`${source.address ?? ''} join`, async () =>
        signUp(stores, person, code, source),
      );
      return joined.ok ? { ok: true, value: await issueTokens(joined.value, reply) } : joined;
    },
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/accounts/join/preview',
    summary: 'Get the role and zones of an invitation without using it',
    tag: TAG,
    body: previewInvitationSchema,
    reply: invitationPreviewSchema,
    // Uses a separate counter: a successful preview must not reset the limit on joining.
    handle: async ({ body: { code }, request }) =>
      await attempts.guard(`${addressOf(request) ?? ''} preview`, async () => await previewInvitation(stores, code)),
  });

  operations.addOpen({
    method: 'GET',
    path: '/v1/sessions/ways',
    summary: 'List the available sign-in methods',
    tag: TAG,
    reply: signInOptionsSchema,
    handle: async () => {
      // No email can be queued while the database is down; the other fields do not depend on it.
      const canReset = await canSendAccountEmail(stores).catch(() => false);
      return { ok: true, value: { sign_up: maySignUp, password_reset: canReset, provider: provider ?? null } };
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/sessions',
    summary: 'List your sessions, most recently used first',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    reply: sessionListSchema,
    handle: async ({ actor, session }) => await listSessions(stores, actor, session),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/sessions/:id',
    summary: 'End one of your sessions',
    tag: TAG,
    needs: 'viewer',
    scope: 'self',
    params: z.object({ id: z.uuid() }),
    reply: emptySchema,
    status: 204,
    handle: async ({ actor }, { params: { id } }) => {
      const ended = await endSessions(stores, actor, { session: id });
      if (!ended.ok) return ended;
      if (ended.value === 0) return errorOutcome('not-found', `there is no session ${id}`);
      permissions.invalidate(id);
      return { ok: true, value: null };
    },
  });

  operations.addOpen({
    method: 'POST',
    path: '/v1/sessions/refresh',
    summary: 'Get a new access token',
    tag: TAG,
    body: refreshSessionSchema,
    reply: sessionSchema,
    handle: async ({ body, request, reply }) => {
      const client = 'secret' in body ? 'browser' : 'script';
      const claim = verifyRefreshToken(
        stores.keyRing,
        ('secret' in body ? cookie.read(request) : body.refresh_token) ?? '',
      );
      const isVerified = !('secret' in body) || isValidBrowserSecret(stores.keyRing, claim?.session ?? '', body.secret);
      if (claim === undefined || !isVerified) {
        return errorOutcome('unauthorized', 'there is no session to refresh: sign in');
      }
      const refreshed = await refreshSession(stores, claim, { client, address: addressOf(request) }, Date.now());
      if (!refreshed.ok) return refreshed;
      return { ok: true, value: await issueTokens(refreshed.value, reply) };
    },
  });

  operations.add({
    method: 'POST',
    path: '/v1/sessions/alerts-token',
    summary: 'Get a token for /ws/alerts, valid for a minute',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    reply: alertStreamTokenSchema,
    handle: async ({ actor, session }, { reply }) => {
      if (session === undefined)
        return errorOutcome(
          'forbidden',
          'API tokens cannot be used here: connect to a broadcaster with a token from "telltale token"',
        );
      void reply.header('cache-control', 'no-store');
      const bearer = { session, zones: actor.zones };
      const { token, expiresInS } = await tokens.issueForAlerts(actor.name.replace(/^operator:/, ''), bearer);
      return { ok: true, value: { token, expires_in_s: expiresInS } };
    },
  });

  for (const [path, summary, which] of [
    ['/v1/sessions/current', 'Sign out', 'one'],
    ['/v1/sessions', 'Sign out everywhere', 'all'],
  ] as const) {
    operations.add({
      method: 'DELETE',
      path,
      summary,
      tag: TAG,
      needs: 'viewer',
      scope: 'self',
      reply: emptySchema,
      status: 204,
      handle: async ({ actor, session }, { reply }) => {
        if (session === undefined) return errorOutcome('forbidden', 'a token has no session: revoke it instead');
        const ended = await endSessions(stores, actor, which === 'all' ? 'all' : { session });
        if (!ended.ok) return ended;
        permissions.invalidate(session);
        cookie.clear(reply);
        return { ok: true, value: null };
      },
    });
  }
}

/** Identifies the secret that a request may be guessing, for the attempt limit. */
function attemptKeyOf(body: z.output<typeof signInSchema>, keyRing: KeyRing): string {
  switch (body.method) {
    case 'link':
      return 'link';
    case 'code':
      return `code ${verifyTwoFactorChallenge(keyRing, body.challenge, Date.now())?.account ?? ''}`;
    case 'password':
      return body.email.trim().normalize('NFC').toLowerCase();
  }
}

/** The cookie that holds a browser's refresh token. */
export const createRefreshTokenCookie = (server: Pick<HttpOnlyCookieOptions, 'port' | 'isSecure'>): HttpOnlyCookie =>
  new HttpOnlyCookie({ ...server, name: 'telltale-refresh', path: '/v1/sessions', maxAgeS: 30 * 86_400 });
