/** The lines of a story that come from one alert's own changes: raised, worse, acknowledged and ended. */
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import { formulaResultOf } from '../../../core/alerts/formula-result.ts';
import { formatFormulaValue } from '../../../core/text/formula-words.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { formatQuantity } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import { describeEnd } from '../alert-text.ts';
import { describeEnding, formatExcursionValue, formulaStyleOf } from '../excursion-text.ts';
import { describeCause } from './incident-facts.ts';
import { describeEndNotices } from './notice-lines.ts';
import { joinParts, lineAt, type Incident, type StoryLine, type Wording } from './story-model.ts';

/** Undefined for a change that detection made. */
export const operatorOf = ({ actor }: AlertTransition): string | undefined =>
  actor.kind === 'operator' ? (actor.token_name ?? actor.handle) : undefined;

/** A past alert was decided long after its events. */
const timeOf = (transition: AlertTransition, { past }: AlertDetails): string =>
  past === true ? transition.at : transition.decided_at;

export function transitionLinesOf(alert: AlertDetails, incident: Incident, wording: Wording): StoryLine[] {
  return alert.transitions.flatMap((transition, index) => {
    if (transition.kind === 'raised') return raisedLinesOf(transition, alert, alert === incident.first, wording);
    if (transition.kind === 'updated')
      return updatedLineOf(transition, alert.transitions[index - 1], alert, wording) ?? [];
    return endLineOf(transition, alert, incident, wording);
  });
}

function describeFormulaResult({ evidence }: AlertTransition, { formula }: AlertDetails, { t, settings }: Wording) {
  const result = formula && formulaResultOf(evidence);
  return result && !result.is_outdated ? formatFormulaValue(result, formulaStyleOf(t, settings.locale)) : undefined;
}

function raisedLinesOf(raise: AlertTransition, alert: AlertDetails, isFirst: boolean, wording: Wording): StoryLine[] {
  const { t } = wording;
  const at = timeOf(raise, alert);
  const severity = t.severity[raise.severity];
  const isPast = alert.past === true;
  const period = periodOf(alert);
  // Stations in zones hidden from the user have no trigger time, so this line shows their count.
  const hidden = alert.witnesses.filter(({ id, vote }) => id === null && vote !== null).length;
  const isSilence = alert.excursion?.measure === 'silence';
  const detail = joinParts([
    raise.note,
    isSilence && describeCause(alert, wording),
    hidden > 0 && t.alertPage.triggeredOutsideZones(hidden),
  ]);
  // A past alert has the worst severity of its excursion, which may have begun with a lower one.
  const title = isPast ? t.sensorHealth.pastAlertBegan(severity) : t.alertPage.raisedAs(severity);
  const isSaidByBeginning =
    isFirst &&
    period !== undefined &&
    detail === undefined &&
    raise.severity === alert.severity &&
    Date.parse(at) - Date.parse(period.started_at) < MINUTE_MS;
  const kept = raise.inherited_acknowledgement;
  const found = t.sensorHealth[alert.rule.kind === 'quorum' ? 'pastEventFound' : 'pastAlertFound'];
  return [
    ...(isSaidByBeginning ? [] : [{ ...lineAt(at, 'severity', title, detail), severity: raise.severity }]),
    ...(kept ? [lineAt(at, 'acknowledged', t.incident.keptAcknowledgement(kept.token_name ?? kept.by))] : []),
    ...(isPast ? [lineAt(alert.raised_at, 'fact', found)] : []),
  ];
}

function updatedLineOf(
  update: AlertTransition,
  before: AlertTransition | undefined,
  alert: AlertDetails,
  wording: Wording,
): StoryLine | undefined {
  const { t, words, settings } = wording;
  const at = timeOf(update, alert);
  const operator = operatorOf(update);
  const note = update.note === null ? undefined : words.quote(update.note);
  if (operator !== undefined && update.acknowledges) {
    return lineAt(at, 'acknowledged', t.alertPage.acknowledgedBy(operator), note);
  }
  if (operator !== undefined) return lineAt(at, 'acknowledged', words.withdrawnBy(operator));
  if (update.severity === before?.severity) return undefined;
  const { measure, readings, unit = alert.strongest?.unit ?? null } = update.evidence;
  const hasPeak = alert.excursion === undefined && alert.rule.kind !== 'formula' && measure !== undefined;
  const strongest = Math.max(...readings.map(({ value }) => value));
  const peak =
    hasPeak && readings.length > 0 ? t.alertPage.peakUpTo(formatQuantity(strongest, unit, settings.locale)) : undefined;
  const detail = update.note ?? peak ?? describeFormulaResult(update, alert, wording);
  const { severity } = update;
  return { ...lineAt(at, 'severity', words.severityChanged(t.severity[severity]), detail), severity };
}

/** The value that resolved an alert. The reading of a rate or a deviation is not what the rule compared. */
function describeRecovery(end: AlertTransition, alert: AlertDetails, wording: Wording): string | undefined {
  const { t, words, settings } = wording;
  const { excursion, strongest, formula } = alert;
  if (alert.end_reason !== 'recovered' || periodOf(alert)?.ended_beyond_other_limit === true) return undefined;
  if (excursion?.measure === 'value' && strongest !== null && strongest.unit === excursion.unit) {
    return words.backTo(formatExcursionValue(excursion, strongest.value, t, settings.locale));
  }
  const result = typeof formula?.raised.value === 'number' ? describeFormulaResult(end, alert, wording) : undefined;
  return result && words.backTo(result);
}

function endLineOf(end: AlertTransition, alert: AlertDetails, incident: Incident, wording: Wording): StoryLine {
  const { t, words, settings } = wording;
  const period = periodOf(alert);
  const at = (end.kind === 'cleared' ? period?.ended_at : undefined) ?? timeOf(end, alert);
  const operator = end.kind === 'cancelled' && alert.unmonitored !== true ? operatorOf(end) : undefined;
  const gapSince = period?.ended_after && formatDateTime(Date.parse(period.ended_after), settings, Date.parse(at));
  const detail = joinParts([
    end.note !== null && words.quote(end.note),
    describeRecovery(end, alert, wording),
    ...(period === undefined ? [] : describeEnding(period, t)),
    gapSince && words.endedInGap(gapSince),
    describeEndNotices(incident, alert.id, wording),
  ]);
  const title = operator === undefined ? describeEnd(alert, t) : t.alertPage.cancelledBy(operator);
  return lineAt(at, end.kind === 'cleared' ? 'resolved' : 'ended', title, detail);
}
