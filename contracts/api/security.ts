import { z } from 'zod';
import { momentSchema, pageOf, pageQuerySchema } from './parts.ts';

/** `/v1/security`, `/v1/requests`, `/v1/security-events` and `/v1/blocks`: who comes, what they try, and whom the API refuses. */

const countrySchema = z.string().regex(/^[A-Z]{2}$/, 'is no country in two letters, such as MX');
/** `operator:<handle>` or `token:<id>`. */
const whoSchema = z.string().max(100);

/** `GET /v1/requests` */
export const requestQuerySchema = pageQuerySchema.extend({
  /** An address, or a network such as 192.0.2.0/24. */
  address: z.string().max(50).optional(),
  who: whoSchema.optional(),
  /** A pattern such as `/v1/devices/:id`, or `none` for addresses that are none of ours. */
  route: z.string().max(200).optional(),
  country: countrySchema.optional(),
  /** Those alone that were refused, or where somebody could not sign in. */
  only: z.enum(['refused', 'failed-sign-ins'], 'is refused or failed-sign-ins').optional(),
  from: momentSchema.optional(),
  to: momentSchema.optional(),
});
export const requestExportQuerySchema = requestQuerySchema.omit({ limit: true, after: true });
export type RequestChoice = z.output<typeof requestExportQuerySchema>;

export const loggedRequestSchema = z.object({
  at: momentSchema,
  address: z.string().nullable(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  who: z.string().nullable(),
  method: z.string(),
  /** A pattern; null for an address that is none of ours. */
  route: z.string().nullable(),
  /** What somebody was looking for who tries weak spots of other programs. */
  probe: z.string().nullable(),
  status: z.int(),
  /** How many were alike within a second. */
  times: z.int(),
  /** The account whose password or code was wrong; empty for one that there is not. */
  tried: z.string().nullable(),
});
export type LoggedRequest = z.infer<typeof loggedRequestSchema>;
export const loggedRequestsSchema = pageOf(loggedRequestSchema);

/** `POST /v1/blocks` */
export const newVisitorBlockSchema = z.strictObject({
  /** An address, a network, or a country in two letters. */
  whom: z.string().min(2).max(50),
  reason: z
    .string()
    .regex(/^\P{Cc}{0,200}$/u, 'is one line of at most 200 characters')
    .nullable()
    .default(null),
  /** Seconds; null until it is ended. */
  for_s: z.number().positive('must be more than 0').max(3.2e9).nullable().default(null),
});
export type NewVisitorBlock = z.output<typeof newVisitorBlockSchema>;

export const visitorBlockSchema = z.object({
  id: z.uuid(),
  address: z.string().nullable(),
  country: z.string().nullable(),
  /** The one account or token at the address that is refused; null for the whole of it. */
  who: z.string().nullable(),
  /** A kind of anomaly, or what an operator has written. */
  reason: z.string().nullable(),
  made_by: z.string(),
  created_at: momentSchema,
  /** Null for one without an end. */
  expires_at: momentSchema.nullable(),
});
export type VisitorBlock = z.infer<typeof visitorBlockSchema>;
export const visitorBlocksSchema = z.object({ items: z.array(visitorBlockSchema) });

/** `GET /v1/security-events` */
export const securityEventQuerySchema = pageQuerySchema.extend({
  kind: z
    .string()
    .regex(/^[a-z-]{1,40}$/, 'is no kind of event')
    .optional(),
  address: z.string().max(50).optional(),
  device: z.string().max(128).optional(),
});
export const listedEventSchema = z.object({
  id: z.uuid(),
  kind: z.string(),
  at: momentSchema,
  device: z.string().nullable(),
  address: z.string().nullable(),
  who: z.string().nullable(),
  code: z.string().nullable(),
  actor: z.string(),
  detail: z.record(z.string(), z.number()),
});
export const listedEventsSchema = pageOf(listedEventSchema);

/** `GET /v1/security/sessions` */
export const openSessionSchema = z.object({
  id: z.string(),
  handle: z.string(),
  client: z.enum(['browser', 'script']),
  address: z.string().nullable(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  created_at: momentSchema,
  used_at: momentSchema,
});
export type OpenSession = z.infer<typeof openSessionSchema>;
export const openSessionsSchema = z.object({ items: z.array(openSessionSchema) });
/** `DELETE /v1/accounts/{handle}/sessions` */
export const endedSessionsSchema = z.object({ ended: z.int() });

/** Something that an admin may want to know of, of the last 24 hours. */
export const anomalySchema = z.object({
  kind: z.enum([
    'new-country',
    'refused-often',
    'wrong-passwords',
    'many-accounts',
    'weak-spots',
    'unknown-pages',
    'session-stolen',
  ]),
  at: momentSchema,
  address: z.string().nullable(),
  /** An account or a token that it is about. */
  who: z.string().nullable(),
  /** What people call the token. */
  name: z.string().nullable(),
  /** How many refused requests, wrong passwords or pages. */
  count: z.int().nullable(),
  /** Of a sign-in from a new one, and where the account was used from before. */
  country: z.string().nullable(),
  before: z.array(z.string()),
  /** Accounts whose password was wrong; weak spots that were looked for. */
  tried: z.array(z.string()),
  /** Whether whoever it was is refused now, or was. */
  stopped: z.boolean(),
});
export type Anomaly = z.infer<typeof anomalySchema>;

export const visitorSchema = z.object({
  address: z.string(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  /** Who has signed in there, at most five, and how many they are. */
  people: z.array(z.string()),
  people_count: z.int(),
  /** Accounts whose password was wrong there, at most five. */
  tried: z.array(z.string()),
  requests: z.int(),
  refused: z.int(),
  block: visitorBlockSchema.nullable(),
});
export type Visitor = z.infer<typeof visitorSchema>;

/** Whether the audit is whole, as of the last hour. */
export const auditProofSchema = z.object({
  entries: z.int(),
  proved_at: momentSchema,
  /** The first entry that was altered, taken out or put in. */
  broken: z.object({ seq: z.int(), reason: z.string() }).nullable(),
});
export type AuditProof = z.infer<typeof auditProofSchema>;

/** `GET /v1/security`: the last 24 hours at a glance. */
export const securitySchema = z.object({
  now: momentSchema,
  /** The newest first. */
  anomalies: z.array(anomalySchema),
  hours: z.array(z.object({ from: momentSchema, answered: z.int(), refused: z.int() })),
  /** Those who were refused most often, and then those who came most. */
  visitors: z.array(visitorSchema),
  /** Whether a file says where addresses are. */
  knows_countries: z.boolean(),
  /** Null before it was looked at for the first time. */
  audit: auditProofSchema.nullable(),
});
export type Security = z.infer<typeof securitySchema>;
