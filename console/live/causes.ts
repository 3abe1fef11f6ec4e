/** A cause is an outage, a recurrence, or else one incident. One of its alerts stands for it. */
import type { AlertMessage } from '../../clients/js/src/index.ts';
import type { Alert } from '../../contracts/api/alerts.ts';
import { byGravity } from '../../core/alerts/concern.ts';

/** The id of the alert's outage or recurrence. */
export const groupIdOf = ({ outage, recurrence }: Alert): string | undefined => outage?.id ?? recurrence;

export const openOutageOf = ({ outage }: Alert): Alert['outage'] => (outage?.ended_at === null ? outage : undefined);

/** When the alert's outage or recurrence began and ended. Undefined for other alerts. */
export function groupPeriodOf(alert: Alert): Pick<Alert, 'began_at' | 'ended_at'> | undefined {
  const { outage, first_crossing_at: firstAt, last_crossing: last, settles_at: settlesAt } = alert;
  if (outage !== undefined) return outage;
  if (firstAt === undefined || last === undefined) return undefined;
  return { began_at: firstAt, ended_at: settlesAt === undefined ? last.ended_at : null };
}

/** Gives an alert the start of its outage or recurrence, and keeps it active for as long as that is. */
export function withGroupState(alert: Alert): Alert {
  const period = groupPeriodOf(alert);
  if (period === undefined) return alert;
  return { ...alert, raised_at: period.began_at, state: period.ended_at === null ? 'active' : alert.state };
}

/** Unlike `withCauseAcknowledgement`, also of an outage that has ended. */
export const groupAcknowledgementOf = (alert: Alert) =>
  alert.outage === undefined ? (alert.incident_acknowledged ?? alert.acknowledged) : alert.outage.acknowledged;

/** An outage or a recurrence is acknowledged as a whole. */
export function withCauseAcknowledgement<T extends Alert>(alert: T): T {
  const outage = openOutageOf(alert);
  if (outage === undefined) return { ...alert, acknowledged: alert.incident_acknowledged ?? alert.acknowledged };
  return { ...alert, acknowledged: outage.acknowledged && { ...outage.acknowledged, until: null } };
}

/** An item of the list of active causes. An outage's `updated_at` becomes the time up to which its members are known. */
export const toActiveCause = (alert: Alert, listedAt: string): Alert => ({
  ...withCauseAcknowledgement(alert),
  state: 'active',
  raised_at: alert.first_crossing_at ?? alert.raised_at,
  updated_at: alert.outage === undefined ? alert.updated_at : listedAt,
});

/** Whether an outage or a recurrence accounts for a frame that no other listed alert does. */
export function coversFrame(cause: Alert, frame: AlertMessage): boolean {
  if (cause.outage !== undefined) {
    const isKnown = frame.alert_id === cause.id || frame.decided_us / 1000 <= Date.parse(cause.updated_at);
    return frame.rule_kind === 'absence' && isKnown;
  }
  const isSameValue = frame.rule === cause.rule.id && frame.subject === cause.device?.id;
  return cause.recurrence !== undefined && isSameValue && frame.severity === cause.severity;
}

/** In a handover, the new alert is raised a moment before the old one ends. */
export function withoutTakenOver(alerts: readonly Alert[]): readonly Alert[] {
  const followed = new Set(alerts.map(({ follows }) => follows));
  return alerts.filter(({ id }) => !followed.has(id));
}

export type RankedAlert = Pick<Alert, 'severity' | 'concern' | 'escalated' | 'raised_at'>;

/** The gravest first. Of two active alerts, the older has lasted longer. */
export const byAlertGravity = (a: RankedAlert, b: RankedAlert): number =>
  byGravity(a, b) || Date.parse(a.raised_at) - Date.parse(b.raised_at);
