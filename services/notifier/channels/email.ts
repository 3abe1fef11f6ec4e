import type { EmailChannel, StoredChannel } from '../../../control/channels/stored-channel.ts';
import { MailSender } from '../../../platform/sending/mail/mail-sender.ts';
import { failed, type Sent } from '../../../platform/sending/sent.ts';
import type { MailFrame, WrittenMail } from '../messages/alert-mail.ts';
import { writeAlertMail } from '../messages/alert-mail.ts';
import { writeNoticeMail } from '../messages/notice-mail.ts';
import { writeSummaryMail } from '../messages/summary-mail.ts';
import { TEXTS } from '../messages/texts.ts';
import type { Message } from '../messages/message.ts';
import type { ChannelSender } from './channel-type.ts';

const MAP_ID = 'map';

/** Mails by the servers of the channels; the connections of a server are kept until it is set to something else. */
export class EmailSender implements ChannelSender, Disposable {
  readonly #domain: string;
  readonly #senders = new Map<string, { readonly version: number; readonly sender: MailSender }>();

  /** @param publicUrl of the console, whose host is in the id of each mail */
  constructor(publicUrl: string) {
    this.#domain = new URL(publicUrl).hostname.replace(/[^A-Za-z0-9.-]/g, '') || 'localhost';
  }

  async send(channel: StoredChannel, message: Message): Promise<Sent> {
    const configuration = configurationOf(channel);
    const to = configuration.to.length > 0 ? configuration.to : message.email === null ? [] : [message.email];
    if (to.length === 0)
      return failed('the account has no confirmed email address: add one in Settings, Profile or People', 'recipient', {
        isFinal: true,
      });
    const from = { name: 'Telltale', address: configuration.from };
    const png = await message.drawMap?.();
    const images = png && [{ id: MAP_ID, name: 'map.png', png }];
    const mail = this.#write(message, images?.[0]?.id);
    return await this.#open(channel).send({
      id: message.id,
      domain: this.#domain,
      from,
      to,
      ...mail,
      ...(images !== undefined && { images }),
      leaveUrl: message.leaveUrl,
    });
  }

  async check(channel: StoredChannel): Promise<Sent> {
    return await this.#open(channel).check();
  }

  [Symbol.dispose](): void {
    for (const { sender } of this.#senders.values()) sender[Symbol.dispose]();
    this.#senders.clear();
  }

  #write(message: Message, mapId: string | undefined): WrittenMail {
    const { purpose, timeZone, routeName, news, language, notice } = message;
    const frame: MailFrame = {
      ...{ language, timeZone, sentMs: Date.now(), leaveUrl: message.leaveUrl },
      reason: routeName ? TEXTS[language].youGet(routeName) : '',
      mapId,
    };
    if (notice !== undefined) return writeNoticeMail(notice, frame);
    const [only] = news;
    if (only === undefined) throw new Error('a message needs an alert or a notice');
    return news.length === 1 && purpose !== 'summary' ? writeAlertMail(only, frame) : writeSummaryMail(news, frame);
  }

  #open(channel: StoredChannel): MailSender {
    const known = this.#senders.get(channel.id);
    if (known?.version === channel.version) return known.sender;
    known?.sender[Symbol.dispose]();
    const sender = new MailSender(configurationOf(channel));
    this.#senders.set(channel.id, { version: channel.version, sender });
    return sender;
  }
}

function configurationOf({ configuration }: StoredChannel): EmailChannel {
  if (configuration.kind !== 'email') throw new Error('this channel sends no mails');
  return configuration;
}
