import type { Notice } from '../../../contracts/api/alert-notices.ts';
import { formatDateTime, formatShortDate, formatTimeOfDay, formatTimeZone } from '../../format/times.ts';
import { groupPeriodOf } from '../../live/causes.ts';
import { describeEnd, formatAlertTitleWithSite, summariseAlertEvidence } from '../alert-text.ts';
import { qualifyDuration } from '../excursion-text.ts';
import {
  describeCause,
  describeDuration,
  describeLimit,
  describePeak,
  describePeriod,
  findWorstAlert,
  startedMsOfIncident,
} from './incident-facts.ts';
import { describeNobody, describeWhoAndHow, hasArrived } from './notice-lines.ts';
import { joinParts, type Incident, type Wording } from './story-model.ts';
import { operatorOf } from './transition-lines.ts';

const WHITESPACE = /\s+/g;

/** Three lines of plain text: what and where; when and how bad; who was notified and who answered. */
export function summariseIncident(incident: Incident, wording: Wording): string {
  const { t } = wording;
  const { newest } = incident;
  const lines = [
    [t.alert.raised(t.severity[newest.severity], formatAlertTitleWithSite(newest, t))],
    [describeWhen(incident, wording), describeHowBad(incident, wording)],
    [describeNotified(incident, wording), describeAnswer(incident, wording)],
  ];
  // A formula can contain line breaks.
  return lines.map((parts) => joinParts(parts)?.replace(WHITESPACE, ' ')).join('\n');
}

/** `Resolved after 1 h 4 min`, `Active for 12 min`, or another reason for the end. */
export function describeOutcome(incident: Incident, wording: Wording): string {
  const { t, words } = wording;
  const { newest } = incident;
  const duration = describeDuration(incident, wording);
  if (newest.state === 'active') return words.activeFor(duration);
  const end = describeEnd(newest, t);
  return end === t.endReasons.recovered ? words.resolvedAfter(duration) : `${end} (${duration})`;
}

/** The same for an outage or a recurrence, which can end without a recovery. Undefined for other alerts. */
export function describeGroupOutcome({ newest }: Incident, { t, words, nowMs }: Wording): string | undefined {
  const period = groupPeriodOf(newest);
  if (period === undefined) return undefined;
  const endedMs = period.ended_at === null ? nowMs : Date.parse(period.ended_at);
  const duration = qualifyDuration((endedMs - Date.parse(period.began_at)) / 1000, {}, t);
  return period.ended_at === null ? words.activeFor(duration) : t.causes.endedAfter(duration);
}

/** The text is read later and elsewhere, so it always has the date and the time zone. */
function describeWhen(incident: Incident, wording: Wording): string {
  const { settings, nowMs } = wording;
  const startedMs = startedMsOfIncident(incident);
  const from = `${formatShortDate(startedMs, settings, nowMs)}, ${formatTimeOfDay(startedMs, settings, 'minute')}`;
  const period = describePeriod(incident, wording, from);
  return `${describeOutcome(incident, wording)}, ${period} ${formatTimeZone(startedMs, settings)}.`;
}

function describeHowBad(incident: Incident, wording: Wording): string | undefined {
  const { t, words, settings } = wording;
  const worst = findWorstAlert(incident);
  const peak = describePeak(incident, wording);
  const limit = describeLimit(worst, wording);
  if (peak !== undefined) return joinParts([`${peak.text}.`, limit && words.limit(limit)]);
  return describeCause(worst, wording) ?? summariseAlertEvidence(worst, t, settings.locale);
}

function describeNotified(incident: Incident, wording: Wording): string | undefined {
  const { words } = wording;
  const { notices } = incident;
  if (notices === undefined) return words.noticesUnknown;
  const arrived = notices.filter(hasArrived);
  const failed = notices.filter(({ outcome }) => outcome === 'failed' || outcome === 'retrying');
  const first = withOccasion(arrived, 'start');
  const late = withOccasion(arrived, 'missed');
  const escalated = withOccasion(arrived, 'escalation');
  const told = first.length + late.length + escalated.length > 0 ? first : arrived;
  const sentence = (group: readonly Notice[], word: (whoBy: string) => string): string | false =>
    group.length > 0 && `${word(describeWhoAndHow(group, wording))}.`;
  return joinParts([
    arrived.length === 0 && `${describeNobody(incident, wording)}.`,
    told.length > 0 && words.notifiedList(describeWhoAndHow(told, wording)),
    sentence(escalated, words.escalated),
    sentence(withOccasion(failed, 'start'), words.notReached.failed),
    sentence(withOccasion(failed, 'escalation'), words.notEscalated),
    sentence(late, words.notifiedListAfterEnd),
  ]);
}

const withOccasion = (notices: readonly Notice[], wanted: Notice['occasion']): readonly Notice[] =>
  notices.filter(({ occasion }) => occasion === wanted);

/** The last acknowledgement, unless it was withdrawn. The public view of an earthquake does not say. */
function describeAnswer(incident: Incident, { words, settings }: Wording): string | undefined {
  if (incident.newest.warned_only === true) return undefined;
  const answer = incident.alerts
    .flatMap(({ transitions }) => transitions)
    .findLast(({ kind, actor }) => kind === 'updated' && actor.kind === 'operator');
  if (answer?.acknowledges !== true) return words.notAcknowledged;
  const time = formatDateTime(Date.parse(answer.decided_at), settings, startedMsOfIncident(incident));
  return words.acknowledgedAt(operatorOf(answer) ?? '', time);
}
