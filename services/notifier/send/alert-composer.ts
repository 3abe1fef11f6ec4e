import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import type { ZoneScope } from '../../../control/zone-scope.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { TrackedAlert, TrackedAlertVersion } from '../../../core/notifications/tracked-alert.ts';
import type { ZoneShape } from '../directory/registry-cache.ts';
import type { AlertMessageContent } from '../messages/alert-content.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { AlertContentContext, NotificationDetails } from '../messages/notification-details.ts';
import type { SendJobAlertItem } from '../send-job.ts';
import type { Sources } from './notification-facts.ts';

/** One version of an alert, and who is to be told of it. */
export interface ComposeRequest {
  readonly item: SendJobAlertItem;
  readonly alert: TrackedAlert;
  readonly snapshot: TrackedAlertVersion;
  readonly channel: StoredChannel;
  readonly route: StoredRoute['route'] | undefined;
  /** Zones whose alerts the recipient may see in full; null for all. */
  readonly rights: ZoneScope;
  /** Set for a member of the public. */
  readonly subscriber: { readonly home: Position | undefined } | undefined;
}

/** What a job has loaded for an alert. */
export interface ComposeSources extends Sources, Pick<NotificationDetails, 'offlineGateway' | 'lastValues'> {
  readonly shapes: ReadonlyMap<string, ZoneShape>;
}

export interface ComposedAlert {
  readonly content: AlertMessageContent;
  /** Added to the message that this alert is the first of. */
  readonly attachments?: Pick<OutgoingMessage, 'drawMap'>;
}

/** Writes the messages of one kind of alert. choose-composer.ts has the implementations. */
export interface AlertComposer {
  /** If false, no message of the same job waits for stored readings. */
  readonly mayWaitForReadings: boolean;
  /** Beyond this delay, an alert's first message states that it is late. Defaults to that of any other message. */
  readonly firstLateAfterMs?: number;
  /** The zones whose shapes `compose` needs. */
  zonesToLoad?(request: ComposeRequest): readonly string[];
  /** What `compose` uses of the recipient, besides rights and context. Recipients share a result if all three are equal. */
  variantOf?(request: ComposeRequest): unknown;
  compose(request: ComposeRequest, sources: ComposeSources, context: AlertContentContext): ComposedAlert;
}
