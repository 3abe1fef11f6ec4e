import type { DeliveryPurpose } from '../../../contracts/api/notifications.ts';
import type { StoredPushSubscription } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { PublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import type { ZoneOutline } from '../../../core/geo/zone-outline.ts';
import type { SendResultsByAddress } from '../../../core/notifications/delivery.ts';
import type { AlertMessageContent } from './alert-content.ts';
import type { SystemNotice } from './notice.ts';
import type { Language } from './texts.ts';

export interface RenderedMap {
  readonly png: Buffer;
  /** The intensity classes that the map has rings for. */
  readonly classes: readonly number[];
}

/** An earthquake for a channel that addresses phones by area. */
export interface AppEarthquake {
  readonly view: PublicEarthquakeView;
  /** The zones that the route is limited to; null for none. */
  readonly zones: readonly ZoneOutline[] | null;
  /** True if it was cancelled without being a false alarm, so the waves may still be on their way. */
  readonly isUnwatched?: boolean;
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
  /** One alert, or several in a summary. Empty if there is a `notice`. */
  readonly contents: readonly AlertMessageContent[];
  /** Only for an FCM channel. */
  readonly earthquake?: AppEarthquake | undefined;
  /** Content that is not about an alert: a test, a drill or an account email. */
  readonly notice?: SystemNotice | undefined;
  /** A finished email, such as a report, in place of `contents` and `notice`. */
  readonly rendered?: { readonly subject: string; readonly text: string; readonly html: string };
  readonly unsubscribeUrl?: string | undefined;
  /** Personal link that acknowledges the alert without a sign-in, if the route allows it. */
  readonly acknowledgeUrl?: string | undefined;
  /** Addresses that earlier attempts completed or that were permanently rejected. */
  readonly addresses?: SendResultsByAddress | undefined;
  /** Resolves to undefined if the map is not ready in time. Never rejects. */
  readonly drawMap?: (() => Promise<RenderedMap | undefined>) | undefined;
}
