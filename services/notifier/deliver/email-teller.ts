import type { EmailChannel, StoredChannel } from '../../../control/channels/stored-channel.ts';
import type { AlertMaps } from '../map/alert-maps.ts';
import { MailSender, type Mail } from '../../../platform/sending/mail/mail-sender.ts';
import { failed, type Sent } from '../../../platform/sending/sent.ts';
import type { MailFrame, WrittenMail } from '../messages/alert-mail.ts';
import { writeAlertMail } from '../messages/alert-mail.ts';
import { writeNoticeMail } from '../messages/notice-mail.ts';
import { writeSummaryMail } from '../messages/summary-mail.ts';
import { TEXTS } from '../messages/texts.ts';
import { accountAddressOf } from './account-notice.ts';
import type { Letter, Teller } from './letter.ts';
import { zonesOf } from './seen-alerts.ts';

const MAP_ID = 'map';

/** Mails by the servers of the channels; the connections of a server are kept until it is set to something else. */
export class EmailTeller implements Teller, Disposable {
  readonly #domain: string;
  readonly #maps: Pick<AlertMaps, 'find'>;
  readonly #senders = new Map<string, { readonly version: number; readonly sender: MailSender }>();

  /** @param publicUrl of the console, whose host is in the id of each mail */
  constructor(publicUrl: string, maps: Pick<AlertMaps, 'find'>) {
    this.#maps = maps;
    this.#domain = new URL(publicUrl).hostname.replace(/[^A-Za-z0-9.-]/g, '') || 'localhost';
  }

  async tell(channel: StoredChannel, letter: Letter): Promise<Sent> {
    const configuration = configurationOf(channel);
    const [delivery] = letter.deliveries;
    const address = accountAddressOf(delivery) ?? delivery.subscriber?.email;
    const to = configuration.to.length > 0 ? configuration.to : address === undefined ? [] : [address];
    if (to.length === 0)
      return failed('the account has no confirmed email address: add one in Settings, Profile or People', 'recipient', {
        isFinal: true,
      });
    const from = { name: 'Telltale', address: configuration.from };
    const images = await this.#drawMap(letter);
    const mail = this.#write(letter, images?.[0]?.id);
    return await this.#open(channel).send({
      id: letter.id,
      domain: this.#domain,
      from,
      to,
      ...mail,
      ...(images !== undefined && { images }),
      leaveUrl: letter.leaveUrl,
    });
  }

  async check(channel: StoredChannel): Promise<Sent> {
    return await this.#open(channel).check();
  }

  [Symbol.dispose](): void {
    for (const { sender } of this.#senders.values()) sender[Symbol.dispose]();
    this.#senders.clear();
  }

  /** Of one earthquake that is not over. Whoever has no account sees nobody's devices. */
  async #drawMap({ news, deliveries: [first] }: Letter): Promise<Mail['images']> {
    const [only, ...others] = news;
    if (only === undefined || others.length > 0 || first.purpose === 'summary' || only.places.length === 0)
      return undefined;
    // Without its map it says the same.
    const png = await this.#maps.find(only.alert, zonesOf(first)).catch(() => undefined);
    return png && [{ id: MAP_ID, name: 'map.png', png }];
  }

  #write(letter: Letter, mapId: string | undefined): WrittenMail {
    const { deliveries, news, language, notice } = letter;
    const [first] = deliveries;
    const frame: MailFrame = {
      ...{ language, timeZone: first.time_zone, sentMs: Date.now(), leaveUrl: letter.leaveUrl },
      reason: first.route_name ? TEXTS[language].youGet(first.route_name) : '',
      mapId,
    };
    if (notice !== undefined) return writeNoticeMail(notice, frame);
    const [only] = news;
    if (only === undefined) throw new Error('a letter says something');
    return news.length === 1 && first.purpose !== 'summary'
      ? writeAlertMail(only, frame)
      : writeSummaryMail(news, frame);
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
