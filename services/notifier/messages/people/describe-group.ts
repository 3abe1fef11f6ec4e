/** The message about an outage or a recurrence. Its alert only carries it, and may be in any state. */
import type { Alert } from '../../../../contracts/api/alerts.ts';
import { concernOfAlert } from '../../../../core/alerts/concern.ts';
import type {
  GroupFacts,
  NamedDevices,
  OutageFacts,
  RecurrenceFacts,
} from '../../../../core/notifications/group-facts.ts';
import { BOOLEAN_WORDS, isOpening } from '../../../../core/text/boolean-words.ts';
import { capitaliseClause } from '../../../../core/text/capitalise-clause.ts';
import { GROUP_TEXTS } from '../../../../core/text/group-texts.ts';
import type { AlertMessageContent } from '../alert-content.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { isBooleanExcursion } from '../describe-boolean.ts';
import { isAllClearEnd } from '../describe-state.ts';
import { formatDuration, joinNonEmpty } from '../format.ts';
import type { AlertContentContext, AlertEndDetails, NotificationDetails } from '../notification-details.ts';
import { describeCondition } from './describe-condition.ts';
import { wordSwitch } from './describe-switch.ts';
import { headlineOf, layOutStory, placeOf, toWholeMinutes, type Story } from './person-content.ts';
import { PERSON_TEXTS } from './person-texts.ts';
import { formatMinute, showNumbers, withMetricName, type Clock, type Scene } from './scene.ts';

/** The start names few, so that an SMS has room for the rest. */
const NAMED_AT_START = 3;
const RECOVERY = { reason: 'recovered', isCleared: true, isByOperator: false, note: null, change: 'changed' } as const;

/** @param hasAllClear whether the recipient's route announces ends */
export function buildGroupContent(
  { group, hasAllClear }: { readonly group: GroupFacts; readonly hasAllClear: boolean },
  carrier: Alert,
  carried: NotificationDetails,
  context: AlertContentContext,
): AlertMessageContent {
  const isOver = group.endedMs !== undefined;
  const alert: Alert = { ...carrier, state: isOver ? 'cleared' : 'active', acknowledged: null };
  const recovery: AlertEndDetails = { ...RECOVERY, peakSeverity: carrier.severity };
  if (group.kind === 'outage') {
    const end = isOver ? { ...recovery, isNoneBack: group.back === 0 } : undefined;
    return { ...layOutStory(tellOutage(group, context), alert, { end, instruction: undefined }, context), group };
  }
  const facts = {
    ...carried,
    earlierPeak: undefined,
    isTakeover: false,
    end: isOver ? unlessUnwatched(carried.end ?? recovery) : undefined,
  };
  return { ...layOutStory(tellRecurrence(group, hasAllClear, alert, facts, context), alert, facts, context), group };
}

/** Without its rule or device, nothing shows that the crossings have stopped. */
const unlessUnwatched = (end: AlertEndDetails): AlertEndDetails =>
  end.reason === 'recovered' && end.change !== 'changed' ? { ...end, reason: 'unwatched', isCleared: false } : end;

function listDevices({ names, count }: NamedDevices, { language }: Clock, limit?: number): string {
  const shown = names.slice(0, limit);
  return count > shown.length
    ? GROUP_TEXTS[language].andMore(shown.join(', '), count - shown.length)
    : shown.join(', ');
}

/** `27 of 30 back after 48 min`, and a sentence for each kind of device that is not back. */
export function describeOutageEnd(outage: OutageFacts, clock: Clock): { statement: string; sentences: string[] } {
  const { back, total, silent, notDue, unwatched, beganMs, recoveredMs, endedMs = clock.nowMs } = outage;
  const texts = GROUP_TEXTS[clock.language];
  const duration = formatDuration(toWholeMinutes((recoveredMs ?? endedMs) - beganMs));
  const sentences = [
    silent.count > 0 && texts.stillOffline(listDevices(silent, clock)),
    notDue.count > 0 && texts.notDue(listDevices(notDue, clock), formatMinute(notDue.byMs, clock)),
    unwatched.count > 0 && texts.unwatched(listDevices(unwatched, clock)),
  ];
  return {
    statement: texts.after(texts.back(back, total), duration),
    sentences: sentences.filter((each) => each !== false),
  };
}

