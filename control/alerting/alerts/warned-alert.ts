/** Earthquakes outside a user's zones whose shaking reaches them. They are readable in the public view, and grant no rights. */
import type { Pool } from 'pg';
import { toPublicEvidence, toPublicPosition } from '../../../core/alerts/public-view.ts';
import type { Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { alertNotFound, findStoredAlert, alertVisibleSql, type StoredAlert } from './stored-alert.ts';

/** SQL condition: the alert `a` is outside the actor's zones (`$1`) but warns one of them. */
export const OUTSIDE_ALERT_AFFECTS_ZONES_SQL = `(a.rule_kind = 'quorum' AND NOT ${alertVisibleSql('$1')} AND EXISTS (
  SELECT FROM jsonb_array_elements((
    SELECT t.evidence->'shaking'->'warned_zones' FROM alert_transitions t
    WHERE t.alert_id = a.id AND t.evidence->'shaking'->'warned_zones' IS NOT NULL ORDER BY t.version DESC LIMIT 1)) warned
  WHERE warned->>'zone' = ANY($1)))`;

/** Finds an alert in the actor's zones, or else the public view of an earthquake that warns those zones. */
export async function findReadableAlert(database: Pool, actor: Actor, id: string): Promise<StoredAlert | undefined> {
  const alert = await findStoredAlert(
    database,
    actor,
    id,
    `(${alertVisibleSql('$1')} OR ${OUTSIDE_ALERT_AFFECTS_ZONES_SQL})`,
  );
  return alert && redactOutsideAlert(alert);
}

/** The error for changing an alert that is not in the actor's zones. A hidden alert looks like a missing one. */
export async function refuseAlertChange(database: Pool, actor: Actor, id: string): Promise<Outcome<never>> {
  if ((await findReadableAlert(database, actor, id)) === undefined) return alertNotFound(id);
  return errorOutcome('forbidden', `${id} only warns your zones: ask an operator of the zones that detected it`);
}

/** Reduces an alert outside the actor's zones to an allow-list of fields. Never spread the original into the result. */
export function redactOutsideAlert(alert: StoredAlert): StoredAlert {
  if (alert.is_outside !== true) return alert;
  const { id, version, state, severity, status, headline, rule_id, rule_kind, rule, lat, lon, evidence } = alert;
  const { began_ms, began_us, raised_ms, updated_ms, ended_ms } = alert;
  const position = toPublicPosition(lat === null || lon === null ? null : { lat, lon }, evidence);
  return {
    id,
    version,
    state,
    severity,
    status,
    headline,
    rule_id,
    rule_kind,
    rule,
    subject: id,
    zones: [],
    began_ms,
    began_us,
    raised_ms,
    updated_ms,
    ended_ms,
    lat: position?.lat ?? null,
    lon: position?.lon ?? null,
    is_coarse: true,
    is_outside: true,
    acknowledged_by: null,
    acknowledged_ms: null,
    until_ms: null,
    cause: null,
    cause_by: null,
    cause_ms: null,
    copied: null,
    delay: null,
    evidence: toPublicEvidence(evidence),
  };
}
