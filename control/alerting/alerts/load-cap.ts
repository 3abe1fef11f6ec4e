import type { Pool } from 'pg';
import type { Evidence, Severity, TransitionKind } from '../../../core/alerts/alert.ts';
import { toPublicEvidence } from '../../../core/alerts/public-view.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { writeAlertCap, type CapSender } from './alert-cap.ts';
import { alertNotFound, type StoredAlert } from './stored-alert.ts';
import { waitForStoredAlerts } from './wait-for-stored-alerts.ts';
import { findReadableAlert } from './warned-alert.ts';

interface StoredTransition {
  readonly version: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly at_us: number;
  readonly decided_us: number;
  readonly note: string | null;
  readonly evidence: Evidence;
}

/** A CAP message references its predecessors: the first one and at most this many recent ones. */
const MAX_REFERENCES = 20;

/** Builds the CAP message for the latest transition of a stored alert. */
export async function loadAlertCap(
  stores: Stores,
  actor: Actor,
  id: string,
  sender: CapSender,
): Promise<Outcome<string>> {
  await waitForStoredAlerts(stores);
  const { database } = stores;
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  if (alert.past === true) return rejectWith('not-found', `${id} is a past alert, which has no CAP message`);
  const transitions = await loadTransitions(database, alert);
  const last = transitions.at(-1);
  if (last === undefined) return alertNotFound(id);
  const { rule_id: rule, rule_kind: kind, subject, status, headline, lat, lon, zones } = alert;
  const transition = {
    ...last,
    ...{ alert_id: id, rule, rule_kind: kind, subject, status, headline },
    note: last.note ?? undefined,
    ...(alert.is_outside === true && { note: undefined, evidence: toPublicEvidence(last.evidence) }),
    position: lat === null || lon === null ? null : { lat, lon },
    zones: zones.map((zone) => zone.id),
  };
  // The rule may not parse if another release raised the alert.
  const known = ruleSchema.safeParse(alert.rule).data;
  return accept(writeAlertCap({ transition, earlier: transitions.slice(0, -1) }, known, sender));
}

async function loadTransitions(database: Pool, { id }: StoredAlert): Promise<readonly StoredTransition[]> {
  const { rows } = await database.query<StoredTransition>(
    `SELECT t.version, t.kind, coalesce(t.severity, a.severity) AS severity, t.note, t.evidence,
       extract(epoch FROM t.at)::float8 * 1000000 AS at_us, extract(epoch FROM t.decided_at)::float8 * 1000000 AS decided_us
     FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
     WHERE t.alert_id = $1 AND (t.version = 1 OR t.version > a.version - $2) ORDER BY t.version`,
    [id, MAX_REFERENCES],
  );
  return rows;
}
