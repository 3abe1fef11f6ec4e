import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { parseMailbox } from '../../../contracts/operations/channel-types/email.ts';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import { SmtpSender } from '../../../platform/sending/mail/mail-sender.ts';
import { OAuthTokenCache } from '../../../platform/sending/mail/oauth-tokens.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { EmailContext, RenderedEmail } from '../messages/alert-email.ts';
import { renderAlertEmail } from '../messages/alert-email.ts';
import { renderNoticeEmail } from '../messages/notice-email.ts';
import { renderSummaryEmail } from '../messages/summary-email.ts';
import { NOTIFICATION_TEXTS } from '../messages/texts.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import {
  HUMAN_CHANNEL_TRAITS,
  ratePerMinute,
  type ChannelOf,
  type SenderContext,
  type ChannelTypeDefinition,
  type ChannelTypeSender,
} from './type-definition.ts';

const MAP_ID = 'map';
/** These messages contain a personal link, so they never go to a channel's fixed recipients. */
const PERSONAL_PURPOSES: readonly OutgoingMessage['purpose'][] = ['account', 'drill', 'subscription'];

/** Microsoft 365 allows three connections and 30 messages a minute. */
const limitsOf = (host: string) =>
  /^smtp(?:-mail|-legacy)?\.(?:office365|outlook)\.com$/i.test(host)
    ? { concurrency: 3, rate: ratePerMinute(30) }
    : { concurrency: 4 };

/** Keeps one connection pool for each channel, until its settings change. */
class EmailSender implements ChannelTypeSender<'email'> {
  readonly #context: SenderContext;
  readonly #domain: string;
  readonly #senders = new Map<string, { readonly version: number; readonly sender: SmtpSender }>();

  constructor(context: SenderContext) {
    this.#context = context;
    this.#domain = new URL(context.publicUrl).hostname.replace(/[^A-Za-z0-9.-]/g, '') || 'localhost';
  }

  async send(channel: ChannelOf<'email'>, message: OutgoingMessage): Promise<Sent> {
    const to = recipientsOf(channel.configuration, message);
    if (to.length === 0)
      return sendFailure(
        'the account has no confirmed email address: add one in Settings, Profile or People',
        'recipient',
        {
          isFinal: true,
        },
      );
    const { name = 'Telltale', address } = parseMailbox(channel.configuration.from);
    const map = await message.drawMap?.();
    const images = map && [{ id: MAP_ID, name: 'map.png', png: map.png }];
    const alert = message.contents.length === 1 ? message.contents[0]?.alert : undefined;
    return await this.#open(channel).send({
      id: message.id,
      domain: this.#domain,
      from: { name, address },
      to,
      addresses: message.addresses,
      ...(message.rendered ?? this.#write(message, map && { ...map, id: MAP_ID })),
      ...(images !== undefined && { images }),
      headers: alert && { 'X-Telltale-State': alert.state, 'X-Telltale-Version': String(alert.version) },
      unsubscribeUrl: message.unsubscribeUrl,
    });
  }

  async check(channel: ChannelOf<'email'>): Promise<Sent | undefined> {
    return await this.#open(channel).check();
  }

  close(): void {
    for (const { sender } of this.#senders.values()) sender[Symbol.dispose]();
    this.#senders.clear();
  }

  #write(message: OutgoingMessage, map: EmailContext['map']): RenderedEmail {
    const { purpose, timeZone, routeName, contents, language, notice } = message;
    const frame: EmailContext = {
      language,
      timeZone,
      sentMs: Date.now(),
      unsubscribeUrl: message.unsubscribeUrl,
      reason: routeName ? NOTIFICATION_TEXTS[language].routeReason(routeName) : '',
      map,
    };
    if (notice !== undefined) return renderNoticeEmail(notice, frame);
    const [only] = contents;
    if (only === undefined) throw new Error('a message needs an alert or a notice');
    return contents.length === 1 && (purpose !== 'summary' || 'past' in only.alert)
      ? renderAlertEmail(only, frame)
      : renderSummaryEmail(contents, frame, message.acknowledgeLink?.pageUrl);
  }

  #open({ id, version, configuration }: ChannelOf<'email'>): SmtpSender {
    const known = this.#senders.get(id);
    if (known?.version === version) return known.sender;
    known?.sender[Symbol.dispose]();
    const { oauth, from, host, concurrency } = configuration;
    const sender = new SmtpSender({
      ...configuration,
      tokens: oauth ? new OAuthTokenCache(oauth, this.#context.poster) : undefined,
      clientName: clientNameOf(this.#domain, from),
      connections: concurrency ?? limitsOf(host).concurrency,
      proxy: this.#context.smtpProxy,
    });
    this.#senders.set(id, { version, sender });
    return sender;
  }
}

function recipientsOf(
  { to }: ChannelConfigurationOf<'email'>,
  { email: address, purpose }: OutgoingMessage,
): readonly string[] {
  if (address !== null) return [address];
  return PERSONAL_PURPOSES.includes(purpose) ? [] : to;
}

/** Servers reject an EHLO without a fully qualified name. */
function clientNameOf(publicHost: string, from: string): string {
  if (publicHost.includes('.') && isIP(publicHost) === 0) return publicHost;
  return domainToASCII(parseMailbox(from).address.split('@').at(-1) ?? '') || publicHost;
}

export const emailChannelType: ChannelTypeDefinition<'email'> = {
  traits: ({ to, host }) => ({
    ...HUMAN_CHANNEL_TRAITS,
    hasRecipients: to.length > 0,
    isMail: true,
    ...limitsOf(host),
  }),
  open: (context) => new EmailSender(context),
};
