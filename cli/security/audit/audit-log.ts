import { AUDIT_ACTIONS } from '../../../contracts/api/audit-actions.ts';
import type { AuditedFields } from '../../../control/security/audit/audit-entry.ts';
import { listAudit, type AuditLogEntry } from '../../../control/security/audit/list-audit.ts';
import { verifyAudit } from '../../../control/security/audit/verify-audit.ts';
import { UsageFailure, CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseLimit } from '../../options/parse-limit.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

const MAX_LIMIT = 10_000;

interface ListOptions extends OutputOptions {
  readonly actor?: string;
  readonly action?: string;
  readonly subject?: string;
  readonly before?: string;
  readonly limit: string;
}

export async function printAuditEntries({ actor, subject, ...options }: ListOptions): Promise<void> {
  const action = AUDIT_ACTIONS.find((known) => known === options.action);
  if (options.action !== undefined && action === undefined) {
    throw new UsageFailure(`--action must be one of ${AUDIT_ACTIONS.join(', ')}`);
  }
  const limit = parseLimit('--limit', options.limit, MAX_LIMIT);
  const before =
    options.before === undefined ? undefined : parseLimit('--before', options.before, Number.MAX_SAFE_INTEGER);
  const query = { actor, action, subject, before, limit };
  const entries = unwrapOutcome(await withCommandStores((stores) => listAudit(stores, localOperator(), query)));
  const rows = entries.map((entry) => [
    ...[String(entry.seq), entry.at, entry.actor, originOf(entry), entry.action, entry.subject, describe(entry)],
  ]);
  const headers = ['number', 'time', 'actor', 'via', 'action', 'subject', 'changes'];
  printResult(options, { entries }, entries.length === 0 ? ['no matching entries'] : formatTable(headers, rows));
  if (options.json !== true && entries.length === limit) {
    printNotice(`limit reached; for older entries, raise --limit or add --before ${entries.at(-1)?.seq ?? 0}`);
  }
}

function originOf({ via, from }: AuditLogEntry): string {
  return from === null ? via : `${via} ${from}`;
}

function describe({ before, after }: AuditLogEntry): string {
  if (before === null || after === null) return textOf(after ?? before ?? {});
  return [...new Set([...Object.keys(after), ...Object.keys(before)])]
    .flatMap((name) => {
      const old = JSON.stringify(before[name] ?? null);
      const now = JSON.stringify(after[name] ?? null);
      if (old === now) return old === 'null' ? [] : `${name}: ${old}`;
      return Object.hasOwn(after, name) ? `${name}: ${old} → ${now}` : `${name}: was ${old}`;
    })
    .join(', ');
}

function textOf(fields: AuditedFields): string {
  const present = Object.entries(fields).filter(([, value]) => value !== null);
  return present.map(([name, value]) => `${name}: ${JSON.stringify(value)}`).join(', ');
}

export async function verifyAuditLog(options: OutputOptions): Promise<void> {
  const check = unwrapOutcome(
    await withDatabaseAndOptionalRedis(({ database, redis }) =>
      verifyAudit({ database, ...(redis !== undefined && { redis }) }, localOperator()),
    ),
  );
  const { entries, first, broken } = check;
  const verified = `${entries} ${entries === 1 ? 'entry' : 'entries'}${entries === 0 ? '' : `, starting at entry ${first}`}`;
  printResult(options, check, broken === null ? [`the audit log's hash chain is intact: verified ${verified}`] : []);
  if (broken !== null)
    throw new CommandFailure(
      `the audit log's hash chain breaks at entry ${broken.seq}, after ${verified}: ${broken.reason}`,
    );
}
