import { outlineExcursion } from '../../../control/alerting/excursions/excursion.ts';
import type { ExcursionStart, TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { buildAlertContent } from '../messages/alert-content.ts';
import type { AlertComposer } from './alert-composer.ts';
import { isAboutHeldValue } from './alert-start.ts';
import { findNotificationFacts, mayHaveStartedEarlier, type Sources } from './notification-facts.ts';
import { toExcursionSource, toZoneRestrictedAlert } from './recipient-view.ts';

/** Composes the alert of one device. */
export const generalComposer: AlertComposer = {
  mayWaitForReadings: true,
  compose({ alert, snapshot, rights }, sources, context) {
    const facts = {
      ...findNotificationFacts(alert, snapshot, sources, rights),
      isStartUncertain: mayHaveStartedEarlier(alert, sources, context.reason),
      offlineGateway: sources.offlineGateway,
    };
    const view = toZoneRestrictedAlert(alert, snapshot, sources, rights);
    return { content: buildAlertContent(view, facts, context), start: findStart(alert, sources) };
  },
};

function findStart(alert: TrackedAlert, sources: Sources): ExcursionStart | undefined {
  if (!isAboutHeldValue(alert.ruleKind) || (alert.end !== null && alert.replacedBy === undefined)) return undefined;
  const atMs = sources.excursion?.started_ms ?? outlineExcursion(toExcursionSource(alert, sources.rule))?.startedMs;
  return atMs === undefined ? undefined : { atMs, isUncertain: mayHaveStartedEarlier(alert, sources, 'updated') };
}
