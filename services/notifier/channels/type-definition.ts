import type { ChannelType } from '../../../contracts/operations/channels.ts';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import type { RoutingChannel } from '../../../core/notifications/routing.ts';
import type { OutboundProxy } from '../../../platform/sending/outbound-proxy.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { Sirens } from '../sirens/sirens.ts';
import type { CallLimiter } from './twilio-call-limiter.ts';
import type { NtfyQuota } from './ntfy/ntfy-quota.ts';

/** At most `count` requests start in any `seconds`. */
export interface ChannelRate {
  readonly count: number;
  readonly seconds: number;
  /** Makes the limit a token bucket: a burst of `count`, which refills evenly over `seconds`. */
  readonly isBucket?: boolean;
  /** The most requests that a message takes, where that is more than one. */
  readonly requests?: Readonly<Partial<Record<NotificationReason, number>>>;
  /** What a message counts as, unless it is a short warning, which counts as one. */
  readonly requestsUnlessWarning?: number;
}

export interface ChannelLimits {
  /** Maximum sends in flight across all processes. Defaults to TELLTALE_NOTIFIER_JOBS. */
  readonly concurrency?: number | undefined;
  readonly rate?: ChannelRate | undefined;
  /** Minimum time between the starts of two sends on a channel with a `rate`. */
  readonly minGapMs?: number | undefined;
}

export type ChannelTraits = Pick<
  RoutingChannel,
  | 'isMachine'
  | 'hasRecipients'
  | 'needsEnd'
  | 'isMail'
  | 'isCall'
  | 'mirrorsAcknowledgement'
  | 'confirmsAcknowledgement'
  | 'followsMaintenance'
> &
  ChannelLimits;

export type ChannelOf<Kind extends ChannelType> = Pick<StoredChannel, 'id' | 'version'> & {
  readonly configuration: ChannelConfigurationOf<Kind>;
};

export interface SenderContext {
  readonly poster: SsrfSafeHttpClient;
  readonly sirens: Sirens;
  readonly limitCall: CallLimiter;
  readonly ntfyQuota: NtfyQuota;
  readonly smtpProxy: OutboundProxy | undefined;
  readonly publicUrl: string;
  readonly onPushTargetGone: (id: string) => void;
}

export interface ChannelTypeSender<Kind extends ChannelType> {
  send(channel: ChannelOf<Kind>, message: OutgoingMessage): Promise<Sent>;
  check?(channel: ChannelOf<Kind>): Promise<Sent | undefined>;
  close?(): void;
}

/** What the notifier needs to know about a channel type. Its schema is in contracts/operations/channel-types. */
export interface ChannelTypeDefinition<Kind extends ChannelType, Context = SenderContext> {
  /** Traits with the type's default limits, which a channel's settings can override. */
  traits(configuration: ChannelConfigurationOf<Kind>): ChannelTraits;
  readonly open: (context: Context) => ChannelTypeSender<Kind>;
}

/** Traits of a channel that people read at a fixed destination, such as a chat. */
export const HUMAN_CHANNEL_TRAITS = { isMachine: false, hasRecipients: true, needsEnd: false, isMail: false } as const;
/** Traits of a channel whose receiver is a program that tracks alert state. */
export const MACHINE_CHANNEL_TRAITS = { isMachine: true, hasRecipients: true, needsEnd: true, isMail: false } as const;

export const ratePerMinute = (count: number) => ({ count: Math.max(1, Math.floor(count)), seconds: 60 });
