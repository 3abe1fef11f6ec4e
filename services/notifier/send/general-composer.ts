import { buildMachineContent } from '../messages/alert-content.ts';
import { buildPersonContent } from '../messages/people/person-content.ts';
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
      lastValues: sources.lastValues,
    };
    const view = toZoneRestrictedAlert(alert, snapshot, sources, rights);
    const build = context.isMachine === true ? buildMachineContent : buildPersonContent;
    return { content: build(view, facts, context) };
  },
};
