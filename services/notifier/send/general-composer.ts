import { buildAlertContent } from '../messages/alert-content.ts';
import type { AlertComposer } from './alert-composer.ts';
import { mayHaveStartedEarlier } from './alert-start.ts';
import { findNotificationFacts } from './notification-facts.ts';
import { toZoneRestrictedAlert } from './recipient-view.ts';

/** Composes the alert of one device. */
export const generalComposer: AlertComposer = {
  mayWaitForReadings: true,
  compose({ alert, snapshot, rights }, sources, context) {
    const facts = {
      ...findNotificationFacts(alert, snapshot, sources, rights),
      isStartUncertain: mayHaveStartedEarlier(alert, sources.excursion, context.reason),
      offlineGateway: sources.offlineGateway,
    };
    const view = toZoneRestrictedAlert(alert, snapshot, sources, rights);
    return { content: buildAlertContent(view, facts, context) };
  },
};
