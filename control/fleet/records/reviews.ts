import { createHash } from 'node:crypto';
import type { Pool } from 'pg';
import type { NewReview, ReportDay, ReportDevice, ReportQuery } from '../../../contracts/api/records.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkSelection } from './select-series.ts';
import { IS_ABOUT_PRESENT_DEVICE_SQL } from '../erasure/erased-devices.ts';

type Figures = Pick<ReportDevice, 'id' | 'metrics' | 'excursions'>;

/**
 * Records a review in the audit log, with one entry per device. The digests are those of the report that the person
 * saw, and every later report compares them with its own.
 */
export async function reviewReport(
  { database }: DatabaseStore,
  actor: Actor,
  { devices, ...review }: NewReview,
): Promise<Outcome<null>> {
  if (!actor.name.startsWith('operator:')) return errorOutcome('forbidden', 'a review needs a person: sign in');
  if (review.to < review.from) return fieldErrorOutcome('to', 'must not be earlier than from');
  const checked = await checkSelection(database, actor, { device: devices.map(({ id }) => id) });
  if (!checked.ok) return checked;
  const audit = devices.map(({ id, ...seen }) => ({
    ...({ action: 'report.review', subject: deviceAuditSubject(id), before: null } as const),
    after: { ...review, ...seen },
  }));
  return await changeWithAudit(database, actor, 'operator', () =>
    Promise.resolve(successResult({ result: null, audit })),
  );
}

/** Stored reviews depend on what is hashed here: any change makes them all report changed figures. */
export function digestFigures({ id, metrics, excursions }: Figures): string {
  const outsideOf = (day: ReportDay) => day.digest_out_of_range_s ?? day.out_of_range_s;
  const figures = [
    id,
    metrics.map(({ metric, unit, days, gaps }) => [
      ...[metric, unit, gaps.map(({ from, to }) => [from, to])],
      days.map((day) => [day.date, day.readings, day.min, day.max, day.mean, day.mkt, outsideOf(day)]),
    ]),
    excursions
      .filter((each) => each.not_in_digest !== true)
      .map((each) => [each.alert, each.started_at, each.ended_at, each.peak?.value]),
  ];
  // The last digits of a mean may differ between processors.
  const round = (_key: string, value: unknown) => (typeof value === 'number' ? value.toPrecision(9) : value);
  return createHash('sha256').update(JSON.stringify(figures, round)).digest('hex');
}

/** Lists the reviews of the same days, except those of a metric that this report leaves out. */
export async function listReviews(
  database: Pool,
  device: Figures,
  query: ReportQuery,
): Promise<ReportDevice['reviews']> {
  const { rows } = await database.query<{ at: Date; by: string; name: string | null; entry: string }>(
    `SELECT at, substring(actor FROM 10) AS by, entry, (SELECT name FROM accounts WHERE 'operator:' || handle = actor)
     FROM audit_entries WHERE subject = $1 AND action = 'report.review' AND ${IS_ABOUT_PRESENT_DEVICE_SQL} ORDER BY seq`,
    [deviceAuditSubject(device.id)],
  );
  return rows.flatMap(({ at, entry, ...person }) => {
    const { after } = JSON.parse(entry) as { after: NewReview & NewReview['devices'][number] };
    const metrics = device.metrics.filter(({ metric }) => after.metrics.includes(metric));
    const isSamePeriod = after.from === query.from && after.to === query.to && after.time_zone === query.time_zone;
    if (!isSamePeriod || metrics.length < after.metrics.length) return [];
    const changed = after.digest !== digestFigures({ ...device, metrics });
    return { at: at.toISOString(), ...person, note: after.note ?? null, metrics: after.metrics, changed };
  });
}
