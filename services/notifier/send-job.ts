import type { StoredChannel } from '../../control/notifications/channels/stored-channel.ts';
import type { Delivery, SendResult } from '../../core/notifications/delivery.ts';
import type { GroupFacts } from '../../core/notifications/group-facts.ts';
import type { TrackedAlert } from '../../core/notifications/tracked-alert.ts';
import type { OutgoingMessage } from './messages/message.ts';

/** One alert in a message, at one version. */
export interface SendJobAlertItem extends Pick<Delivery, 'alert' | 'kind' | 'reason'> {
  readonly version: number;
  /** Zones of the route's author; null for all. */
  readonly reach: readonly string[] | null;
  /** For the end of an earthquake: true if the recipient was warned of another one that is still active. */
  readonly hasOtherEarthquake?: boolean | undefined;
  /** True if a group's message has stood for this one until now, so that it is not late. */
  readonly wasCovered?: boolean | undefined;
  /** Set if the message is about the alert's whole group. The alert may then be in any state. */
  readonly group?: GroupFacts | undefined;
}

export interface SendJobDelivery extends Pick<
  Delivery,
  'id' | 'channel' | 'recipient' | 'route' | 'purpose' | 'dueMs' | 'addresses'
> {
  readonly items: readonly SendJobAlertItem[];
}

/** A batch of messages released by the coordinator, all sent concurrently. Contains no secrets or addresses. */
export interface SendJob {
  readonly id: string;
  /** The coordinator's term. A job of an ended term is not run. */
  readonly term: string;
  /** Revision of the directory that the messages were planned with. */
  readonly directory: string;
  readonly alerts: Readonly<Record<string, TrackedAlert>>;
  readonly messages: readonly (SendJobDelivery | { readonly id: string; readonly isOutbox: true })[];
}

export interface SendAttempt {
  readonly sent: SendResult;
  readonly tookMs: number;
  readonly channelVersion: number;
}

export interface JobMessageResult {
  readonly job: string;
  readonly message: string;
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Absent if there is no outcome: the message was not sent, or its process stopped first. */
  readonly attempt?: SendAttempt | undefined;
  readonly wasStarted: boolean;
}

/**
 * Makes one attempt. Undefined if it failed because the process is stopping.
 *
 * @param accountZones the receiving account's zones; null for a global account, empty for other recipients
 */
export type SendAttemptFunction = (
  channel: StoredChannel,
  accountZones: readonly string[] | null,
  compose: () => Promise<OutgoingMessage> | OutgoingMessage,
) => Promise<SendAttempt | undefined>;
