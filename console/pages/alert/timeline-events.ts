import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert, AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import { formulaResultOf } from '../../../core/alerts/formula-result.ts';
import { formatFormulaValue } from '../../../core/text/formula-words.ts';
import { formatQuantity } from '../../format/measures.ts';
import { describeEnd } from '../../components/alert-text.ts';
import { formatMagnitude } from '../../components/earthquake.ts';
import {
  describeFormulaLimit,
  describeFormulaPeak,
  describeThreshold,
  formatExcursionValue,
  formulaStyleOf,
  peakLabelOf,
} from '../../components/excursion-text.ts';
import type { Texts } from '../../i18n/en.ts';
import { isColdStoreAlert } from '../../live/cold-store.ts';

export interface TimelineEvent {
  readonly atMs: number;
  readonly text: string;
  readonly more?: string | undefined;
  readonly href?: string;
  /** Whether the event changed the alert's state or severity; such events are highlighted. */
  readonly isKey: boolean;
}

interface TimelineInput {
  readonly alert: AlertDetails;
  /** The alerts of its incident, as far as they are loaded. */
  readonly incident: readonly Alert[];
  /** When half of the recipients had been notified, in Unix milliseconds. */
  readonly halfNotifiedMs: number | undefined;
}

/** Beyond this many stations triggering after the quorum, they are summarised in one line. */
const MAX_EXTRA_STATIONS = 5;
const MAX_ARRIVALS = 3;
/** The magnitude is revised about once a second. The timeline shows steps of this size, and the last value. */
const MAGNITUDE_STEP = 0.5;

export function buildTimeline(
  { alert, incident, halfNotifiedMs }: TimelineInput,
  t: Texts,
  locale: string,
): readonly TimelineEvent[] {
  const { wave, witnesses, transitions, agreement } = alert;
  const events: TimelineEvent[] = [];
  const addEvent = (at: string | number, text: string, isKey = false, more?: string): void => {
    events.push({ atMs: typeof at === 'string' ? Date.parse(at) : at, text, isKey, more });
  };
  if (wave !== null) addEvent(wave.at, t.alertPage.originTime);
  events.push(...excursionEventsOf(alert, t, locale), ...handoverEventsOf(alert, incident, t, locale));
  const votes = witnesses.flatMap(({ name, id, vote }) =>
    vote === null || id === null ? [] : { ...vote, id, device: name ?? id },
  );
  // Stations that triggered on the same sample keep this order in the timeline.
  votes.sort((a, b) => a.order - b.order);
  // Stations in zones hidden from the user have no trigger time, so the first transition shows their count.
  const foreignVotes = witnesses.filter(({ id, vote }) => id === null && vote !== null).length;
  const needed = agreement?.needed ?? 0;
  const isByVotes = agreement?.strong_motion !== true && votes.every((vote) => vote.before_origin !== true);
  // Messages arrive out of onset order, so the quorum is that of the first version. Its hidden stations are not listed.
  const first = transitions[0]?.evidence.readings.map(({ device }) => device) ?? [];
  const raising = votes.filter(({ id }) => first.includes(id)).slice(0, needed);
  const quorum = raising.length === needed ? raising : votes.filter(({ order }) => order <= needed);
  const completing = raising.length === needed ? raising.at(-1) : votes.find(({ order }) => order === needed);
  const more = votes.filter((vote) => !quorum.includes(vote) && vote.before_origin !== true);
  // In a dense network, a line per station would bury the other events.
  const isSummarised = more.length > MAX_EXTRA_STATIONS;
  for (const { at, id, device, before_origin: isEarly } of isSummarised
    ? votes.filter((vote) => !more.includes(vote))
    : votes) {
    if (isEarly) addEvent(at, t.earthquake.triggeredBeforeOrigin(device));
    else
      addEvent(
        at,
        isByVotes && id === completing?.id ? t.alertPage.quorumReached(device, needed) : t.alertPage.triggered(device),
      );
  }
  if (isSummarised) addEvent(Math.max(...more.map(({ at }) => Date.parse(at))), t.alertPage.moreTriggered(more.length));
  transitions.forEach((transition, index) => {
    const { text, isKey } = describeTransition(transition, transitions[index - 1], alert, t);
    const { measure, readings, unit } = transition.evidence;
    const isWorse =
      alert.excursion === undefined &&
      alert.rule.kind !== 'formula' &&
      index > 0 &&
      transition.kind === 'updated' &&
      isKey &&
      measure !== undefined &&
      readings.length > 0;
    const strongest = Math.max(...readings.map(({ value }) => value));
    const more = isWorse
      ? t.alertPage.peakUpTo(formatQuantity(strongest, unit ?? alert.strongest?.unit ?? null, locale))
      : undefined;
    const result = alert.formula && isKey ? formulaResultOf(transition.evidence) : undefined;
    const resultText =
      result && !result.is_outdated ? formatFormulaValue(result, formulaStyleOf(t, locale)) : undefined;
    const foreign = index === 0 && foreignVotes > 0 ? t.alertPage.triggeredOutsideZones(foreignVotes) : undefined;
    const at = alert.past === true ? transition.at : transition.decided_at;
    // A past alert has the worst severity of its excursion, which may have begun with a lower one.
    const isPastRaise = alert.past === true && transition.kind === 'raised';
    const line = isPastRaise ? t.sensorHealth.pastAlertBegan(t.severity[transition.severity]) : text;
    if (line !== '') addEvent(at, line, isKey, transition.note ?? more ?? resultText ?? foreign);
    const inherited = transition.inherited_acknowledgement;
    if (inherited) addEvent(at, t.incident.keptAcknowledgement(inherited.token_name ?? inherited.by));
  });
  if (alert.past === true)
    addEvent(alert.raised_at, t.sensorHealth[alert.rule.kind === 'quorum' ? 'pastEventFound' : 'pastAlertFound']);
  if (halfNotifiedMs !== undefined) addEvent(halfNotifiedMs, t.deliveries.halfNotified);
  for (const { decided_at: at, text } of revisionsOf(transitions, t, locale)) addEvent(at, text);
  const places = alert.state === 'cancelled' ? [] : (alert.places ?? []);
  for (const { name, arrives_at: at } of places.slice(0, MAX_ARRIVALS)) {
    if (at !== null) addEvent(at, t.earthquake.sWaveReaches(name));
  }
  return events.sort((a, b) => a.atMs - b.atMs);
}

