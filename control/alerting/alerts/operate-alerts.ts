import { hasAlertEnded, type AlertRecord } from '../../../contracts/alerts/alert-record.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { AlertNote } from '../../../contracts/operations/alerts.ts';
import { accept } from '../../../core/result.ts';
import { AlertLog, type OperatorAction } from '../../../platform/redis/alert-log/alert-log.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { activeAmong, loadAlertRecords } from './alert-records.ts';
import { findStoredAlert, handleOf, noSuchAlert } from './stored-alert.ts';
import { untilAlertsStored } from './until-stored.ts';
import { coversZones } from '../../zone-scope.ts';
import { spansOtherZones } from './spans-other-zones.ts';

/** With a database an actor may do something to each alert that it sees; without one, to those whose newest transition is in its zones. */
type AlertStores = Pick<Stores, 'redis'> & Partial<Stores>;

/** The newest transition of each alert that is active, the newest first. */
export async function listActiveAlerts({ redis }: AlertStores, actor: Actor): Promise<readonly Transition[]> {
  const active = activeAmong(await loadAlertRecords(redis, actor)).map(([, { transition }]) => transition);
  return active.sort((one, other) => other.decided_us - one.decided_us);
}

/**
 * Tells subscribers that the actor looks after an alert, to its end or until a time (RFC 3339). The worker writes it into the audit
 * when it stores it.
 */
export async function acknowledgeAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  { note, until }: AlertNote & { readonly until?: string | undefined },
  seen?: number,
): Promise<Outcome<Transition>> {
  if (until === undefined) return await act(stores, actor, alertId, { kind: 'updated', note }, seen);
  const untilMs = Date.parse(until);
  if (untilMs <= Date.now()) {
    const detail = 'lies in the past: choose a later time';
    return rejectWith('schema-invalid', `until ${detail}`, [{ pointer: '/until', detail }]);
  }
  return await act(stores, actor, alertId, { kind: 'updated', note, until: untilMs * 1000 }, seen);
}

/** Tells subscribers that the actor looks after an alert no more. */
export async function releaseAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  seen?: number,
): Promise<Outcome<Transition>> {
  return await act(stores, actor, alertId, { kind: 'updated', until: 'released' }, seen);
}

/** Takes an alert back; it is raised again once what it is about has ended and come back. */
export async function cancelAlert(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  { note }: AlertNote,
  seen?: number,
): Promise<Outcome<Transition>> {
  return await act(stores, actor, alertId, { kind: 'cancelled', note }, seen);
}

/** @param seen the version of the alert that the actor has seen; undefined: whatever it is */
async function act(
  stores: AlertStores,
  actor: Actor,
  alertId: string,
  action: Pick<OperatorAction, 'kind' | 'note' | 'until'>,
  seen: number | undefined,
): Promise<Outcome<Transition>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const found = await findRecord(stores, actor, alertId);
  if (!found.ok) return found;
  const [field, record] = found.value;
  if (action.kind === 'cancelled' && !(await mayCancel(stores, actor, record.transition))) {
    return rejectWith(
      'forbidden',
      'this alert also concerns other zones: only an operator who has all of them can cancel it',
    );
  }
  const { version } = record.transition;
  if (seen !== undefined && seen !== version) {
    return rejectWith('version-mismatch', `${alertId} has changed: version ${seen} was seen, and it is ${version}`);
  }
  const { via, from, role } = actor;
  const name = handleOf(actor);
  if (action.until === 'released' && !hasAlertEnded(record)) {
    const { acknowledged_by: by } = record.transition;
    if (by === undefined) return accept(record.transition);
    if (by !== name) return rejectWith('forbidden', `${by} has acknowledged it, not ${name}`);
  }
  const asked = { via, from, role };
  const transition = await new AlertLog(stores.redis).appendByOperator({ ...action, field, alertId, name, asked });
  return transition === undefined ? isOverAlready(alertId) : accept(transition);
}

/** A cancellation tells every recipient that the alarm was false. */
async function mayCancel({ database }: AlertStores, actor: Actor, transition: Transition): Promise<boolean> {
  if (actor.zones === null || transition.rule_kind !== 'quorum') return true;
  if (database === undefined) return coversZones(actor.zones, transition.zones);
  const alert = await findStoredAlert(database, actor, transition.alert_id);
  return alert !== undefined && !(await spansOtherZones(database, actor, alert));
}

const isOverAlready = (alertId: string) => rejectWith('alert-over', `${alertId} has already ended`);

async function findRecord(
  { redis, database }: AlertStores,
  actor: Actor,
  alertId: string,
): Promise<Outcome<readonly [field: string, record: AlertRecord]>> {
  if (database !== undefined) {
    await untilAlertsStored({ redis, database });
    const alert = await findStoredAlert(database, actor, alertId);
    if (alert === undefined) return noSuchAlert(alertId);
    if (alert.state !== 'active') return isOverAlready(alertId);
  }
  const records = await loadAlertRecords(redis, database === undefined ? actor : { zones: null });
  const found = [...records].find(([, { transition }]) => transition.alert_id === alertId);
  return found === undefined ? noSuchAlert(alertId) : accept(found);
}
