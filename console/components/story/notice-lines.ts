/** The lines of a story that say who was notified, and who was not. */
import type { Notice } from '../../../contracts/api/alert-notices.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime, formatExactDuration } from '../../format/times.ts';
import { groupIdOf } from '../../live/causes.ts';
import { joinParts, lineAt, type Incident, type StoryLine, type Wording } from './story-model.ts';

/** The first messages take a moment to be sent, recorded and loaded. */
const RECORDING_DELAY_MS = 10_000;

const PRODUCT_NAMES: Readonly<Record<string, string>> = {
  ntfy: 'ntfy',
  mqtt: 'MQTT',
  pagerduty: 'PagerDuty',
  'home-assistant': 'Home Assistant',
};

function describeVia(via: string, { words }: Pick<Wording, 'words'>): string {
  const translated: Readonly<Record<string, string>> = { ...words.via, webhook: words.via.standard };
  return translated[via] ?? PRODUCT_NAMES[via] ?? via.charAt(0).toUpperCase() + via.slice(1);
}

/** `Ana, Ben and 12 more people` */
function describeWho({ names, unnamed }: Notice, { words, settings: { locale } }: Wording): string {
  const counts = (['people', 'channels', 'subscribers'] as const)
    .filter((group) => unnamed[group] > 0)
    .map((group) => words.unnamed[group](unnamed[group], formatNumber(unnamed[group], locale), names.length > 0));
  return new Intl.ListFormat(locale).format([...names, ...counts]);
}

/** Joins the rounds of the same message, so that two unnamed recipients at different times count as two. */
function joinRounds(notices: readonly Notice[]): Notice[] {
  const kinds = Map.groupBy(notices, ({ alert, occasion, outcome, via }) => [alert, occasion, outcome, via].join());
  return [...kinds.values()].map((rounds) =>
    rounds.reduce((all, { repeat, names, unnamed }) => {
      if (repeat) return all;
      return {
        ...all,
        names: [...new Set([...all.names, ...names])],
        unnamed: {
          people: all.unnamed.people + unnamed.people,
          channels: all.unnamed.channels + unnamed.channels,
          subscribers: all.unnamed.subscribers + unnamed.subscribers,
        },
      };
    }),
  );
}

/** `Ana and Ben by email; On-call phone by ntfy` */
export function describeWhoAndHow(notices: readonly Notice[], wording: Wording): string {
  const parts = joinRounds(notices).map((each) =>
    wording.words.whoBy(describeWho(each, wording), describeVia(each.via, wording)),
  );
  return [...new Set(parts)].join('; ');
}

const isDelivered = ({ outcome }: Notice): boolean => outcome === 'delivered';
export const hasArrived = (notice: Notice): boolean => isDelivered(notice) || notice.outcome === 'partial';

/** `Notified Ana by email.` Undefined if nobody was told that the alert has ended. */
export function describeEndNotices({ notices = [] }: Incident, alertId: string, wording: Wording): string | undefined {
  const told = notices.filter((each) => each.alert === alertId && each.occasion === 'end' && isDelivered(each));
  if (told.length === 0) return undefined;
  const last = describeLast(told, wording);
  const whoAndHow = describeWhoAndHow(told, wording);
  return wording.words.notifiedList(last === undefined ? whoAndHow : `${whoAndHow}, ${last}`);
}

/** Sirens and residents' pushes leave no deliveries, so an earthquake may have reached people without a route. */
export function describeNobody({ newest, areNoticesExpired }: Incident, { words }: Wording): string {
  if (areNoticesExpired) return words.nobody.expired;
  if (newest.warned_only === true) return words.nobody.outsideZones;
  if (groupIdOf(newest) !== undefined) return words.nobody.grouped;
  if (isEarthquakeAlert(newest)) return words.nobody.earthquake;
  return newest.state === 'active' ? words.nobody.active : words.nobody.ended;
}

/** The messages of an outage or a recurrence replace those of its alerts, whose all-clears wait for its end. */
const isLeftToGroup = ({ outcome, occasion }: Notice): boolean =>
  outcome === 'skipped' || (outcome === 'waiting' && (occasion === 'end' || occasion === 'missed'));

export function noticeLinesOf(incident: Incident, wording: Wording): StoryLine[] {
  const isGrouped = groupIdOf(incident.newest) !== undefined;
  const notices = incident.notices?.filter((each) => !isGrouped || !isLeftToGroup(each));
  if (notices === undefined) return [];
  const delivered = notices.filter(isDelivered);
  const isTooEarly = wording.nowMs - Date.parse(incident.first.raised_at) < RECORDING_DELAY_MS;
  return [
    ...delivered.flatMap((notice) => deliveredLineOf(notice, incident, wording) ?? []),
    ...repeatedLineOf('update', delivered, wording),
    ...repeatedLineOf('reminder', delivered, wording),
    ...unreachedLinesOf(notices, wording),
    ...notices.filter(({ outcome }) => outcome === 'waiting').map((each) => waitingLineOf(each, incident, wording)),
    ...(notices.some(hasArrived) || isTooEarly ? [] : [nobodyLineOf(incident, wording)]),
  ];
}

