import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { NewReportSchedule, ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { periodStartMs } from '../../../core/records/period.ts';
import { localDateOf, reportPeriodOf } from '../../../core/records/report-period.ts';
import { successResult } from '../../../core/result.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { coversZonesSql } from '../../zone-scope.ts';
import { channelVisibleSql } from '../channels/channel-scope.ts';
import type { ChannelStores } from '../channels/stored-channel.ts';
import { loadSchedules, recipientsSealContext, type StoredSchedule } from './stored-schedule.ts';
import { selectDevices, summarisePeriod, type ReportSummary } from './summarise-period.ts';
import { reportScheduleAuditSubject } from '../../security/audit/audit-entry.ts';

type ScheduleStores = Stores & ChannelStores;

const notFound = (id: string) => errorOutcome('not-found', `there is no report schedule ${id}`);
/** Recipients are logged under the name `emails`, because the audit log hides the values of that field. */
function auditedFields({
  devices,
  tags,
  sites,
  period,
  time_zone,
  language,
  channel,
  recipients,
  created_by,
}: ReportSchedule) {
  return { devices, tags, sites, period, time_zone, language, channel, emails: recipients, created_by };
}

/** A new schedule starts with the current period. An edited one keeps its zones, and resumes where it ended. */
export async function saveReportSchedule(
  stores: ScheduleStores,
  actor: Actor,
  input: NewReportSchedule,
  editedId?: string,
): Promise<Outcome<ReportSchedule>> {
  const { keyRing } = stores;
  const installation = await readResidentSettings(stores.redis);
  const { devices, tags, period, channel, language = installation.language } = input;
  const timeZone = input.time_zone ?? installation.time_zone;
  const id = editedId ?? randomUUID();
  return await changeWithAudit(stores.database, actor, 'admin', async (client) => {
    await client.query('SELECT FROM report_schedules WHERE id = $1 FOR UPDATE', [id]);
    const [before] = await loadSchedules({ database: client, keyRing }, actor.zones, id);
    if (before === undefined && editedId !== undefined) return notFound(id);
    const { zones } = before ?? actor;
    const sites = [...new Set(input.sites ?? before?.sites)];
    const selected = await selectDevices({ database: client }, { ...actor, zones }, { ...input, sites }, Date.now());
    if (!selected.ok) return selected;
    const resumesAt = before && (before.resumes_at ?? new Date(periodStartMs(before.next_from, before.time_zone)));
    const day = localDateOf(Number(resumesAt ?? Date.now()), timeZone);
    // In a zone further west, the last report ended on the evening before its next period.
    const next = reportPeriodOf(before && before.next_from > day ? before.next_from : day, {
      period,
      time_zone: timeZone,
    });
    const recipients = [...new Set(input.recipients)];
    const sealed = keyRing.seal(JSON.stringify(recipients), recipientsSealContext(id));
    const columns =
      'channel_id, devices, tags, period, time_zone, language, recipients_sealed, created_by, next_from, due_at, resumes_at, sites';
    // Whoever manages a channel can read what it carries, so it must serve all of the schedule's zones.
    const { rowCount } = await client.query(
      `INSERT INTO report_schedules (zones, id, ${columns})
       SELECT $1::text[], $3, c.id, $4, $5, $6, $7, $8, $9, $10, $11, greatest($12, now()), $13, $14 FROM channels c
       WHERE c.id = $2 AND c.kind = 'email' AND ${channelVisibleSql('$1')} AND ${coversZonesSql('c.zones', '$1::text[]')}
       ON CONFLICT (id) DO UPDATE SET (${columns}) = (${columns.replace(/\w+/g, 'excluded.$&')}), failure = NULL`,
      [
        zones,
        channel,
        id,
        devices,
        tags,
        period,
        timeZone,
        language,
        sealed,
        actor.name,
        next.from,
        next.dueAt,
        resumesAt,
        sites,
      ],
    );
    if (rowCount === 0)
      return fieldErrorOutcome('channel', "must be an email channel that serves all the schedule's zones");
    // Unsent emails name their recipient by position.
    await client.query(
      `WITH removed AS (DELETE FROM report_emails WHERE schedule_id = $1 AND ($2::int[])[recipient + 1] < 0)
       UPDATE report_emails SET recipient = $2[recipient + 1],
         failure = regexp_replace(failure, '^recipient \\d+ of \\d+', 'recipient ' || $2[recipient + 1] + 1 || $3)
       WHERE schedule_id = $1 AND $2[recipient + 1] >= 0`,
      [id, before?.recipients.map((address) => recipients.indexOf(address)), ` of ${recipients.length}`],
    );
    const [result] = await loadSchedules({ database: client, keyRing }, null, id);
    if (result === undefined) return notFound(id);
    const action = before ? 'report-schedule.change' : 'report-schedule.add';
    return successResult({
      result,
      audit: [
        {
          action,
          subject: reportScheduleAuditSubject(id),
          before: before ? auditedFields(before) : null,
          after: auditedFields(result),
        },
      ],
    });
  });
}

export async function deleteReportSchedule(stores: ChannelStores, actor: Actor, id: string): Promise<Outcome<null>> {
  return await changeWithAudit(stores.database, actor, 'admin', async (client) => {
    const [found] = await loadSchedules({ ...stores, database: client }, actor.zones, id);
    if (found === undefined) return notFound(id);
    await client.query('DELETE FROM report_schedules WHERE id = $1', [id]);
    return successResult({
      result: null,
      audit: [
        {
          action: 'report-schedule.remove',
          subject: reportScheduleAuditSubject(id),
          before: auditedFields(found),
          after: null,
        },
      ],
    });
  });
}

/** Queues an extra report of the last complete period. The scheduled reports are not affected. */
export async function sendReportNow(
  stores: ScheduleStores,
  actor: Actor,
  id: string,
  signal: AbortSignal,
): Promise<Outcome<{ readonly from: string; readonly to: string }>> {
  const [schedule] = await loadSchedules(stores, actor.zones, id);
  if (schedule === undefined) return notFound(id);
  const current = reportPeriodOf(localDateOf(Date.now(), schedule.time_zone), schedule);
  const summary = await summarisePeriod(stores, schedule, reportPeriodOf(current.dayBefore, schedule), signal);
  return await changeWithAudit(stores.database, actor, 'admin', async (client) => {
    if (!summary.ok) return summary;
    if (!(await queueEmails(client, schedule, summary.value, randomUUID())))
      return errorOutcome('version-mismatch', 'the schedule was changed meanwhile: try again');
    const after = { from: summary.value.from, to: summary.value.to };
    return successResult({
      result: after,
      audit: [{ action: 'report-schedule.send', subject: reportScheduleAuditSubject(id), before: null, after }],
    });
  });
}

/**
 * Builds the reports that are due, oldest period first. A schedule advances in the transaction that queues its emails, and
 * only from the period that was built, so that processes and edits can race or crash without repeating or skipping one.
 */
export async function queueDueReports(stores: ScheduleStores, signal: AbortSignal): Promise<void> {
  const { database } = stores;
  for (;;) {
    const due = await database.query<{ id: string }>(
      'SELECT id FROM report_schedules WHERE due_at <= now() ORDER BY due_at LIMIT 1',
    );
    const [schedule] = due.rows[0] === undefined ? [] : await loadSchedules(stores, null, due.rows[0].id);
    // Another process may have advanced the schedule since the first query.
    if (schedule === undefined || Date.parse(schedule.next_at) > Date.now()) return;
    const period = reportPeriodOf(schedule.next_from, schedule);
    const from =
      schedule.resumes_at === null ? period.from : localDateOf(Number(schedule.resumes_at), schedule.time_zone);
    const summary = await summarisePeriod(stores, schedule, { ...period, from }, signal).catch((error: unknown) =>
      errorOutcome('temporary-reduced-capacity', `the report could not be built: ${String(error)}`),
    );
    if (signal.aborted) return;
    const [nextFrom, dueAt, failure] = summary.ok
      ? [period.dayAfter, reportPeriodOf(period.dayAfter, schedule).dueAt, null]
      : [period.from, null, summary.error.detail];
    await inTransaction(database, async (client) => {
      const { rowCount } = await client.query(
        `UPDATE report_schedules SET next_from = $3, due_at = coalesce($4, now() + interval '15 minutes'), failure = $5,
           resumes_at = CASE WHEN next_from = $3 THEN resumes_at END
         WHERE id = $1 AND next_from = $2 AND recipients_sealed = $6`,
        [schedule.id, period.from, nextFrom, dueAt, failure, schedule.sealed],
      );
      if (rowCount === 1 && summary.ok) await queueEmails(client, schedule, summary.value, schedule.id);
    });
  }
}

/** Replaces the emails that were rejected for good, and with them their error. Returns false if the schedule has changed. */
async function queueEmails(client: PoolClient, schedule: StoredSchedule, summary: ReportSummary, key: string) {
  const { rowCount } = await client.query(
    `WITH rejected AS (DELETE FROM report_emails WHERE schedule_id = $2 AND due_at IS NULL)
     INSERT INTO report_emails (id, schedule_id, recipient, summary)
     SELECT $1::text || n, s.id, n, $4 FROM report_schedules s, generate_series(0, $3::int - 1) n
     WHERE s.id = $2 AND recipients_sealed = $5 FOR UPDATE OF s`,
    [
      `report.${summary.from}.${key}.`,
      schedule.id,
      schedule.recipients.length,
      JSON.stringify(summary),
      schedule.sealed,
    ],
  );
  return rowCount !== 0;
}
