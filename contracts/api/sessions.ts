import { z } from 'zod';
import { emailSchema, handleSchema } from '../operations/account.ts';
import { lineSchema, momentSchema, namedSchema, pageOf } from './parts.ts';

/** `/v1/sessions`, `/v1/me` and `/v1/accounts`. */

export const roleSchema = z.enum(['viewer', 'operator', 'admin']);
export type Role = z.infer<typeof roleSchema>;

const password = z.string().min(1).max(1000);

/**
 * A browser gets its refresh token in a cookie that scripts cannot read, and beside it a `secret` for localStorage: browsers
 * send cookies of one port to all ports of a host, so that a cookie alone must not authorise anything.
 */
const clientKind = z.enum(['browser', 'script']).default('script');

/** `POST /v1/sessions` */
export const signInSchema = z.discriminatedUnion('method', [
  z.strictObject({ method: z.literal('password'), client: clientKind, email: z.string().min(1).max(320), password }),
  /** The code of a link that works once, `/#welcome=<code>`. */
  z.strictObject({ method: z.literal('link'), client: clientKind, code: z.string().min(1).max(200) }),
  /** After `second-factor-needed`, with its `challenge`: a code of the authenticator, or a recovery code. */
  z.strictObject({
    method: z.literal('code'),
    client: clientKind,
    challenge: z.string().min(1).max(300),
    code: z.string().min(1).max(50),
  }),
]);
export type SignIn = z.input<typeof signInSchema>;

/** `POST /v1/sessions/refresh`: from a browser with its cookie. */
export const refreshSchema = z.union([
  z.strictObject({ secret: z.string().min(1).max(200) }),
  z.strictObject({ refresh_token: z.string().min(1).max(200) }),
]);
export type Refresh = z.input<typeof refreshSchema>;

/** Answer to both. */
export const sessionSchema = z.object({
  /** `Authorization: Bearer <token>` */
  access_token: z.string(),
  /** Counts from the answer, because clocks of browsers may be wrong. */
  expires_in_s: z.number(),
  /** Of a browser. */
  secret: z.string().optional(),
  /** Of a script. */
  refresh_token: z.string().optional(),
});
export type Session = z.infer<typeof sessionSchema>;

/** `POST /v1/sessions/alerts-token`: good for a minute, as the subprotocol `bearer.<token>` of `/ws/alerts`. */
export const alertsTokenSchema = z.object({ token: z.string(), expires_in_s: z.number() });

/** `GET /v1/accounts/{id}`; lists have these too. */
export const accountSchema = z.object({
  id: z.string(),
  /** What others see of them: alerts say `operator:<handle>`. */
  handle: z.string(),
  name: z.string(),
  /** Null for whoever asks and is neither an admin nor the account itself. */
  email: z.string().nullable(),
  /** Entered by the user and not yet confirmed; it receives only the confirmation link. */
  pending_email: z.string().nullable(),
  role: roleSchema,
  /** Null for all; empty for none. */
  zones: z.array(namedSchema).nullable(),
  disabled: z.boolean(),
  /** Whether signing in asks for a code too. */
  has_second_factor: z.boolean(),
  /** Whether a single sign-on identity is linked. */
  has_sso: z.boolean(),
  created_at: momentSchema,
  last_seen_at: momentSchema.nullable(),
});
export type Account = z.infer<typeof accountSchema>;
export const accountsSchema = pageOf(accountSchema);

/** A code that signs in once, by `/#welcome=<code>` of the console or `POST /v1/sessions`. */
export const signInLinkSchema = z.object({ handle: z.string(), code: z.string(), expires_at: momentSchema });

/** `GET /v1/me` */
export const meSchema = accountSchema.extend({
  has_password: z.boolean(),
  /** What this session needs to change the password, the address or single sign-on: nothing, `current`, or a new sign-in. */
  reauthentication: z.enum(['none', 'password', 'sign-in']),
  /** The session has just been opened by a password reset link, and no password has been set since. */
  is_resetting_password: z.boolean(),
  /** Of the console; null for that of the browser. */
  language: z.enum(['en', 'es']).nullable(),
});
export type Me = z.infer<typeof meSchema>;