/** The start, peak and end of an excursion. */
function excursionEventsOf(alert: AlertDetails, t: Texts, locale: string): TimelineEvent[] {
  const period = periodOf(alert);
  if (period === undefined) return [];
  const { started_at: startedAt, ended_at: endedAt } = period;
  const { excursion } = alert;
  const peak = describePeak(alert, t, locale);
  const terms = t.excursion.terms[isColdStoreAlert(alert) ? 'coldStore' : 'plain'];
  const event = (at: string, text: string): TimelineEvent => ({ atMs: Date.parse(at), text, isKey: false });
  return [
    event(startedAt, excursion?.measure === 'silence' ? t.excursion.lastSeenEvent : terms.started),
    ...(peak ? [event(peak.at, `${peak.label}: ${peak.value}`)] : []),
    ...(endedAt === null ? [] : [event(endedAt, terms.ended)]),
  ];
}

function describePeak({ excursion, formula, state }: Alert, t: Texts, locale: string) {
  if (formula !== undefined && state !== 'active') return describeFormulaPeak(formula, t, locale);
  if (!excursion?.peak) return undefined;
  const { value, at } = excursion.peak;
  return { label: peakLabelOf(excursion, t), value: formatExcursionValue(excursion, value, t, locale), at };
}

/** How an alert relates to the one that it follows. */
export function describePredecessor({ replaces, continues }: Alert, t: Texts): string {
  if (replaces !== undefined) return t.incident.tookOver;
  return continues === undefined ? t.incident.worsened : t.incident.continues;
}

/** Links to the previous and the next alert of the incident, with the limits if they differ. */
function handoverEventsOf(alert: Alert, incident: readonly Alert[], t: Texts, locale: string): TimelineEvent[] {
  const limitOf = ({ excursion, formula }: Partial<Alert> = {}): string | undefined =>
    excursion ? describeThreshold(excursion, t, locale) : formula && describeFormulaLimit(formula, t, locale);
  const handover = (from: Alert | undefined, to: Alert, text: string, linkedId: string): TimelineEvent => {
    const before = limitOf(from);
    const after = limitOf(to);
    const more = before && after && before !== after ? t.incident.limits(before, after) : undefined;
    return { atMs: Date.parse(to.raised_at), text, more, href: `/alerts/${linkedId}`, isKey: false };
  };
  const previous = incident.find(({ id }) => id === alert.follows);
  const next = incident.find(({ follows }) => follows === alert.id);
  return [
    ...(alert.follows === undefined ? [] : [handover(previous, alert, describePredecessor(alert, t), alert.follows)]),
    ...(next === undefined ? [] : [handover(alert, next, t.incident.wentOn, next.id)]),
  ];
}

/** Timeline lines for the epicentre's first location and for significant magnitude revisions. */
function revisionsOf(transitions: readonly AlertTransition[], t: Texts, locale: string) {
  const magnitudes = transitions.map(({ evidence }) => evidence.shaking?.magnitude);
  const last = magnitudes.findLast((magnitude) => magnitude !== undefined);
  const settledIndex = magnitudes.findLastIndex((magnitude) => magnitude !== undefined && magnitude !== last) + 1;
  const locatedIndex = transitions.findIndex(({ evidence }) => evidence.origin !== undefined);
  let shown: number | undefined;
  return transitions.flatMap(({ decided_at }, index) => {
    const lines = index > 0 && index === locatedIndex ? [t.earthquake.located] : [];
    const magnitude = magnitudes[index];
    if (magnitude !== undefined && magnitude !== shown) {
      if (shown === undefined || index >= settledIndex || Math.abs(magnitude - shown) >= MAGNITUDE_STEP) {
        lines.push(t.earthquake.magnitudeIs(formatMagnitude(magnitude, locale)));
        shown = magnitude;
      }
    }
    return lines.map((text) => ({ decided_at, text }));
  });
}

function describeTransition(
  { kind, severity, actor, acknowledges }: AlertTransition,
  before: AlertTransition | undefined,
  alert: Alert,
  t: Texts,
): { readonly text: string; readonly isKey: boolean } {
  switch (kind) {
    case 'raised':
      return { text: t.alertPage.raisedAs(t.severity[severity]), isKey: true };
    case 'updated': {
      if (acknowledges && actor.kind === 'operator')
        return { text: t.alertPage.acknowledgedBy(actor.token_name ?? actor.handle), isKey: false };
      // An update that leaves the severity unchanged gets no line.
      return { text: severity === before?.severity ? '' : t.severity[severity], isKey: true };
    }
    case 'cleared':
    case 'cancelled': {
      const isByOperator = actor.kind === 'operator' && alert.unmonitored !== true && kind === 'cancelled';
      const text = isByOperator ? t.alertPage.cancelledBy(actor.token_name ?? actor.handle) : describeEnd(alert, t);
      return { text, isKey: true };
    }
  }
}
