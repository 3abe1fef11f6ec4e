import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import { sessionsApi } from '../../../../contracts/api/endpoints/sessions.ts';
import type { Session, signInSchema } from '../../../../contracts/api/sessions.ts';
import { canSendAccountEmail, sendPasswordResetEmail } from '../../../../control/identity/accounts/account-email.ts';
import { signUp } from '../../../../control/identity/accounts/join.ts';
import type { PasswordStores } from '../../../../control/identity/accounts/password-stores.ts';
import { checkRegistration, previewInvitation } from '../../../../control/identity/accounts/register-account.ts';
import { endSessions, listSessions } from '../../../../control/identity/sessions/manage-sessions.ts';
import type { OpenedSession, SignInClientInfo } from '../../../../control/identity/sessions/open-session.ts';
import { refreshSession } from '../../../../control/identity/sessions/refresh-session.ts';
import {
  createTwoFactorChallenge,
  isValidBrowserSecret,
  makeBrowserSecret,
  makeRefreshToken,
  verifyRefreshToken,
  verifyTwoFactorChallenge,
} from '../../../../control/identity/sessions/session-secrets.ts';
import {
  signInByLink,
  signInByPassword,
  signInByTwoFactorCode,
  type SignInResult,
} from '../../../../control/identity/sessions/sign-in.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import { successResult } from '../../../../core/result.ts';
import type { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import type { AccessTokens } from '../../access/access-tokens.ts';
import type { AuthAttemptLimiter } from '../../access/auth-attempt-limiter.ts';
import type { PermissionsCache } from '../../access/permissions-cache.ts';
import { HttpOnlyCookie, type HttpOnlyCookieOptions } from '../../http/http-only-cookie.ts';
import type { AuthenticatedCaller, OperationRouter } from '../../http/operation.ts';
import { andThen, mapOutcome } from '../../http/outcomes.ts';
import type { PublicPageSwitch } from '../../notifications/public/page-switch.ts';
import { getRequestMetadata } from '../../security/traffic/request-metadata.ts';
import { ssoNotConfigured, type OidcSignInFlow } from './oidc-sign-in-flow.ts';

export interface SessionRouteOptions {
  readonly tokens: AccessTokens;
  readonly permissions: PermissionsCache;
  readonly attempts: AuthAttemptLimiter;
  readonly cookie: HttpOnlyCookie;
  readonly maySignUp: boolean;
  readonly pageSwitch: Pick<PublicPageSwitch, 'mode'>;
  /** The OpenID Connect provider, if single sign-on is configured. */
  readonly provider: { readonly name: string } | undefined;
  readonly providerMaxAgeS: number;
  readonly flow: OidcSignInFlow | undefined;
}

const invitationNeeded = () => errorOutcome('forbidden', 'you need an invitation: ask an admin for one');

export function addSessionRoutes(
  operations: OperationRouter,
  stores: PasswordStores,
  options: SessionRouteOptions,
): void {
  const { tokens, permissions, attempts, cookie, maySignUp, provider, providerMaxAgeS, flow } = options;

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
    if (opened.client === 'script') return { ...common, refresh_token: refreshToken };
    cookie.set(reply, refreshToken);
    return { ...common, secret: makeBrowserSecret(stores.keyRing, opened.session) };
  };

  const signOut = async ({ actor, session }: AuthenticatedCaller, reply: FastifyReply, which: 'one' | 'all') => {
    if (session === undefined) return errorOutcome('forbidden', 'a token has no session: revoke it instead');
    return await mapOutcome(endSessions(stores, actor, which === 'all' ? 'all' : { session }), () => {
      permissions.invalidate(session);
      cookie.clear(reply);
    });
  };

  operations.bind(sessionsApi, {
    signIn: async ({ body, request, reply, address }) => {
      const source = { client: body.client, address: address(), providerMaxAgeS };
      const key = `${source.address ?? ''} ${attemptKeyOf(body, stores.keyRing)}`;
      const signedIn = await attempts.guard(key, async () => await openSession(body, source));
      if (!signedIn.ok) {
        // Log only known usernames, never the typed text: it may be a password entered in the wrong field.
        getRequestMetadata(request).tried = signedIn.error.about ?? '';
        getRequestMetadata(request).failedMethod = body.method;
        return signedIn;
      }
      if ('opened' in signedIn.value) return { ok: true, value: await issueTokens(signedIn.value.opened, reply) };
      const challenge = createTwoFactorChallenge(stores.keyRing, signedIn.value.pending, Date.now());
      const needed = errorOutcome('second-factor-needed', 'send a code from your authenticator with this challenge');
      return { ok: false, error: { ...needed.error, challenge } };
    },
    list: ({ actor, session }) => listSessions(stores, actor, session),
    signOutEverywhere: ({ reply, ...caller }) => signOut(caller, reply, 'all'),
    signUp: ({ body: { client, code, ...person }, reply, address }) => {
      if (code === undefined && !maySignUp) return invitationNeeded();
      const source = { client, address: address() };
      // Rate-limited, because password hashing is expensive.
      const joined = attempts.guard(`${source.address ?? ''} join`, () => signUp(stores, person, code, source));
      return mapOutcome(joined, (opened) => issueTokens(opened, reply));
    },
    // Uses a separate counter: a successful preview must not reset the limit on joining.
    previewInvitation: ({ body, address }) =>
      attempts.guard(`${address() ?? ''} preview`, () => previewInvitation(stores, body.code)),
    listMethods: async () => {
      // No email can be queued while the database is down; the other fields do not depend on it.
      const canReset = await canSendAccountEmail(stores).catch(() => false);
      const methods = { sign_up: maySignUp, password_reset: canReset, provider: provider ?? null };
      return successResult({ ...methods, ...(options.pageSwitch.mode !== 'off' && { public_page: true as const }) });
    },
    end: async ({ actor, params: { id } }) => {
      const ended = await endSessions(stores, actor, { session: id });
      if (!ended.ok) return ended;
      if (ended.value === 0) return errorOutcome('not-found', `there is no session ${id}`);
      permissions.invalidate(id);
      return ended;
    },
    refresh: ({ body, request, reply, address }) => {
      const client = 'secret' in body ? 'browser' : 'script';
      const claim = verifyRefreshToken(
        stores.keyRing,
        ('secret' in body ? cookie.read(request) : body.refresh_token) ?? '',
      );
      const isVerified = !('secret' in body) || isValidBrowserSecret(stores.keyRing, claim?.session ?? '', body.secret);
      if (claim === undefined || !isVerified) {
        return errorOutcome('unauthorized', 'there is no session to refresh: sign in');
      }
      const refreshed = refreshSession(stores, claim, { client, address: address() }, Date.now());
      return mapOutcome(refreshed, (opened) => issueTokens(opened, reply));
    },
    getAlertsToken: async ({ actor, session }) => {
      if (session === undefined)
        return errorOutcome(
          'forbidden',
          'API tokens cannot be used here: connect to a broadcaster with a token from "telltale token"',
        );
      const bearer = { session, zones: actor.zones };
      const { token, expiresInS } = await tokens.issueForAlerts(actor.name.replace(/^operator:/, ''), bearer);
      return { ok: true, value: { token, expires_in_s: expiresInS } };
    },
    signOut: ({ reply, ...caller }) => signOut(caller, reply, 'one'),
    signUpWithSso: ({ body: registration, reply, address }) => {
      if (flow === undefined) return ssoNotConfigured();
      if (registration.code === undefined && !maySignUp) return invitationNeeded();
      const checked = attempts.guard(`${address() ?? ''} join with sso`, () => checkRegistration(stores, registration));
      return andThen(checked, () => flow.begin(reply, { registration }));
    },
    requestReset: ({ body }) => {
      // Not awaited: the response time would reveal whether the account exists.
      void sendPasswordResetEmail(stores, body.email).catch(() => undefined);
      return successResult(null);
    },
  });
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
