import { z } from 'zod';
import { emailSchema, usernameSchema } from '../operations/account.ts';
import { singleLineSchema, timestampSchema, namedRefSchema, pageSchemaOf } from './common.ts';

/** `/v1/sessions`, `/v1/me` and `/v1/accounts`. */

export const roleSchema = z.enum(['viewer', 'operator', 'admin']);
export type Role = z.infer<typeof roleSchema>;

const password = z.string().min(1).max(1000);

/**
 * A browser gets its refresh token in an HttpOnly cookie, plus a `secret` for localStorage. Browsers send cookies to
 * every port of a host, so the cookie alone must not authorise anything.
 */
const clientKind = z.enum(['browser', 'script']).default('script');

export const signInSchema = z.discriminatedUnion('method', [
  z.strictObject({ method: z.literal('password'), client: clientKind, email: z.string().min(1).max(320), password }),
  /** Sign-in with the code of a one-time link, `/#welcome=<code>`. */
  z.strictObject({ method: z.literal('link'), client: clientKind, code: z.string().min(1).max(200) }),
  /** Second step after `second-factor-needed`: its `challenge` and a TOTP or recovery code. */
  z.strictObject({
    method: z.literal('code'),
    client: clientKind,
    challenge: z.string().min(1).max(300),
    code: z.string().min(1).max(50),
  }),
]);
export type SignInRequest = z.input<typeof signInSchema>;

/** Body of `POST /v1/sessions/refresh`. A browser sends its `secret` along with the cookie. */
export const refreshSessionSchema = z.union([
  z.strictObject({ secret: z.string().min(1).max(200) }),
  z.strictObject({ refresh_token: z.string().min(1).max(200) }),
]);

export const sessionSchema = z.object({
  /** `Authorization: Bearer <token>` */
  access_token: z.string(),
  /** Relative lifetime, because the client's clock may be wrong. */
  expires_in_s: z.number(),
  /** Only for browser clients. */
  secret: z.string().optional(),
  /** Only for script clients. */
  refresh_token: z.string().optional(),
});
export type Session = z.infer<typeof sessionSchema>;

/**
 * Response of `POST /v1/sessions/alerts-token`. Valid for a minute as the subprotocol `bearer.<token>` of `/ws/alerts`.
 */
export const alertStreamTokenSchema = z.object({ token: z.string(), expires_in_s: z.number() });

/** Response of `GET /v1/accounts/{id}`, and an item of the account list. */
export const accountSchema = z.object({
  id: z.string(),
  /** Public username. Alerts refer to it as `operator:<handle>`. */
  handle: z.string(),
  name: z.string(),
  /** Null unless the caller is an admin or the account's owner. */
  email: z.string().nullable(),
  /** Entered by the user and not yet confirmed; it receives only the confirmation link. */
  pending_email: z.string().nullable(),
  role: roleSchema,
  /** Null grants all zones; an empty list grants none. */
  zones: z.array(namedRefSchema).nullable(),
  /** True if the zones are those that the routes which name the account need. */
  follows_routes: z.boolean().optional(),
  disabled: z.boolean(),
  has_second_factor: z.boolean(),
  has_sso: z.boolean(),
  /** Language of the console and of notifications. If null, the console follows the browser and notifications are in English. */
  language: z.enum(['en', 'es']).nullable(),
  created_at: timestampSchema,
  last_seen_at: timestampSchema.nullable(),
});
export type Account = z.infer<typeof accountSchema>;
export const accountsSchema = pageSchemaOf(accountSchema);

/** A one-time sign-in code, for the console's `/#welcome=<code>` or `POST /v1/sessions`. */
export const signInLinkSchema = z.object({ handle: z.string(), code: z.string(), expires_at: timestampSchema });

export const currentUserSchema = accountSchema.extend({
  has_password: z.boolean(),
  /** What this session needs to change the password, the address or single sign-on: nothing, `current`, or a new sign-in. */
  reauthentication: z.enum(['none', 'password', 'sign-in']),
  /** The session has just been opened by a password reset link, and no password has been set since. */
  is_resetting_password: z.boolean(),
});
export type CurrentUser = z.infer<typeof currentUserSchema>;

/** Body of `PATCH /v1/me`. Omitted fields stay unchanged. */
export const updateProfileSchema = z.strictObject({
  name: singleLineSchema(100).optional(),
  language: currentUserSchema.shape.language.optional(),
});

