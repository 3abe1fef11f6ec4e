import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import type { Texts } from '../../i18n/en.ts';
import { formatDateTime } from '../../format/times.ts';
import { estimateLinesOf, triggerLinesOf } from './earthquake-lines.ts';
import {
  describeBackdatedStart,
  describeCause,
  describeEvidence,
  describeExcess,
  describeLimit,
  describePeak,
  startedMsOfIncident,
} from './incident-facts.ts';
import { noticeLinesOf } from './notice-lines.ts';
import { joinParts, lineAt, type Incident, type StoryLine, type Wording } from './story-model.ts';
import { transitionLinesOf } from './transition-lines.ts';

/** The story of an incident, in order of time. */
export function buildStory(incident: Incident, wording: Wording): StoryLine[] {
  const peak = describePeak(incident, wording);
  // Lines with the same time stay in this order.
  const lines = [
    ...beganLineOf(incident, wording),
    ...(peak ? [lineAt(peak.at, 'peak', peak.text, describeExcess(incident, wording))] : []),
    ...incident.alerts.flatMap((alert) => [
      ...handoverLineOf(alert, incident, wording),
      ...triggerLinesOf(alert, wording),
      ...transitionLinesOf(alert, incident, wording),
      ...estimateLinesOf(alert, wording),
      ...commentLinesOf(alert, wording),
    ]),
    ...noticeLinesOf(incident, wording),
  ];
  return lines.sort((a, b) => a.atMs - b.atMs);
}

function beganLineOf(incident: Incident, wording: Wording): StoryLine[] {
  const { first } = incident;
  if (periodOf(first) === undefined) return [];
  const atMs = startedMsOfIncident(incident);
  if (first.excursion?.measure === 'silence') {
    const { lastSeenEvent, wentOfflineEvent } = wording.t.excursion;
    const offlineSince = first.excursion.offline_since;
    const offline = offlineSince === undefined ? [] : [lineAt(offlineSince, 'fact', wentOfflineEvent)];
    return [{ kind: 'fact', atMs, title: lastSeenEvent }, ...offline];
  }
  const severity = first.transitions[0]?.severity;
  const gapSince = periodOf(first)?.started_after;
  const detail = joinParts([
    describeCause(first, wording),
    describeEvidence(first, wording),
    describeBackdatedStart(first, wording),
    gapSince && wording.words.beganInGap(formatDateTime(Date.parse(gapSince), wording.settings, atMs)),
  ]);
  return [{ kind: 'began', atMs, title: wording.words.began, detail, severity }];
}

/** How an alert relates to the one that it follows. */
function describePredecessor({ replaces, continues }: Alert, t: Texts): string {
  if (replaces !== undefined) return t.incident.tookOver;
  return continues === undefined ? t.incident.worsened : t.incident.continues;
}

function handoverLineOf(alert: AlertDetails, { alerts }: Incident, wording: Wording): StoryLine[] {
  const { t } = wording;
  if (alert.follows === undefined) return [];
  const previous = alerts.find(({ id }) => id === alert.follows);
  const before = previous && describeLimit(previous, wording);
  const after = describeLimit(alert, wording);
  const limits = before && after && before !== after ? t.incident.limits(before, after) : undefined;
  const at = alert.past === true ? (alert.transitions[0]?.at ?? alert.raised_at) : alert.raised_at;
  return [{ ...lineAt(at, 'handover', describePredecessor(alert, t), limits), between: [alert.follows, alert.id] }];
}

const commentLinesOf = ({ comments }: AlertDetails, { words }: Wording): StoryLine[] =>
  comments.map(({ by, token_name: author = by, at, text }) =>
    lineAt(at, 'comment', words.commentBy(author), words.quote(text)),
  );
