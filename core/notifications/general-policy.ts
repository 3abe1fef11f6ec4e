import { nextNotificationForIntegration, nextNotificationForPerson } from './next-notification.ts';
import type { NotificationPolicy } from './policy.ts';
import { alertVersionOrLatest, isMoreSevere, MAX_RECEIVER_LAG_MS } from './tracked-alert.ts';

/** For an alert about one device, such as a warm fridge. */
export const GENERAL_POLICY: NotificationPolicy = {
  isUrgent: false,

  adaptRoute: (_routing, route) => route,
  nextForPerson: ({ alert, history, firstVersion, wantsAllClear, knowsPredecessor }) =>
    nextNotificationForPerson(alert, history, firstVersion, wantsAllClear, knowsPredecessor),
  nextForMachine({ plan, alert, history, firstVersion, nowMs }) {
    const need = nextNotificationForIntegration(alert, history, firstVersion, nowMs);
    // Replan when this version becomes too old, so that the latest version replaces it.
    if (need !== undefined && need.version < alert.latest.version) {
      plan.wakeAt(alertVersionOrLatest(alert, need.version).decidedMs + MAX_RECEIVER_LAG_MS + 1);
    }
    return need;
  },
  completeReminder: (_recipient, need) => need,
  needsAcknowledgement: () => true,
  endsSilently: () => false,
  sendsEveryVersion: () => true,
  maxDelayMs: () => Infinity,

  concernsSubscribers: () => false,
  planSubscribers: () => undefined,
  deadlineMs: () => undefined,
  factsOfEnd: () => ({}),

  announcesLess: (later, earlier) => isMoreSevere(earlier, later),
  explainMissedStart: () => undefined,

  aftermathEndsMs: () => undefined,
  selectSirenZones: () => [],
  toSirenAlert: ({ id, latest: { status, severity } }) => ({
    id,
    status,
    severity,
    isEarthquake: false,
    isDrill: false,
  }),
};