function tellOutage(outage: OutageFacts, context: AlertContentContext): Story {
  const { silent, back, total, recoveredMs } = outage;
  const texts = GROUP_TEXTS[context.language];
  const cause = outage.cause === 'telltale' ? 'network' : outage.cause;
  const subject = outage.subject?.name ?? '';
  const place = texts.places[cause](subject);
  const began = formatMinute(outage.beganMs, context);
  if (outage.endedMs !== undefined) {
    const { statement, sentences } = describeOutageEnd(outage, context);
    return { name: `${place}: ${statement}`, began, sentences: [...sentences, texts.outageBegan(began)] };
  }
  const sentences = [
    recoveredMs === undefined ? texts.causes[cause](subject) : texts.reconnected(formatMinute(recoveredMs, context)),
    back > 0 ? `${capitaliseClause(texts.back(back, total))}.` : undefined,
    silent.count > 0 ? texts.notWatched(listDevices(silent, context, NAMED_AT_START)) : undefined,
  ];
  return { name: `${place}: ${texts.silent(silent.count, total, began)}`, began, sentences };
}

interface Pattern {
  readonly kind: keyof (typeof GROUP_TEXTS)['en']['keeps'];
  /** The limit, the state or the rule's title. */
  readonly what: string;
  /** The value of the newest crossing. */
  readonly value?: string | undefined;
}

function findPattern(headline: string, scene: Scene): Pattern {
  const { excursion } = scene.alert;
  const { ruleKind, evidence } = scene.measurement;
  if (evidence.offline_since_us !== undefined) return { kind: 'offline', what: '' };
  if (excursion !== undefined && isBooleanExcursion(excursion)) {
    const metric = excursion.metric ?? '';
    const isOn = excursion.value === 1;
    return { kind: isOn && isOpening(metric) ? 'opening' : 'state', what: wordSwitch(metric, isOn, scene) };
  }
  // These are worded as a state that lasts, which a crossing that has ended is not.
  if (ruleKind === 'absence' || ruleKind === 'geofence') return { kind: 'other', what: headline };
  const { statement, details = statement } = describeCondition(headline, scene) ?? {};
  const value = details?.replace(/\.$/, '');
  const { side, limit, format } = showNumbers('value', scene);
  if (ruleKind !== 'threshold' || limit === undefined) return { kind: 'other', what: headline, value };
  return { kind: 'crossing', what: `${side === 'beyond' ? '±' : ''}${format(limit)}`, value };
}

function tellRecurrence(
  { crossings, beganMs, endedMs, windowMs }: RecurrenceFacts,
  hasAllClear: boolean,
  alert: Alert,
  facts: NotificationDetails,
  context: AlertContentContext,
): Story {
  const { measurement, end } = facts;
  const texts = GROUP_TEXTS[context.language];
  const common = PERSON_TEXTS[context.language];
  const headline = headlineOf(alert, facts, context);
  const began = formatMinute(beganMs, context);
  const scene = measurement && { alert, facts, measurement, context, texts: common, began, duration: undefined };
  const { kind, what, value }: Pattern = scene ? findPattern(headline, scene) : { kind: 'other', what: headline };
  const hasMetric =
    kind === 'crossing' || (kind === 'opening' && what !== BOOLEAN_WORDS[context.language].opening.true);
  const withMetric = (statement: string): string => (scene && hasMetric ? withMetricName(statement, scene) : statement);
  const times = texts.times(texts.verbs[kind], crossings);
  const course = `${common.since(times, began)}.`;
  if (endedMs !== undefined) {
    if (!isAllClearEnd(end)) return { headline, began, sentences: [course] };
    const sentences = [
      texts.backSince(times, formatMinute(endedMs, context)),
      ALERT_TEXTS[context.language].began(began),
    ];
    return { name: scene && `${placeOf(alert)}: ${withMetric(common.backToNormal)}`, headline, began, sentences };
  }
  const isSwitch = kind === 'opening' || kind === 'state';
  const advice = [
    texts.noRepeats,
    hasAllClear ? texts.allClearAfter(formatDuration(windowMs)) : undefined,
    isSwitch && concernOfAlert(alert) !== 'hazard' ? texts.suggestDelay : undefined,
  ];
  const statement = texts.keeps[kind](what);
  const describeValue = measurement?.latest === undefined ? texts.lastTime : ALERT_TEXTS[context.language].latest;
  const isSentence = withMetric(statement) === statement && alert.site === undefined;
  const name = scene && `${placeOf(alert)}${isSentence ? '' : ':'} ${withMetric(statement)}`;
  return {
    name,
    headline,
    began,
    sentences: [course, value && describeValue(value)],
    advice: joinNonEmpty(advice, ' '),
  };
}
