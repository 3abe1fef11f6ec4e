import type { Pool } from 'pg';
import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { toPublicEvidence } from '../../../core/alerts/public-view.ts';
import { limitWarnedZones } from '../../../core/alerts/warned-area.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { loadComments } from './comments.ts';
import { listNamedPlaces } from '../places/named-places.ts';
import { describeAlert } from './describe-alert.ts';
import { loadSeenDevices, type SeenDevices } from './seen-devices.ts';
import { msOf, noSuchAlert, type StoredAlert } from './stored-alert.ts';
import { untilAlertsStored } from './until-stored.ts';
import { findReadableAlert } from './warned-alert.ts';
import { toMoment } from './wire.ts';
import { describeDelay, loadWitnesses } from './witnesses.ts';
import { spansOtherZones } from './spans-other-zones.ts';

/** All that is known of one alert. */
export async function findAlert(stores: Stores, actor: Actor, id: string): Promise<Outcome<AlertDetails>> {
  await untilAlertsStored(stores);
  const { database } = stores;
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return noSuchAlert(id);
  const transitions = (await loadTransitions(database, alert)).map((each) => limitTransition(each, actor));
  if (alert.is_outside === true) {
    return accept({
      ...describeAlert(alert, new Map(), await listNamedPlaces(database, actor)),
      transitions: transitions.flatMap(describePublicTransition),
      ...{ witnesses: [], comments: [], delay: null, spans_other_zones: true as const },
    });
  }
  const devices = transitions.flatMap(({ evidence }) => evidence.readings.map(({ device }) => device));
  const seen = await loadSeenDevices(database, actor, [alert.subject, ...devices]);
  return accept({
    ...describeAlert(alert, seen, await listNamedPlaces(database, actor)),
    transitions: transitions.map((transition) => describeTransition(transition, seen)),
    witnesses: await loadWitnesses(database, actor, alert),
    comments: await loadComments(database, id),
    delay: await describeDelay(database, actor, alert),
    ...((await spansOtherZones(database, actor, alert)) && { spans_other_zones: true as const }),
  });
}

interface StoredTransition extends Pick<AlertTransition, 'version' | 'kind' | 'severity' | 'note' | 'acknowledges'> {
  readonly at_ms: number;
  readonly decided_ms: number;
  readonly actor: string;
  readonly evidence: Evidence;
}

/** An alert that goes on for months is told again and again: its beginning, and the newest. */
const MOST_TRANSITIONS = 500;

async function loadTransitions(database: Pool, { id }: StoredAlert): Promise<readonly StoredTransition[]> {
  const { rows } = await database.query<StoredTransition>(
    `SELECT t.version, t.kind, coalesce(t.severity, a.severity) AS severity, t.note, t.actor, t.evidence,
       ${msOf('t.at')} AS at_ms, ${msOf('t.decided_at')} AS decided_ms,
       t.kind = 'updated' AND t.actor LIKE 'operator:%' AND (t.severity IS NULL OR t.acknowledged_by IS NOT NULL) AS acknowledges
     FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
     WHERE t.alert_id = $1 AND (t.version = 1 OR t.version > a.version - $2) ORDER BY t.version`,
    [id, MOST_TRANSITIONS],
  );
  return rows;
}

function describeTransition(stored: StoredTransition, seen: SeenDevices): AlertTransition {
  const { version, kind, severity, note, acknowledges, actor, evidence, at_ms: atMs, decided_ms: decidedMs } = stored;
  return {
    ...{ version, kind, severity, note, acknowledges },
    at: toMoment(atMs),
    decided_at: toMoment(decidedMs),
    actor: actor.startsWith('operator:')
      ? { kind: 'operator', handle: actor.slice('operator:'.length) }
      : { kind: 'detection' },
    evidence: { ...evidence, readings: evidence.readings.filter(({ device }) => seen.has(device)) },
  };
}

function limitTransition(stored: StoredTransition, { zones }: Actor): StoredTransition {
  return zones === null ? stored : { ...stored, evidence: limitWarnedZones(stored.evidence, zones) };
}

/** Acknowledgements are left out, and a cancellation names nobody. */
function describePublicTransition(stored: StoredTransition): readonly AlertTransition[] {
  const isByOperator = stored.actor.startsWith('operator:');
  if (isByOperator && stored.kind === 'updated') return [];
  const actor = isByOperator ? 'operator:anonymous' : stored.actor;
  return [describeTransition({ ...stored, actor, note: null, evidence: toPublicEvidence(stored.evidence) }, new Map())];
}
