import { hasAlertEnded } from '../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { AlertNote } from '../../../contracts/operations/alerts.ts';
import { successResult } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { errorOutcome, type Outcome, fieldErrorOutcome } from '../../outcome.ts';
import { filterActiveRecords, findAnswerable, isInZones, loadAlertRecords } from './alert-records.ts';
import { answerAlert, type AlertAnswer, type AlertStores } from './answer-alert.ts';
import { findStoredAlert, authorNameOf, alertNotFound } from './stored-alert.ts';
import { refuseAlertChange } from './warned-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { coversZones } from '../../zone-scope.ts';
import { spansOtherZones } from './spans-other-zones.ts';

/** Returns the latest transition of each active alert, newest first. */
export async function listActiveAlerts({ redis }: AlertStores, actor: Actor): Promise<readonly Transition[]> {
  const active = filterActiveRecords(await loadAlertRecords(redis, actor)).map(([, { transition }]) => transition);
  return active.sort((one, other) => other.decided_us - one.decided_us);
}

/**
 * Acknowledges an alert until it ends or until the given time (RFC 3339). The worker writes the audit entry when it
 * stores the transition. Any alert of a grouped recurrence stands for its newest crossing, which is returned.
 */
export async function acknowledgeAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  { note, until }: AlertNote & { readonly until?: string | undefined },
  expectedVersion?: number,
): Promise<Outcome<Transition>> {
  if (until === undefined)
    return await applyOperatorAction(stores, actor, alertId, { kind: 'updated', note }, expectedVersion);
  const untilMs = Date.parse(until);
  if (untilMs <= Date.now()) {
    return fieldErrorOutcome('until', 'is in the past: choose a later time');
  }
  return await applyOperatorAction(
    stores,
    actor,
    alertId,
    { kind: 'updated', note, until: untilMs * 1000 },
    expectedVersion,
  );
}

export async function unacknowledgeAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  expectedVersion?: number,
): Promise<Outcome<Transition>> {
  return await applyOperatorAction(stores, actor, alertId, { kind: 'updated', until: 'released' }, expectedVersion);
}

/** Cancels an alert. It is raised again only after its condition has cleared and recurred. */
export async function cancelAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  { note }: AlertNote,
  expectedVersion?: number,
): Promise<Outcome<Transition>> {
  return await applyOperatorAction(stores, actor, alertId, { kind: 'cancelled', note }, expectedVersion);
}

/** @param expectedVersion the action is rejected if the alert's version differs; undefined skips the check */
async function applyOperatorAction(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  action: AlertAnswer,
  expectedVersion: number | undefined,
  isRetry = false,
): Promise<Outcome<Transition>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const found = await findTarget(stores, actor, alertId, action.kind);
  if (!found.ok) return found;
  const { latest, version } = found.value;
  if (action.kind === 'cancelled' && !(await mayCancel(stores, actor, latest))) {
    return errorOutcome(
      'forbidden',
      'this alert also concerns other zones: only an operator who has all of them can cancel it',
    );
  }
  if (expectedVersion !== undefined && expectedVersion !== version) {
    return errorOutcome(
      'version-mismatch',
      `${alertId} has changed: expected version ${expectedVersion}, found ${version}`,
    );
  }
  if (action.until === 'released') {
    const name = authorNameOf(actor);
    const by = latest.acknowledged_by ?? latest.incident_acknowledged?.by;
    if (by === undefined) return successResult(latest);
    if (by !== name)
      return errorOutcome(
        'forbidden',
        `${by} has acknowledged it, not ${name}: acknowledge it yourself, and then release it`,
      );
  }
  const transition = await answerAlert(stores, actor, latest, action);
  if (transition !== undefined) return successResult(transition);
  // A crossing has begun or ended meanwhile.
  const mayRetry = latest.recurrence !== undefined && !isRetry;
  return mayRetry
    ? await applyOperatorAction(stores, actor, alertId, action, expectedVersion, true)
    : alertAlreadyEnded(alertId);
}

/** A cancellation tells every recipient that the alarm was false. */
async function mayCancel({ database }: AlertStores, actor: Actor, transition: Transition): Promise<boolean> {
  if (actor.zones === null || transition.rule_kind !== 'quorum') return true;
  if (database === undefined) return coversZones(actor.zones, transition.zones);
  const alert = await findStoredAlert(database, actor, transition.alert_id);
  return alert !== undefined && !(await spansOtherZones(database, actor, alert));
}

const alertAlreadyEnded = (alertId: string) =>
  errorOutcome('alert-over', `${alertId} has already ended: if it was false, record "False alarm" as its cause`);

/**
 * Finds the latest transition that an action applies to, and the version of the alert that was named. With a database,
 * an actor can act on any visible alert; without one, only on active alerts whose latest transition is in the actor's zones.
 */
async function findTarget(
  { redis, database }: AlertStores,
  actor: Actor,
  alertId: string,
  kind: AlertAnswer['kind'],
): Promise<Outcome<{ readonly latest: Transition; readonly version: number }>> {
  if (database !== undefined) {
    await waitUntilAlertsPersisted({ redis, database });
    const alert = await findStoredAlert(database, actor, alertId);
    if (alert === undefined) return await refuseAlertChange(database, actor, alertId);
    if (alert.state !== 'active') {
      const answerable = kind === 'updated' ? await findAnswerable({ redis, database }, [alertId]) : [];
      // Programs rely on the 409 for an alert that another one continues.
      const latest = answerable.find(({ recurrence }) => recurrence !== undefined);
      if (latest === undefined || !isInZones(latest, actor.zones)) return alertAlreadyEnded(alertId);
      return successResult({ latest, version: alert.version });
    }
  }
  const records = await loadAlertRecords(redis, database === undefined ? actor : { zones: null });
  const record = [...records.values()].find(({ transition }) => transition.alert_id === alertId);
  if (record === undefined) return alertNotFound(alertId);
  const { transition: latest } = record;
  return hasAlertEnded(record) ? alertAlreadyEnded(alertId) : successResult({ latest, version: latest.version });
}