/** Response of `POST /v1/me/second-factor`: the TOTP secret. It becomes active after `PUT` with a valid code. */
export const totpSecretSchema = z.object({ secret: z.string(), uri: z.string() });
/** `PUT` and `DELETE /v1/me/second-factor`, and `POST /v1/me/recovery-codes`. */
export const twoFactorCodeSchema = z.strictObject({ code: z.string().min(1).max(50) });
/** Single-use replacements for a TOTP code. Shown only once. */
export const recoveryCodesSchema = z.object({ recovery_codes: z.array(z.string()) });

/** Response of `GET /v1/sessions`: the caller's sessions, most recently used first. */
export const sessionListSchema = z.object({
  items: z.array(
    z.object({
      id: z.string(),
      client: z.enum(['browser', 'script']),
      address: z.string().nullable(),
      created_at: timestampSchema,
      used_at: timestampSchema,
      is_current: z.boolean(),
    }),
  ),
});

export const addInvitationSchema = z.strictObject({
  role: roleSchema.default('viewer'),
  /** Null grants all zones; an empty list grants none. */
  zones: z.array(z.string()).max(1000).nullable().default([]),
});
export const invitationSchema = z.object({
  id: z.string(),
  role: roleSchema,
  zones: z.array(namedRefSchema).nullable(),
  /** Who created the invitation: a username or an API token. */
  by: z.string(),
  created_at: timestampSchema,
  expires_at: timestampSchema,
});
export type Invitation = z.infer<typeof invitationSchema>;
export const invitationsSchema = pageSchemaOf(invitationSchema);
/** The code belongs after `#join=` in the console URL. Shown only once. */
export const addInvitationResponseSchema = z.object({ invitation: invitationSchema, code: z.string() });

/** Body of `POST /v1/accounts/join`, which creates an account by invitation or open sign-up and signs in. */
export const signUpSchema = z.strictObject({
  client: clientKind,
  /** Invitation code; omitted for open sign-up. */
  code: z.string().min(1).max(200).optional(),
  handle: usernameSchema,
  name: singleLineSchema(100).optional(),
  /** The address stays pending until it is confirmed. */
  email: emailSchema.optional(),
  password: z.string().min(12, 'must have at least 12 characters').max(1000),
});

/** `POST /v1/accounts/join/preview`: the code is in the body, so that it stays out of logs. */
export const previewInvitationSchema = z.strictObject({ code: signUpSchema.shape.code.unwrap() });
export const invitationPreviewSchema = invitationSchema.pick({ role: true, zones: true });
export type InvitationPreview = z.infer<typeof invitationPreviewSchema>;

export const signUpWithSsoSchema = signUpSchema.pick({ code: true, handle: true, name: true });
/** The provider's login page, to be opened in the browser that made the request. */
export const ssoRedirectSchema = z.object({ url: z.string() });

export type SignUpRequest = z.input<typeof signUpSchema>;

/** Response of `GET /v1/sessions/ways`: the available sign-in methods. Unauthenticated. */
export const signInOptionsSchema = z.object({
  sign_up: z.boolean(),
  /** Whether there is an email channel for `POST /v1/recoveries`. */
  password_reset: z.boolean(),
  /** The OpenID Connect provider; sign-in starts at `/v1/sessions/provider`. */
  provider: z.object({ name: z.string() }).nullable(),
  /** Present while residents have a page at `/public`. */
  public_page: z.literal(true).optional(),
});

/** `POST` and `DELETE /v1/me/sso` */
export const reauthenticationSchema = z.strictObject({
  /** The current password, if `reauthentication` of `GET /v1/me` asks for it. */
  current: password.optional(),
});

/** `PUT /v1/me/email`: null removes the address; the pending address resends its confirmation link. */
export const changeEmailSchema = reauthenticationSchema.extend({ email: emailSchema.nullable() });
export const changedEmailSchema = z.object({
  /** False if there is nothing to confirm, or no email channel. */
  confirmation_sent: z.boolean(),
});
/** `POST /v1/me/email/confirmation`: the code of the link `/settings/profile#confirm-email=<code>`. */
export const confirmEmailSchema = z.strictObject({ code: z.string().min(1).max(200) });

export const changePasswordSchema = reauthenticationSchema.extend({
  password: z.string().min(12, 'must have at least 12 characters').max(1000),
});
