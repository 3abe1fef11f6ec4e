import type { Pool } from 'pg';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { findPermissionsByActorName } from '../../identity/sessions/find-permissions.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { coversZonesSql, intersectZones, type ZoneScope } from '../../zone-scope.ts';

export interface StoredSchedule extends ReportSchedule {
  readonly created_by: Actor['name'];
  readonly zones: ZoneScope;
  readonly next_from: string;
  readonly resumes_at: Date | null;
  /** The encrypted recipients, which differ after every edit. */
  readonly sealed: string;
}

/** SQL expression: why the schedule `s` has not reached every recipient, or null. */
export const SCHEDULE_FAILURE_SQL = `CASE WHEN s.channel_id IS NULL THEN 'its channel was removed: edit the schedule'
  ELSE coalesce(s.failure, (SELECT min(failure) FROM report_emails WHERE schedule_id = s.id),
    CASE WHEN s.due_at < now() - interval '1 hour' THEN 'the report is overdue: check that the jobs service runs' END) END`;

export const recipientsSealContext = (row: string) => ({ table: 'report_schedules', column: 'recipients_sealed', row });

/** The schedules whose zones are all among `zones`, oldest first. */
export async function loadSchedules(
  { database, keyRing }: { readonly database: Pick<Pool, 'query'>; readonly keyRing: KeyRing },
  zones: ZoneScope,
  id?: string,
): Promise<StoredSchedule[]> {
  const { rows } = await database.query<StoredSchedule & { due_at: Date; sent_at: Date | null }>(
    `SELECT id, devices, tags, sites, period, time_zone, language, channel_id AS channel, recipients_sealed AS sealed, created_by,
       zones, next_from::text, due_at, last_sent_at AS sent_at, ${SCHEDULE_FAILURE_SQL} AS failure,
       -- Release 0.4.0 advances a schedule without clearing resumes_at.
       CASE WHEN resumes_at > next_from - 2 THEN resumes_at END AS resumes_at,
       (SELECT count(e.due_at)::int FROM report_emails e WHERE schedule_id = s.id) AS waiting
     FROM report_schedules s WHERE ${coversZonesSql('$1', 'zones')} AND ($2::uuid IS NULL OR id = $2) ORDER BY created_at, id`,
    [zones, id ?? null],
  );
  return rows.map(({ due_at: dueAt, sent_at: sentAt, ...row }) => ({
    ...row,
    recipients: JSON.parse(keyRing.open(row.sealed, recipientsSealContext(row.id))) as string[],
    next_at: dueAt.toISOString(),
    last_sent_at: sentAt?.toISOString() ?? null,
  }));
}

/** The author with their current permissions, but no zone that they gained after adding the schedule. */
export async function findAuthor(stores: DatabaseStore, schedule: StoredSchedule): Promise<Outcome<Actor>> {
  const found = await findPermissionsByActorName(stores, schedule.created_by);
  if (!found.ok || !hasRole(found.value, 'admin'))
    return errorOutcome('forbidden', `its author, ${schedule.created_by}, is no longer an admin: edit the schedule`);
  const zones = intersectZones(schedule.zones, found.value.zones);
  return successResult({ ...found.value, zones, via: 'worker', from: null });
}
