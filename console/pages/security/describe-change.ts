import type { AuditEntry } from '../../../contracts/api/audit.ts';
import { diffFields } from '../rule/definition.ts';

/** Describes audit log entries for display. This module must not use the DOM. */

/** Audit actions that change no configuration, such as sign-ins and reads. */
const NO_CHANGE = /^(session|audit|request|device|reading)\.(begin|open|end|read|export)$|^account\.(link|mail)$/;

export const isConfigurationChange = ({ action }: Pick<AuditEntry, 'action'>): boolean => !NO_CHANGE.test(action);

/**
 * Formats an audit subject: `rule:strong-motion` becomes "Rule Strong motion", or keeps its id without a name.
 * @param nouns localised nouns by subject type
 */
export function formatAuditSubject(
  subject: string,
  nouns: Readonly<Record<string, string | undefined>>,
  name?: string | null,
): string {
  const [kind = '', id = ''] = subject.split(/:(.*)/s);
  const shortId = UUID.test(id) ? id.slice(0, 8) : id;
  return `${nouns[kind] ?? kind} ${name?.trim() ? name : shortId}`.trim();
}

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** @param verbs localised phrases, by complete action (`key.add`) or by its last part (`add`) */
export function formatAuditAction(action: string, verbs: Readonly<Record<string, string | undefined>>): string {
  return verbs[action] ?? verbs[action.slice(action.indexOf('.') + 1)] ?? action;
}

/** Bookkeeping fields. The API and `telltale audit` still return them. */
const INTERNAL_FIELDS = /^(cursor|decided_at|delivery|comment|id)$/;
const UNIT_SUFFIX = /_(s|ms|m|km)$/;

export interface AuditChange {
  readonly name: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/**
 * The entry's changed fields for display: `duration_s` becomes "duration", with values such as "900 s".
 * The labels stand for `zones: null`, and for a value that the log does not record.
 */
export function listAuditChanges(
  { action, before, after }: Pick<AuditEntry, 'action' | 'before' | 'after'>,
  { allZones, concealed }: { readonly allZones: string; readonly concealed: string },
  format: (value: unknown) => string = formatAuditValue,
): readonly AuditChange[] {
  if (action === 'audit.read') return [];
  const labelled = (fields: AuditEntry['after'], label: string | undefined) => {
    const { concealed: names, ...open } = fields ?? {};
    return { ...open, ...Object.fromEntries((Array.isArray(names) ? names : []).map((name) => [String(name), label])) };
  };
  return diffFields(labelled(before, after === null ? concealed : undefined), labelled(after, concealed))
    .filter(({ path }) => !INTERNAL_FIELDS.test(path) && !(path === 'version' && action.startsWith('alert.')))
    .map(({ path, before: was, after: is }) => {
      const unit = UNIT_SUFFIX.exec(path)?.[1];
      const show = (value: unknown): string | undefined => {
        if (value === null && path === 'zones' && /^(account|invitation|channel)\./.test(action)) return allZones;
        if (value === undefined || value === null || value === '' || (Array.isArray(value) && value.length === 0))
          return undefined;
        return typeof value === 'number' && unit !== undefined ? `${value} ${unit}` : format(value);
      };
      return { name: path.replace(UNIT_SUFFIX, '').replaceAll(/[/_]/g, ' '), before: show(was), after: show(is) };
    })
    .filter((change) => change.before !== undefined || change.after !== undefined);
}

const PAGES: Readonly<Record<string, ((id: string) => string) | undefined>> = {
  device: (id) => `/devices/${id}`,
  rule: (id) => `/rules/${id}`,
  zone: (id) => `/settings/zones/${id}`,
  alert: (id) => `/alerts/${id}`,
  drill: (id) => `/drills/${id}`,
  account: () => '/settings/people',
  invitation: () => '/settings/people',
  'machine-token': () => '/settings/people',
  channel: () => '/settings/channels',
  route: () => '/settings/channels',
};

export function auditSubjectHref(subject: string): string | undefined {
  const [kind = '', id = ''] = subject.split(/:(.*)/s);
  return id === '*' ? undefined : PAGES[kind]?.(encodeURIComponent(id));
}

const MAX_VALUE_LENGTH = 60;

/** Formats a field value briefly; the whole audit log shows it in full. */
export function formatAuditValue(value: unknown): string {
  const isNames = Array.isArray(value) && value.every((each) => typeof each === 'string');
  const text = typeof value === 'string' ? value : isNames ? value.join(', ') : JSON.stringify(value);
  const time = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d):[\d.]+Z$/.exec(text);
  if (time !== null) return `${time[1] ?? ''} ${time[2] ?? ''} UTC`;
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}
