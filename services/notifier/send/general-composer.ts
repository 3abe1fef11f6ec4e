import { isVoided } from '../../../core/records/voids.ts';
import { buildMachineContent } from '../messages/alert-content.ts';
import { buildGroupContent } from '../messages/people/describe-group.ts';
import { buildPersonContent } from '../messages/people/person-content.ts';
import type { AlertComposer } from './alert-composer.ts';
import { mayHaveStartedEarlier } from './alert-start.ts';
import { findNotificationFacts } from './notification-facts.ts';
import { toZoneRestrictedAlert } from './recipient-view.ts';

/** Composes the alert of one device, or the group that it carries the message of. */
export const generalComposer: AlertComposer = {
  mayWaitForReadings: true,
  variantOf: ({ item, route }) => item.group && [item.group, route?.all_clear],
  compose({ item: { group }, alert, snapshot, route, rights }, sources, context) {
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
    if (group === undefined) return { content: buildPersonContent(view, facts, context) };
    return { content: buildGroupContent({ group, hasAllClear: route?.all_clear === true }, view, facts, context) };
  },
};
