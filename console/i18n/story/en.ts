import { plural } from '../plural.ts';

export const en = {
  label: 'Incident',
  activeFor: (duration: string) => `Active for ${duration}`,
  resolvedAfter: (duration: string) => `Resolved after ${duration}`,
  since: (from: string) => `since ${from}`,
  fromTo: (from: string, to: string) => `from ${from} to ${to}`,
  began: 'Began',
  foundLater: (time: string) =>
    `This start comes from stored readings. The value was only found beyond the limit later (${time}), for example because the limit was new or had changed.`,
  beyondLimit: {
    value: (metric: string, limit: string) => `${metric} was ${limit}.`,
    rate: (metric: string, limit: string) => `${metric} changed at a rate ${limit}.`,
    consumption: (metric: string, limit: string) => `${metric}: consumption was ${limit}.`,
    score: (metric: string, limit: string) => `${metric} had a deviation score ${limit}.`,
  },
  limit: (limit: string) => `Limit: ${limit}.`,
  excess: {
    above: (amount: string) => `${amount} above the limit.`,
    below: (amount: string) => `${amount} below the limit.`,
  },
  severityChanged: (severity: string) => `Severity changed to ${severity}`,
  withdrawnBy: (user: string) => `Acknowledgement withdrawn by ${user}`,
  commentBy: (user: string) => `Comment by ${user}`,
  quote: (text: string) => `“${text}”`,
  backTo: (value: string) => `Back to ${value}.`,
  beganInGap: (since: string) => `It may have begun earlier: there were no readings since ${since}.`,
  endedInGap: (since: string) => `It may have ended earlier: there were no readings since ${since}.`,
  earlierAlerts: 'This incident has more alerts than are shown here.',

  /** The other types of channel are called by their product's name. */
  via: { email: 'email', push: 'web push', standard: 'webhook', fcm: 'app push' },
  unnamed: {
    people: (count: number, shown: string, isRest: boolean) =>
      `${shown} ${isRest ? 'more ' : ''}${plural(count, 'person', 'people')}`,
    channels: (count: number, shown: string, isRest: boolean) =>
      `${shown} ${isRest ? 'more ' : ''}${plural(count, 'recipient', 'recipients')}`,
    subscribers: (count: number, shown: string) => `${shown} ${plural(count, 'subscriber', 'subscribers')}`,
  },
  whoBy: (who: string, via: string) => `${who} by ${via}`,
  notified: (who: string) => `${who} notified`,
  notifiedAfterEnd: (who: string) => `${who} notified after the end`,
  escalated: (who: string) => `Escalated to ${who}`,
  deliveredBy: (via: string) => `Delivered by ${via}`,
  inSummary: 'in a summary',
  afterRaise: (duration: string) => `${duration} after the alert was raised`,
  lastAt: (time: string) => `the last at ${time}`,
  repeated: {
    reminder: (count: number, shown: string) => `${shown} ${plural(count, 'reminder', 'reminders')} sent`,
    update: (count: number, shown: string) => `${shown} ${plural(count, 'update', 'updates')} sent`,
  },
  to: (whoBy: string) => `To ${whoBy}`,
  notifiedList: (whoBy: string) => `Notified ${whoBy}.`,
  notifiedListAfterEnd: (whoBy: string) => `Only after the end, notified ${whoBy}`,
  notEscalated: (whoBy: string) => `Could not escalate to ${whoBy}`,
  notReached: {
    failed: (who: string) => `Could not reach ${who}`,
    retrying: (who: string, isEnd: boolean) =>
      `Still trying to tell ${who} ${isEnd ? 'that the alert has ended' : 'about the alert'}`,
    partial: (who: string) => `Reached only some addresses of ${who}`,
    skipped: (who: string) => `Not sent to ${who}`,
  },
  occasions: {
    start: 'Notification',
    update: 'Update',
    escalation: 'Escalation',
    reminder: 'Reminder',
    end: 'Notice of the end',
    missed: 'Notification',
    summary: 'Summary',
  },
  scheduled: (what: string, who: string) => `${what} to ${who} scheduled`,
  queued: (what: string, who: string) => `${what} to ${who} is waiting`,
  by: (via: string) => `By ${via}`,
  heldCancellation: 'Webhooks get this cancellation when the alert that took over has ended.',
  nobody: {
    ended: 'Nobody was notified',
    active: 'Nobody has been notified',
    grouped: 'No separate message: this alert is reported with its group',
    expired: 'Notifications are no longer on record',
    earthquake: 'No route notified anyone',
    outsideZones: 'No route notified anyone in your zones',
  },
  noMessages: 'No message is on record. Usually, that means that no route matches the alert.',
  notListed: 'Sirens and push notifications of the public page are not listed here.',
  viewRoutes: 'View routes',
  noticesUnknown: 'Who was notified could not be loaded.',

  acknowledgedAt: (user: string, time: string) => `Acknowledged by ${user} at ${time}.`,
  notAcknowledged: 'Not acknowledged.',
  copySummary: 'Copy summary',
  copied: 'Summary copied',
  copyRefused: 'The browser did not allow copying. Allow this site to use the clipboard, and try again.',
  viewDevice: (time: string) => `View device at ${time}`,
};

export type StoryTexts = typeof en;
