import type { AuditEntry } from '../../../contracts/api/audit.ts';

/** Describes audit log entries for display. This module must not use the DOM. */

/** Audit actions that change no configuration, such as sign-ins and reads. */
const NO_CHANGE = /^(session|audit|request|device)\.(begin|open|end|read|export)$|^account\.(link|mail)$/;

export const isConfigurationChange = ({ action }: Pick<AuditEntry, 'action'>): boolean => !NO_CHANGE.test(action);

/**
 * Formats an audit subject: `rule:strong-motion` becomes "rule strong-motion".
 * @param nouns localised nouns by subject type
 */
export function formatAuditSubject(subject: string, nouns: Readonly<Record<string, string | undefined>>): string {
  const [kind = '', id = ''] = subject.split(/:(.*)/s);
  return `${nouns[kind] ?? kind} ${id}`.trim();
}

const PAGES: Readonly<Record<string, ((id: string) => string) | undefined>> = {
  device: (id) => `/devices/${id}`,
  rule: (id) => `/rules/${id}`,
  zone: (id) => `/settings/zones/${id}`,
  drill: (id) => `/drills/${id}`,
  account: () => '/settings/people',
  invitation: () => '/settings/people',
  'machine-token': () => '/settings/people',
  channel: () => '/settings/channels',
  route: () => '/settings/channels',
};

export function auditSubjectPath(subject: string): string | undefined {
  const [kind = '', id = ''] = subject.split(/:(.*)/s);
  return PAGES[kind]?.(encodeURIComponent(id));
}

const MAX_VALUE_LENGTH = 60;

/** Formats a field value briefly; the audit page shows it in full. */
export function formatAuditValue(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const time = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d):[\d.]+Z$/.exec(text);
  if (time !== null) return `${time[1] ?? ''} ${time[2] ?? ''} UTC`;
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}
