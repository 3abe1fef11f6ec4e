import type { Pool } from 'pg';
import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { withoutFormulaResult } from '../../../core/alerts/formula-result.ts';
import { toPublicEvidence } from '../../../core/alerts/public-view.ts';
import { restrictEvidenceToZones } from '../../../core/alerts/warned-area.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { withCauses } from './causes.ts';
import { loadComments } from './comments.ts';
import { withMeasuredExcursion } from '../excursions/measure-excursion.ts';
import { listNamedPlaces } from '../places/list-places.ts';
import { loadOwnZonePlaces } from '../places/own-zones.ts';
import { toApiAlert, withConcern } from './to-alert-response.ts';
import { loadVisibleDevices, type VisibleDevices } from './visible-devices.ts';
import { ACKNOWLEDGES_SQL, unixMsSql, alertNotFound, type StoredAlert } from './stored-alert.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { findReadableAlert } from './warned-alert.ts';
import { toIsoTimestamp, optionalTokenName } from './wire.ts';
import { loadDelayFromOfflineStations, loadStationEvidence } from './station-evidence.ts';
import { spansOtherZones } from './spans-other-zones.ts';
import { tokenNameSql } from '../../identity/tokens/token-names.ts';

export async function findAlert(stores: Stores, actor: Actor, id: string): Promise<Outcome<AlertDetails>> {
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  const transitions = (await loadTransitions(database, alert)).map((each) => limitTransition(each, actor));
  const named = await listNamedPlaces(database, actor);
  const ownZones = (await loadOwnZonePlaces(database, actor, [alert]))(alert);
  if (alert.is_outside === true) {
    return successResult({
      ...withConcern(toApiAlert(alert, new Map(), named, ownZones)),
      transitions: transitions.flatMap(describePublicTransition),
      witnesses: [],
      comments: [],
      delay: null,
      spans_other_zones: true as const,
    });
  }
  const devices = transitions.flatMap(({ evidence }) => evidence.readings.map(({ device }) => device));
  const visible = await loadVisibleDevices(database, actor, [alert.subject, ...devices]);
  const current = alert.is_excursion_final === true ? alert : await withMeasuredExcursion(database, alert);
  const shown = visible.has(alert.subject)
    ? transitions
    : transitions.map((each) => ({ ...each, evidence: withoutDeviceValues(each.evidence, alert) }));
  const view = withConcern(toApiAlert(current, visible, named, ownZones));
  const [withCause = view] = await withCauses(stores, actor, [view]);
  return successResult({
    ...withCause,
    transitions: shown.map((transition) => describeTransition(transition, visible)),
    witnesses: await loadStationEvidence(database, actor, alert),
    comments: await loadComments(database, id),
    ...(alert.state === 'active' && visible.has(alert.subject) && (await loadInstruction(database, alert))),
    delay: await loadDelayFromOfflineStations(database, actor, alert),
    ...((await spansOtherZones(database, actor, alert)) && { spans_other_zones: true as const }),
  });
}

async function loadInstruction(database: Pool, { rule_id: rule }: StoredAlert) {
  const { rows } = await database.query<{ instruction: string }>(
    `SELECT definition #>> '{cap,instruction}' AS instruction FROM current_rules
     WHERE id = $1 AND definition #>> '{cap,instruction}' <> ''`,
    [rule],
  );
  return rows[0];
}

interface StoredTransition extends Pick<AlertTransition, 'version' | 'kind' | 'severity' | 'note' | 'acknowledges'> {
  readonly at_ms: number;
  readonly decided_ms: number;
  readonly actor: string;
  readonly token: string | null;
  readonly acknowledged_by: string | null;
  readonly acknowledged_token: string | null;
  readonly evidence: Evidence;
}

/** A long-running alert has many updates; return only the first transition and the newest ones. */
const MAX_TRANSITIONS = 500;

async function loadTransitions(database: Pool, { id }: StoredAlert): Promise<readonly StoredTransition[]> {
  const { rows } = await database.query<StoredTransition>(
    `SELECT t.version, t.kind, coalesce(t.severity, a.severity) AS severity, t.note, t.actor, t.evidence,
       ${tokenNameSql('t.actor')} AS token, t.acknowledged_by, ${tokenNameSql('t.acknowledged_by')} AS acknowledged_token,
       ${unixMsSql('t.at')} AS at_ms, ${unixMsSql('t.decided_at')} AS decided_ms,
       ${ACKNOWLEDGES_SQL} AS acknowledges
     FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
     WHERE t.alert_id = $1 AND (t.version = 1 OR t.version IN
       (SELECT version FROM alert_transitions WHERE alert_id = $1 ORDER BY version DESC LIMIT $2)) ORDER BY t.version`,
    [id, MAX_TRANSITIONS],
  );
  return rows;
}

function describeTransition(stored: StoredTransition, visible: VisibleDevices): AlertTransition {
  const { version, kind, severity, note, acknowledges, actor, evidence, at_ms: atMs, decided_ms: decidedMs } = stored;
  return {
    version,
    kind,
    severity,
    note,
    acknowledges,
    ...(kind === 'raised' &&
      stored.acknowledged_by !== null && {
        inherited_acknowledgement: { by: stored.acknowledged_by, ...optionalTokenName(stored.acknowledged_token) },
      }),
    at: toIsoTimestamp(atMs),
    decided_at: toIsoTimestamp(decidedMs),
    actor: actor.startsWith('operator:')
      ? { kind: 'operator', handle: actor.slice('operator:'.length), ...optionalTokenName(stored.token) }
      : { kind: 'detection' },
    evidence: { ...evidence, readings: evidence.readings.filter(({ device }) => visible.has(device)) },
  };
}

/** A peak and a formula's result would give away the readings of a device that the actor may not see. */
function withoutDeviceValues({ peak: _peak, ...evidence }: Evidence, { rule_kind: kind }: StoredAlert): Evidence {
  return kind === 'formula' ? withoutFormulaResult(evidence) : evidence;
}

function limitTransition(stored: StoredTransition, { zones }: Actor): StoredTransition {
  return zones === null ? stored : { ...stored, evidence: restrictEvidenceToZones(stored.evidence, zones) };
}

/** The public view omits acknowledgements and anonymises cancellations. */
function describePublicTransition(stored: StoredTransition): readonly AlertTransition[] {
  const isByOperator = stored.actor.startsWith('operator:');
  if (isByOperator && stored.kind === 'updated') return [];
  const actor = isByOperator ? 'operator:anonymous' : stored.actor;
  return [
    describeTransition(
      { ...stored, actor, token: null, note: null, evidence: toPublicEvidence(stored.evidence) },
      new Map(),
    ),
  ];
}
