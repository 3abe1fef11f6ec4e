import type { StoredChannel } from '../../control/notifications/channels/stored-channel.ts';
import type { Delivery, Sent } from '../../core/notifications/delivery.ts';
import type { TrackedAlert } from '../../core/notifications/tracked-alert.ts';
import type { Message } from './messages/message.ts';

/** One alert in a message, at one version. */
export interface JobItem extends Pick<Delivery, 'alert' | 'kind' | 'reason'> {
  readonly version: number;
  /** Zones of the route's author; null for all. */
  readonly reach: readonly string[] | null;
  /** Of an earthquake's end: the recipient was warned of another one, which is still active. */
  readonly hasOtherEarthquake?: boolean | undefined;
}

export interface AlertMessage extends Pick<
  Delivery,
  'id' | 'channel' | 'recipient' | 'route' | 'purpose' | 'dueMs' | 'addresses'
> {
  readonly items: readonly JobItem[];
}

/** Messages that the coordinator has released: all of them start at once. It holds no secret and no address. */
export interface SendJob {
  readonly id: string;
  /** The coordinator's term. A job of an ended term is not run. */
  readonly term: string;
  /** The directory that the messages were planned with. */
  readonly directory: string;
  readonly alerts: Readonly<Record<string, TrackedAlert>>;
  readonly messages: readonly (AlertMessage | { readonly id: string; readonly isOutbox: true })[];
}

export interface Attempt {
  readonly sent: Sent;
  readonly tookMs: number;
  readonly channelVersion: number;
}

export interface SendResult {
  readonly job: string;
  readonly message: string;
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Absent if there is no outcome: the message was not sent, or its process stopped first. */
  readonly attempt?: Attempt | undefined;
  readonly wasStarted: boolean;
}

/**
 * Makes one attempt. Undefined if the process is stopping and the outcome says nothing about the channel.
 *
 * @param accountZones of the receiving account; null for a global one, empty if the recipient is no account
 */
export type AttemptSend = (
  channel: StoredChannel,
  accountZones: readonly string[] | null,
  compose: () => Promise<Message> | Message,
) => Promise<Attempt | undefined>;
