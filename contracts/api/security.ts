import { z } from 'zod';
import { timestampSchema, pageSchemaOf, pageQuerySchema, tokenNameField } from './common.ts';

/** `/v1/security`, `/v1/requests`, `/v1/security-events` and `/v1/blocks`: API traffic, anomalies and blocks. */

const countrySchema = z.string().regex(/^[A-Z]{2}$/, 'must be a two-letter country code, such as MX');
/** `operator:<handle>` or `token:<id>`. */
const principalSchema = z.string().max(100);

export const requestLogQuerySchema = pageQuerySchema.extend({
  /** An IP address, or a network such as 192.0.2.0/24. */
  address: z.string().max(50).optional(),
  who: principalSchema.optional(),
  /** A route pattern such as `/v1/devices/:id`, or `none` for requests that matched no route. */
  route: z.string().max(200).optional(),
  country: countrySchema.optional(),
  /** Only rejected requests, or only failed sign-ins. */
  only: z.enum(['refused', 'failed-sign-ins'], 'must be refused or failed-sign-ins').optional(),
  from: timestampSchema.optional(),
  to: timestampSchema.optional(),
});
export const requestLogExportQuerySchema = requestLogQuerySchema.omit({ limit: true, after: true });
export type RequestLogFilter = z.output<typeof requestLogExportQuerySchema>;

export const loggedRequestSchema = z.object({
  at: timestampSchema,
  address: z.string().nullable(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  who: z.string().nullable(),
  ...tokenNameField,
  method: z.string(),
  /** Route pattern; null if the request matched no route. */
  route: z.string().nullable(),
  /** The well-known vulnerable path that a scanner requested. */
  probe: z.string().nullable(),
  status: z.int(),
  /** Number of identical requests within one second. */
  times: z.int(),
  /** The account of a failed sign-in; empty if the account does not exist. */
  tried: z.string().nullable(),
});
export type LoggedRequest = z.infer<typeof loggedRequestSchema>;
export const loggedRequestsSchema = pageSchemaOf(loggedRequestSchema);

export const newClientBlockSchema = z.strictObject({
  /** An IP address, a network, or a two-letter country code. */
  whom: z.string().min(2).max(50),
  reason: z
    .string()
    .regex(/^\P{Cc}{0,200}$/u, 'must be one line of at most 200 characters')
    .nullable()
    .default(null),
  /** Duration in seconds; null blocks indefinitely. */
  for_s: z.number().positive('must be more than 0').max(3.2e9).nullable().default(null),
});
export type NewClientBlock = z.output<typeof newClientBlockSchema>;

export const clientBlockSchema = z.object({
  id: z.uuid(),
  address: z.string().nullable(),
  country: z.string().nullable(),
  /** The account or token that is blocked at the address; null if the entire address is blocked. */
  who: z.string().nullable(),
  /** The anomaly kind, or the operator's text. */
  reason: z.string().nullable(),
  made_by: z.string(),
  created_at: timestampSchema,
  /** Null for an indefinite block. */
  expires_at: timestampSchema.nullable(),
});
export type ClientBlock = z.infer<typeof clientBlockSchema>;
export const clientBlocksSchema = z.object({ items: z.array(clientBlockSchema) });

export const securityEventQuerySchema = pageQuerySchema.extend({
  kind: z
    .string()
    .regex(/^[a-z-]{1,40}$/, 'is not an event kind')
    .optional(),
  address: z.string().max(50).optional(),
  device: z.string().max(128).optional(),
});
export const securityEventListItemSchema = z.object({
  id: z.uuid(),
  kind: z.string(),
  at: timestampSchema,
  device: z.string().nullable(),
  address: z.string().nullable(),
  who: z.string().nullable(),
  code: z.string().nullable(),
  actor: z.string(),
  detail: z.record(z.string(), z.number()),
});
export const securityEventPageSchema = pageSchemaOf(securityEventListItemSchema);

export const activeSessionSchema = z.object({
  id: z.string(),
  handle: z.string(),
  client: z.enum(['browser', 'script']),
  address: z.string().nullable(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  created_at: timestampSchema,
  used_at: timestampSchema,
});
export type ActiveSession = z.infer<typeof activeSessionSchema>;
export const activeSessionsSchema = z.object({ items: z.array(activeSessionSchema) });
export const revokedSessionsSchema = z.object({ ended: z.int() });

/** Suspicious API activity of the last 24 hours. */
export const securityAnomalySchema = z.object({
  kind: z.enum([
    'new-country',
    'refused-often',
    'wrong-passwords',
    'many-accounts',
    'weak-spots',
    'unknown-pages',
    'session-stolen',
  ]),
  at: timestampSchema,
  address: z.string().nullable(),
  /** The account or API token concerned. */
  who: z.string().nullable(),
  name: z.string().nullable(),
  /** Number of rejected requests, wrong passwords or unknown paths. */
  count: z.int().nullable(),
  /** For `new-country`: the new country. `before` lists the account's earlier countries. */
  country: z.string().nullable(),
  before: z.array(z.string()),
  /** Accounts with failed sign-ins, or vulnerable paths that were scanned. */
  tried: z.array(z.string()),
  /** Whether the client was blocked. */
  stopped: z.boolean(),
});
export type SecurityAnomaly = z.infer<typeof securityAnomalySchema>;

export const clientTrafficSchema = z.object({
  address: z.string(),
  country: z.string().nullable(),
  city: z.string().nullable(),
  /** Up to five users who signed in from the address; `people_count` has the total. */
  people: z.array(z.string()),
  people_count: z.int(),
  /** Up to five accounts with failed sign-ins from the address. */
  tried: z.array(z.string()),
  requests: z.int(),
  refused: z.int(),
  block: clientBlockSchema.nullable(),
});
export type ClientTraffic = z.infer<typeof clientTrafficSchema>;

export const auditIntegritySchema = z.object({
  entries: z.int(),
  proved_at: timestampSchema,
  /** The first entry that was altered, removed or inserted. */
  broken: z.object({ seq: z.int(), reason: z.string() }).nullable(),
});
export type AuditIntegrity = z.infer<typeof auditIntegritySchema>;

/** Response of `GET /v1/security`: a summary of the last 24 hours. */
export const securitySummarySchema = z.object({
  now: timestampSchema,
  /** Newest first. */
  anomalies: z.array(securityAnomalySchema),
  hours: z.array(z.object({ from: timestampSchema, answered: z.int(), refused: z.int() })),
  /** Client addresses, sorted by rejected requests and then by total requests. */
  visitors: z.array(clientTrafficSchema),
  knows_countries: z.boolean(),
  /** Null before the first integrity check. */
  audit: auditIntegritySchema.nullable(),
});
export type SecuritySummary = z.infer<typeof securitySummarySchema>;
