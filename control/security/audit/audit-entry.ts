import { createHash } from 'node:crypto';
import type { AUDIT_ACTIONS } from '../../../contracts/api/audit-actions.ts';
import type { Actor } from '../../actor.ts';

export type AuditAction = (typeof AUDIT_ACTIONS)[number];

export type AuditedFields = Readonly<Record<string, unknown>>;

export interface AuditEvent {
  readonly action: AuditAction;
  /** `<resource>:<id>`, such as `device:dev-1`. */
  readonly subject: string;
  /** Previous values of the changed fields; null for a creation. */
  readonly before: AuditedFields | null;
  /** New values of the changed fields; null for a deletion. */
  readonly after: AuditedFields | null;
}

export const deviceAuditSubject = (device: string): string => `device:${device}`;
export const reportScheduleAuditSubject = (id: string): string => `report-schedule:${id}`;

/** Names of fields whose values are redacted: secrets and contact data. */
const SENSITIVE_FIELD = /secret|password|token|hash|e_?mail|phone|^api_key$|^url$/;

/** Serialises an entry. Exactly this text is both hashed and stored. */
export function formatAuditEntry(seq: number, at: string, { name, via, from, role }: Actor, event: AuditEvent): string {
  const { action, subject } = event;
  const fields = { before: redact(event.before), after: redact(event.after) };
  return JSON.stringify({ seq, at, actor: name, via, from, role, action, subject, ...fields });
}

/**
 * Returns the entry's chain hash in hexadecimal.
 * @param previous hash of the previous entry; empty for the first
 */
export function chainHash(previous: string, entry: string): string {
  return createHash('sha256').update(`${previous}\n${entry}`).digest('hex');
}

/** Redacts sensitive values but keeps their field names, to show that they changed. */
function redact(fields: AuditedFields | null): object | null {
  if (fields === null) return null;
  const concealed = Object.keys(fields).filter((name) => SENSITIVE_FIELD.test(name));
  if (concealed.length === 0) return fields;
  const open = Object.entries(fields).filter(([name]) => !SENSITIVE_FIELD.test(name));
  return { ...Object.fromEntries(open), concealed };
}

/** Returns the old and new values of the fields that differ, or undefined if none do. */
export function diffFields<T extends object>(
  before: T,
  after: T,
): { readonly before: AuditedFields; readonly after: AuditedFields } | undefined {
  const names = Object.keys(after) as (keyof T & string)[];
  const changed = names.filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]));
  if (changed.length === 0) return undefined;
  const pick = (from: T): AuditedFields => Object.fromEntries(changed.map((name) => [name, from[name]]));
  return { before: pick(before), after: pick(after) };
}
