import type { DeliveryPurpose } from '../../../contracts/api/notifications.ts';
import type { StoredPushSubscription } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { SendResultsByAddress } from '../../../core/notifications/delivery.ts';
import type { AlertLink, AlertMessageContent } from './alert-content.ts';
import type { SystemNotice } from './notice.ts';
import type { Language } from './texts.ts';

export interface RenderedMap {
  readonly png: Buffer;
  readonly alt: string;
  readonly caption: string;
}

/** Everything that a channel needs to send one message. Sending it needs no database. */
export interface OutgoingMessage {
  /** Stable across attempts, so that receivers can deduplicate. */
  readonly id: string;
  readonly purpose: DeliveryPurpose;
  /** Unix milliseconds. */
  readonly dueMs: number;
  readonly language: Language;
  readonly timeZone: string;
  readonly routeName: string | null;
  /** Address of the account or subscriber; null if there is none, as for a fixed destination. */
  readonly email: string | null;
  readonly pushTargets: readonly StoredPushSubscription[];
  /** One alert, or several in a summary, a reminder or an escalation. Empty if there is a `notice`. */
  readonly contents: readonly AlertMessageContent[];
  /** Acknowledges everything in `contents`. */
  readonly acknowledgeLink?: AlertLink | undefined;
  /** For a channel with `replies`: what its button sends back, and where Pushover's receipt goes. */
  readonly reply?: { readonly token: string; readonly onReceipt: (receipt: string) => void };
  /** Set if the `notice` confirms an acknowledgement. */
  readonly isConfirmation?: boolean;
  /** The id of the message that this one replaces on the phone. */
  readonly replaces?: string | undefined;
  /** The receipts of the emergencies that must stop ringing. */
  readonly receipts?: readonly string[];
  /** Content that is not about an alert: a test, a drill or an account email. */
  readonly notice?: SystemNotice | undefined;
  /** A finished email, such as a report, in place of `contents` and `notice`. */
  readonly rendered?: { readonly subject: string; readonly text: string; readonly html: string };
  readonly unsubscribeUrl?: string | undefined;
  /** Addresses that earlier attempts completed or that were permanently rejected. */
  readonly addresses?: SendResultsByAddress | undefined;
  /** Resolves to undefined if the map is not ready in time. Never rejects. */
  readonly drawMap?: (() => Promise<RenderedMap | undefined>) | undefined;
}
