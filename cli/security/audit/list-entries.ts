import { AUDIT_ACTIONS, type AuditedFields } from '../../../control/security/audit/audit-entry.ts';
import { listAudit, type AuditLogEntry } from '../../../control/security/audit/list-audit.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { tellAside, tellResult, type OutputOptions } from '../../output/tell.ts';
import { withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

const MOST_LISTED = 10_000;

interface ListOptions extends OutputOptions {
  readonly actor?: string;
  readonly action?: string;
  readonly subject?: string;
  readonly before?: string;
  readonly limit: string;
}

export async function listEntries({ actor, subject, ...options }: ListOptions): Promise<void> {
  const action = AUDIT_ACTIONS.find((known) => known === options.action);
  if (options.action !== undefined && action === undefined) {
    throw new UsageFailure(`--action is one of ${AUDIT_ACTIONS.join(', ')}`);
  }
  const limit = parseCount('--limit', options.limit, MOST_LISTED);
  const before =
    options.before === undefined ? undefined : parseCount('--before', options.before, Number.MAX_SAFE_INTEGER);
  const choice = { actor, action, subject, before, limit };
  const entries = takeOutcome(await withStores((stores) => listAudit(stores, localOperator(), choice)));
  const rows = entries.map((entry) => [
    ...[String(entry.seq), entry.at, entry.actor, wayOf(entry), entry.action, entry.subject, describe(entry)],
  ]);
  const heads = ['number', 'at', 'who', 'by', 'did', 'to', 'what'];
  tellResult(options, { entries }, entries.length === 0 ? ['no such change'] : formatTable(heads, rows));
  if (options.json !== true && entries.length === limit) {
    tellAside(`limit reached; for older entries, raise --limit or add --before ${entries.at(-1)?.seq ?? 0}`);
  }
}

function parseCount(option: string, text: string, most: number): number {
  const count = Number(text);
  if (Number.isInteger(count) && count >= 1 && count <= most) return count;
  throw new UsageFailure(`${option} is from 1 to ${most}`);
}

function wayOf({ via, from }: AuditLogEntry): string {
  return from === null ? via : `${via} ${from}`;
}

function describe({ before, after }: AuditLogEntry): string {
  if (before === null || after === null) return textOf(after ?? before ?? {});
  return Object.keys(after)
    .map((name) => `${name}: ${JSON.stringify(before[name] ?? null)} → ${JSON.stringify(after[name])}`)
    .join(', ');
}

function textOf(members: AuditedFields): string {
  const said = Object.entries(members).filter(([, value]) => value !== null);
  return said.map(([name, value]) => `${name}: ${JSON.stringify(value)}`).join(', ');
}
