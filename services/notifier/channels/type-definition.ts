import type { ChannelType } from '../../../contracts/operations/channels.ts';
import type { ConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { RoutingChannel } from '../../../core/notifications/routing.ts';
import type { OutboundProxy } from '../../../platform/sending/outbound-proxy.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { GuardedPoster } from '../../../platform/sending/web/guarded-poster.ts';
import type { Message } from '../messages/message.ts';

export interface ChannelLimits {
  /** Sends in flight, across all processes. Without it, TELLTALE_NOTIFIER_JOBS. */
  readonly concurrency?: number | undefined;
  /** At most `count` sends start in any `seconds`. */
  readonly rate?: { readonly count: number; readonly seconds: number } | undefined;
}

export type ChannelTraits = Pick<RoutingChannel, 'isMachine' | 'hasRecipients' | 'needsEnd' | 'isMail'> & ChannelLimits;

export type ChannelOf<Kind extends ChannelType> = Pick<StoredChannel, 'id' | 'version'> & {
  readonly configuration: ConfigurationOf<Kind>;
};

export interface SenderContext {
  readonly poster: GuardedPoster;
  readonly smtpProxy: OutboundProxy | undefined;
  /** Of the console. */
  readonly publicUrl: string;
  readonly onPushTargetGone: (id: string) => void;
}

/** A `ChannelSender` for the channels of one type. */
export interface TypeSender<Kind extends ChannelType> {
  send(channel: ChannelOf<Kind>, message: Message): Promise<Sent>;
  check?(channel: ChannelOf<Kind>): Promise<Sent | undefined>;
  close?(): void;
}

/** What the notifier needs to know about a channel type. Its schema is in contracts/operations/channel-types. */
export interface TypeDefinition<Kind extends ChannelType> {
  /** With the default limits; a channel's own settings replace them. */
  traits(configuration: ConfigurationOf<Kind>): ChannelTraits;
  open(context: SenderContext): TypeSender<Kind>;
}

/** People read it at a fixed destination. */
export const FOR_PEOPLE = { isMachine: false, hasRecipients: true, needsEnd: false, isMail: false } as const;
/** A program that keeps the alert's state. */
export const FOR_MACHINES = { isMachine: true, hasRecipients: true, needsEnd: true, isMail: false } as const;

export const perMinute = (count: number) => ({ count: Math.max(1, Math.floor(count)), seconds: 60 });