function describeLast(notices: readonly Notice[], { words, settings }: Wording): string | undefined {
  const firstMs = Math.min(...notices.map(({ at }) => Date.parse(at)));
  const lastMs = Math.max(...notices.map(({ last_at: at }) => Date.parse(at)));
  return lastMs - firstMs < MINUTE_MS ? undefined : words.lastAt(formatDateTime(lastMs, settings, firstMs));
}

function deliveredLineOf(notice: Notice, { alerts, first }: Incident, wording: Wording): StoryLine | undefined {
  const { words } = wording;
  const { occasion, at } = notice;
  if (occasion !== 'start' && occasion !== 'missed' && occasion !== 'escalation') return undefined;
  const isEscalation = occasion === 'escalation';
  // An escalation keeps its schedule when another alert takes over.
  const raised = alerts.find(({ id }) => id === notice.alert && !isEscalation) ?? first;
  const afterMs = Date.parse(at) - Date.parse(raised.raised_at);
  const how = [
    words.deliveredBy(describeVia(notice.via, wording)),
    notice.in_summary && words.inSummary,
    (isEscalation || afterMs >= MINUTE_MS) && words.afterRaise(formatExactDuration(afterMs / 1000)),
    describeLast([notice], wording),
  ];
  const titleOf = { start: words.notified, missed: words.notifiedAfterEnd, escalation: words.escalated }[occasion];
  const title = titleOf(describeWho(notice, wording));
  return lineAt(at, isEscalation ? 'escalated' : 'notified', title, `${joinParts(how, ', ')}.`);
}

function repeatedLineOf(occasion: 'update' | 'reminder', delivered: readonly Notice[], wording: Wording): StoryLine[] {
  const { words, settings } = wording;
  const notices = delivered.filter((each) => each.occasion === occasion);
  if (notices[0] === undefined) return [];
  const count = notices.reduce((sum, { messages }) => sum + messages, 0);
  const detail = joinParts([words.to(describeWhoAndHow(notices, wording)), describeLast(notices, wording)], ', ');
  const title = words.repeated[occasion](count, formatNumber(count, settings.locale));
  return [lineAt(notices[0].at, 'notified', title, `${detail}.`)];
}

const describeOccasion = ({ occasion, in_summary: inSummary }: Notice, { words }: Wording): string =>
  words.occasions[inSummary ? 'summary' : occasion];

/** Later messages to a recipient usually fail for the same reason as the first, and then get no line. */
function unreachedLinesOf(notices: readonly Notice[], wording: Wording): StoryLine[] {
  const { words } = wording;
  const lines = new Map<string, StoryLine>();
  for (const notice of notices) {
    const { outcome, via, reason, occasion } = notice;
    if (outcome === 'delivered' || outcome === 'waiting') continue;
    const who = describeWho(notice, wording);
    const title = words.notReached[outcome](who, occasion === 'end');
    const what = words.whoBy(describeOccasion(notice, wording), describeVia(via, wording));
    const key = JSON.stringify([outcome, who, via, reason, occasion === 'escalation']);
    if (!lines.has(key)) lines.set(key, lineAt(notice.at, 'unreached', title, `${joinParts([what, reason], ': ')}.`));
  }
  return [...lines.values()];
}

function waitingLineOf(notice: Notice, { alerts }: Incident, wording: Wording): StoryLine {
  const { words, nowMs } = wording;
  const what = describeOccasion(notice, wording);
  const who = describeWho(notice, wording);
  const alert = alerts.find(({ id }) => id === notice.alert);
  // The cancellation of an alert that was taken over waits for the end of its successor, whatever its due time says.
  if (alert?.replaced_by !== undefined && notice.occasion === 'end' && !notice.in_summary) {
    return lineAt(alert.updated_at, 'scheduled', words.queued(what, who), words.heldCancellation);
  }
  const title = Date.parse(notice.at) > nowMs ? words.scheduled(what, who) : words.queued(what, who);
  const detail = joinParts([words.by(describeVia(notice.via, wording)), notice.reason], ': ');
  return lineAt(notice.at, 'scheduled', title, `${detail}.`);
}

function nobodyLineOf(incident: Incident, wording: Wording): StoryLine {
  const { first, notices = [], areNoticesExpired } = incident;
  const { words } = wording;
  if (groupIdOf(incident.newest) !== undefined)
    return lineAt(first.raised_at, 'fact', describeNobody(incident, wording));
  const detail = joinParts([
    notices.length === 0 && !areNoticesExpired && words.noMessages,
    isEarthquakeAlert(first) && words.notListed,
  ]);
  return lineAt(first.raised_at, 'nobody', describeNobody(incident, wording), detail);
}
