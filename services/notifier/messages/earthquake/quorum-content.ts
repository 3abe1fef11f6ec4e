/** The wording of an event that several stations confirmed. An earthquake's messages build on it. */
import type { Alert } from '../../../../contracts/api/alerts.ts';
import type { Position } from '../../../../core/geo/position.ts';
import type { WarningPurpose } from '../../../../core/place-warning/earthquake.ts';
import { localiseTownName } from '../../../../core/places/town-names.ts';
import { COMPUTED_DIGITS } from '../../../../core/text/shown-numbers.ts';
import {
  describeStart,
  draftAlertContent,
  renderAlertBody,
  type AlertDraft,
  type AlertMessageContent,
} from '../alert-content.ts';
import { ALERT_TEXTS } from '../alert-texts.ts';
import { isAllClearEnd, nameAlert, type AlertNaming } from '../describe-state.ts';
import { formatValue, joinNonEmpty, stripControlCharacters } from '../format.ts';
import type { AlertContentContext, NotificationDetails } from '../notification-details.ts';
import { isFullAlert, type RecipientAlert } from '../recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from '../texts.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { placeQuery } from './public-link.ts';

export interface QuorumContext extends AlertContentContext {
  readonly purpose: WarningPurpose;
  /** A subscriber's location. */
  readonly home: Position | undefined;
}

export function buildQuorumContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: QuorumContext,
): AlertMessageContent {
  const draft = draftQuorumContent(alert, facts, context, describeAgreement(alert, context.language));
  return {
    ...draft,
    isAllClear: isAllClearEnd(facts.end),
    text: renderAlertBody(draft, describeQuorumStart(draft, context)),
  };
}

/** @param stations the sentences on the stations that triggered */
export function draftQuorumContent(
  alert: RecipientAlert,
  facts: NotificationDetails,
  context: QuorumContext,
  stations: string | undefined,
): AlertDraft {
  const { language, publicUrl, home } = context;
  const { end } = facts;
  const texts = ALERT_TEXTS[language];
  const hasEvidence = isFullAlert(alert) && end?.reason !== 'false_alarm';
  const evidence = hasEvidence ? joinNonEmpty([stations, describeHighest(alert, language)], ' ') : '';
  const evidenceText = stripControlCharacters(evidence) || undefined;
  const draft = draftAlertContent(alert, facts, context, { ...nameQuorum(alert, context), evidenceText });
  // The timeline has no duration: a quorum's start and end are event times, which do not show how long it was active.
  const peak = end && hasEvidence ? texts.peak(NOTIFICATION_TEXTS[language].severities[end.peakSeverity]) : undefined;
  const timeline = end && joinNonEmpty([texts.began(draft.began), peak], ' ');
  if (isFullAlert(alert)) return { ...draft, timeline };
  const url = `${publicUrl}/public${home ? placeQuery(home, undefined, language) : ''}`;
  return { ...draft, timeline, url, bannerLabel: EARTHQUAKE_TEXTS[language].warning };
}

export function nameQuorum(alert: RecipientAlert, { purpose, language }: QuorumContext): AlertNaming {
  if (purpose === 'drill') {
    const { publicDrill, noEarthquake } = EARTHQUAKE_TEXTS[language];
    const exerciseNote = `${publicDrill}. ${noEarthquake}. ${NOTIFICATION_TEXTS[language].notRealAlert}`;
    return { name: noEarthquake, exerciseLabel: publicDrill, exerciseNote };
  }
  const naming = nameAlert(alert, { language });
  const { near, wave, shaking } = alert;
  if (near === null || (wave === null && shaking === undefined)) return naming;
  return { ...naming, name: ALERT_TEXTS[language].near(naming.name, localiseTownName(near.name, language)) };
}

/** Residents are not told an alert's severity. */
export const describeQuorumStart = (draft: AlertDraft, context: QuorumContext): string =>
  draft.timeline ??
  (isFullAlert(draft.alert) ? describeStart(draft, context) : ALERT_TEXTS[context.language].began(draft.began));

/** `listening` counts only the stations that the wave had reached, not all that are online. */
function describeAgreement({ agreement }: RecipientAlert, language: Language): string | undefined {
  if (agreement === null) return undefined;
  const texts = ALERT_TEXTS[language];
  const { votes, listening, within_m: withinM, took_s: tookS } = agreement;
  const km = formatValue(withinM / 1000, null, language, COMPUTED_DIGITS);
  const triggered = texts.triggered(votes, listening !== null && listening > votes ? listening : undefined, km);
  return tookS !== null && tookS >= 1 ? `${triggered} ${texts.detectedIn(Math.round(tookS))}` : triggered;
}

function describeHighest({ strongest }: Alert, language: Language): string | undefined {
  if (strongest === null) return undefined;
  const value = formatValue(strongest.value, strongest.unit, language, COMPUTED_DIGITS);
  return ALERT_TEXTS[language].highest(strongest.device.name, value);
}
