import { z } from 'zod';
import { timestampSchema, pageSchemaOf, tokenNameField } from './common.ts';

/** Query of `GET /v1/audit`, which lists the newest entries first. */
export const auditQuerySchema = z.object({
  limit: z.coerce.number('must be a number of entries').int().min(1).max(500).default(100),
  after: z.string().optional(),
  /** `operator:<handle>`, `token:<id>`, `device:<id>` or `system`. */
  actor: z.string().max(200).optional(),
  /** Audit action, such as `rule.change`. */
  action: z.string().max(64).optional(),
  /** A subject such as `device:dev-1`, or a type prefix such as `device:`. */
  subject: z.string().max(200).optional(),
});

const fieldsSchema = z.record(z.string(), z.unknown()).nullable();

export const auditEntrySchema = z.object({
  seq: z.int(),
  at: timestampSchema,
  actor: z.string(),
  ...tokenNameField,
  via: z.string(),
  /** Client IP address, or host name for the CLI. */
  from: z.string().nullable(),
  role: z.string(),
  action: z.string(),
  subject: z.string(),
  /** Previous values of the changed fields; null for a creation. Secrets are listed by name only, under `concealed`. */
  before: fieldsSchema,
  /** New values of the changed fields; null for a deletion. */
  after: fieldsSchema,
});
export type AuditEntry = z.infer<typeof auditEntrySchema>;
export const auditPageSchema = pageSchemaOf(auditEntrySchema);
