import { isVoided } from '../../../core/records/voids.ts';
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
    if (context.isMachine === true) return { content: buildMachineContent(view, facts, context) };
    // Rather than quote a deleted reading as the current value, the message gives the alert's title and start.
    const { evidence, latest, latestResult } = facts.measurement ?? {};
    const voided = sources.devices.get(alert.subject)?.voided;
    const isDeleted = evidence?.readings.some(({ metric, time_us: timeUs }) => isVoided(voided, metric, timeUs));
    if (isDeleted && (facts.end ?? latest ?? latestResult) === undefined) facts.measurement = undefined;
    return { content: buildPersonContent(view, facts, context) };
  },
};