/** `PATCH /v1/me`: what is left out stays as it is. */
export const changeMeSchema = z.strictObject({
  name: lineSchema(100).optional(),
  language: meSchema.shape.language.optional(),
});

/** `POST /v1/me/second-factor`: for an authenticator; it counts after `PUT` with a first code. */
export const factorSecretSchema = z.object({ secret: z.string(), uri: z.string() });
/** `PUT` and `DELETE /v1/me/second-factor`, and `POST /v1/me/recovery-codes`. */
export const codeSchema = z.strictObject({ code: z.string().min(1).max(50) });
/** Each signs in once in place of a code; shown only here. */
export const recoveryCodesSchema = z.object({ recovery_codes: z.array(z.string()) });

/** `GET /v1/sessions`: one's own, the one that was used last first. */
export const sessionsSchema = z.object({
  items: z.array(
    z.object({
      id: z.string(),
      client: z.enum(['browser', 'script']),
      address: z.string().nullable(),
      created_at: momentSchema,
      used_at: momentSchema,
      /** The one that asks. */
      is_current: z.boolean(),
    }),
  ),
});

/** `POST /v1/invitations` */
export const addInvitationSchema = z.strictObject({
  role: roleSchema.default('viewer'),
  /** Null for everywhere, empty for nowhere. */
  zones: z.array(z.string()).max(1000).nullable().default([]),
});
export const invitationSchema = z.object({
  id: z.string(),
  role: roleSchema,
  zones: z.array(namedSchema).nullable(),
  /** Handle of who has invited. */
  by: z.string(),
  created_at: momentSchema,
  expires_at: momentSchema,
});
export type Invitation = z.infer<typeof invitationSchema>;
export const invitationsSchema = pageOf(invitationSchema);
/** The code stands behind `#join=` in the address of the console; shown only here. */
export const addedInvitationSchema = z.object({ invitation: invitationSchema, code: z.string() });

/** `POST /v1/accounts/join`: whoever was invited, or anybody where everybody may sign up, makes an account and is signed in. */
export const joinSchema = z.strictObject({
  client: clientKind,
  /** Of an invitation; left out to sign up. */
  code: z.string().min(1).max(200).optional(),
  handle: handleSchema,
  name: lineSchema(100).optional(),
  /** Pending until it is confirmed. */
  email: emailSchema.optional(),
  password: z.string().min(12, '12 characters at least').max(1000),
});

/** `POST /v1/accounts/join/preview`: the code is in the body, so that it stays out of logs. */
export const previewInvitationSchema = z.strictObject({ code: joinSchema.shape.code.unwrap() });
export const invitationPreviewSchema = invitationSchema.pick({ role: true, zones: true });
export type InvitationPreview = z.infer<typeof invitationPreviewSchema>;

/** `POST /v1/accounts/join/sso` */
export const joinWithSsoSchema = joinSchema.pick({ code: true, handle: true, name: true });
/** The provider's login page, to be opened in the browser that made the request. */
export const ssoRedirectSchema = z.object({ url: z.string() });

export type Join = z.input<typeof joinSchema>;

/** `GET /v1/sessions/ways`, for whoever has not signed in. */
export const signInWaysSchema = z.object({
  /** Whether anybody may make an account. */
  sign_up: z.boolean(),
  /** Whether there is an email channel for `POST /v1/recoveries`. */
  password_reset: z.boolean(),
  /** A provider of OpenID Connect, at `/v1/sessions/provider`. */
  provider: z.object({ name: z.string() }).nullable(),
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

/** `PUT /v1/me/password` */
export const changePasswordSchema = reauthenticationSchema.extend({
  password: z.string().min(12, '12 characters at least').max(1000),
});
