import type { Pool } from 'pg';
import type { Evidence, Severity, TransitionKind } from '../../../core/alerts/alert.ts';
import { summariseShaking, warnedCircles } from '../../../core/alerts/cap-shaking.ts';
import {
  capAreaOfCircle,
  circleAsPolygon,
  renderCapXml,
  type CapArea,
  type CapHistory,
  type CapSenderInfo,
  type CapTransition,
} from '../../../core/alerts/cap.ts';
import { formulaResultOf, withoutFormulaResult } from '../../../core/alerts/formula-result.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { toPublicEvidence } from '../../../core/alerts/public-view.ts';
import { type Rule, ruleSchema } from '../../../core/detection/rules/rule.ts';
import type { Position } from '../../../core/geo/position.ts';
import { successResult } from '../../../core/result.ts';
import { describeFormulaResult, PLAIN_FORMULA_STYLE } from '../../../core/text/formula-words.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
import type { Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { alertNotFound, type StoredAlert } from './stored-alert.ts';
import { loadVisibleDevices } from './visible-devices.ts';
import { waitUntilAlertsPersisted } from './wait-for-stored-alerts.ts';
import { findReadableAlert } from './warned-alert.ts';

export interface CapAlertTransition extends CapTransition {
  readonly subject: string;
  readonly position: Position | null;
  readonly zones: readonly string[];
  readonly note?: string | undefined;
}

interface CapAlertInput extends CapHistory {
  readonly transition: CapAlertTransition;
}

export type CapSender = Pick<CapSenderInfo, 'sender' | 'senderName'>;

/** Default radius of the CAP area around a single device. */
const DEVICE_RADIUS_M = 1000;
const CAP_DEFAULTS = { category: 'Other', response_type: 'Monitor', expires_after_s: 3600 } as const;
const EARTHQUAKE = { event: 'Earthquake', response_type: 'Shelter', instruction: 'Drop, cover and hold on.' } as const;

/**
 * Builds the CAP message for an alert's latest transition.
 * @param rule supplies the CAP texts; undefined if the rule is no longer known
 */
export function buildAlertCapXml(alert: CapAlertInput, rule: Rule | undefined, sender: CapSender): string {
  const { transition } = alert;
  const cap = rule?.cap;
  const earthquake = isEarthquake(transition, rule) ? EARTHQUAKE : undefined;
  const category = cap?.category ?? CAP_DEFAULTS.category;
  const source: CapSenderInfo = {
    ...sender,
    // `Other` is also what a rule without a category is stored with.
    category: earthquake !== undefined && category === 'Other' ? 'Geo' : category,
    event: cap?.event ?? earthquake?.event ?? transition.headline,
    description: describe(transition, cap?.description),
    instruction: cap?.instruction ?? earthquake?.instruction,
    responseType: (cap ?? earthquake ?? CAP_DEFAULTS).response_type,
    expiresAfterS: (cap ?? CAP_DEFAULTS).expires_after_s,
  };
  return renderCapXml(alert, source, areasOf(transition, rule));
}

/** A rule's fixed text cannot state an earthquake's size, so the estimate precedes it. */
function describe(transition: CapAlertTransition, ruleText: string | undefined): string {
  if (ruleText === undefined) return summariseTransition(transition);
  const { shaking } = transition.evidence;
  return shaking === undefined ? ruleText : `${summariseShaking(shaking, transition.kind)} ${ruleText}`;
}

export function summariseTransition(transition: Omit<CapAlertTransition, 'position'>): string {
  const { rule_kind: kind, subject, evidence, note } = transition;
  const cause =
    kind === 'quorum'
      ? `${evidence.measure ?? 'Several'} devices agree.`
      : (describeSilence(transition) ??
        `Device ${subject}, by a rule of the kind ${kind}.${kind === 'formula' ? formatResult(transition) : formatReading(evidence)}`);
  const what = evidence.shaking === undefined ? cause : summariseShaking(evidence.shaking, transition.kind);
  return note === undefined ? what : `${what} ${note}`;
}

/** Undefined unless the transition is of an offline switch. */
function describeSilence({ kind, subject, evidence }: Pick<CapAlertTransition, 'kind' | 'subject' | 'evidence'>) {
  const { offline_since_us: offlineUs, silent_metrics: stopped = [], still_reporting: isReporting } = evidence;
  const sinceUs = isReporting === true ? stopped.at(-1)?.since_us : offlineUs;
  if (sinceUs === undefined || kind === 'cancelled') return undefined;
  const since = new Date(sinceUs / 1000).toISOString();
  const metrics = stopped.map(({ metric }) => metric).join(', ');
  if (kind === 'cleared') return `Device ${subject} ${isReporting === true ? `sends ${metrics}` : 'reports'} again.`;
  return isReporting === true
    ? `Device ${subject} still reports, but has sent no ${metrics} since ${since}.`
    : `Device ${subject} is offline: it has sent nothing since ${since}.`;
}

function formatResult({ kind, evidence }: Pick<CapAlertTransition, 'kind' | 'evidence'>): string {
  const result = formulaResultOf(evidence);
  if (result === undefined) return '';
  const shown = kind === 'cleared' ? { ...result, limit: null } : result;
  return ` ${describeFormulaResult(shown, { tense: 'was' }, PLAIN_FORMULA_STYLE)}.`;
}

/** Omits a value that has no unit, since a bare number means little to a recipient. */
function formatReading({ unit, readings }: CapAlertTransition['evidence']): string {
  const reading = readings.at(-1);
  return unit === undefined || reading === undefined ? '' : ` ${reading.metric}: ${reading.value} ${unit}.`;
}

function areasOf({ position, zones, evidence }: CapAlertTransition, rule: Rule | undefined): readonly CapArea[] {
  const warned = evidence.shaking === undefined ? [] : warnedCircles(evidence.shaking);
  if (warned.length > 0) {
    return warned.map((circle) =>
      capAreaOfCircle(circle, `Warned area: within ${describeCircle(circle, circle.radiusM)}`),
    );
  }
  if (position === null) return [];
  const radiusM = rule?.cap?.radius_m ?? (rule?.kind === 'quorum' ? rule.within_m : DEVICE_RADIUS_M);
  const place = `Within ${describeCircle(position, radiusM)}`;
  return [
    {
      description: zones.length === 0 ? place : `${place} (${zones.join(', ')})`,
      polygon: circleAsPolygon(position, radiusM),
    },
  ];
}

function describeCircle({ lat, lon }: Position, radiusM: number): string {
  return `${Math.ceil(radiusM / 1000)} km of ${lat.toFixed(2)}, ${lon.toFixed(2)}`;
}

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

export async function loadAlertCapXml(
  stores: Stores,
  actor: Actor,
  id: string,
  sender: CapSender,
): Promise<Outcome<string>> {
  await waitUntilAlertsPersisted(stores);
  const { database } = stores;
  const alert = await findReadableAlert(database, actor, id);
  if (alert === undefined) return alertNotFound(id);
  if (alert.past === true) return errorOutcome('not-found', `${id} is a past alert, which has no CAP message`);
  const transitions = await loadTransitions(database, alert);
  const last = transitions.at(-1);
  if (last === undefined) return alertNotFound(id);
  const { rule_id: rule, rule_kind: kind, subject, status, headline, lat, lon, zones } = alert;
  const isResultHidden = kind === 'formula' && !(await loadVisibleDevices(database, actor, [subject])).has(subject);
  const transition = {
    ...last,
    alert_id: id,
    rule,
    rule_kind: kind,
    subject,
    status,
    headline,
    note: last.note ?? undefined,
    ...(isResultHidden && { evidence: withoutFormulaResult(last.evidence) }),
    ...(alert.is_outside === true && { note: undefined, evidence: toPublicEvidence(last.evidence) }),
    position: lat === null || lon === null ? null : { lat, lon },
    zones: zones.map((zone) => zone.id),
  };
  // The rule may not parse if another release raised the alert.
  const known = ignoringUnknownFields(ruleSchema).safeParse(alert.rule).data;
  return successResult(buildAlertCapXml({ transition, earlier: transitions.slice(0, -1) }, known, sender));
}

async function loadTransitions(database: Pool, { id }: StoredAlert): Promise<readonly StoredTransition[]> {
  const { rows } = await database.query<StoredTransition>(
    `SELECT t.version, t.kind, coalesce(t.severity, a.severity) AS severity, t.note, t.evidence,
       extract(epoch FROM t.at)::float8 * 1000000 AS at_us, extract(epoch FROM t.decided_at)::float8 * 1000000 AS decided_us
     FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id
     WHERE t.alert_id = $1 AND (t.version = 1 OR t.version IN
       (SELECT version FROM alert_transitions WHERE alert_id = $1 ORDER BY version DESC LIMIT $2)) ORDER BY t.version`,
    [id, MAX_REFERENCES],
  );
  return rows;
}
