import { html, type Html } from '../../../platform/sending/mail/html.ts';
import { arrivalHead, describePlaces, type AlertNews } from './alert-news.ts';
import {
  button,
  buttons,
  FONT,
  footer,
  heading,
  inkOf,
  link,
  mailPage,
  notRealBand,
  paragraph,
} from './mail-styles.ts';
import { warningOf } from './notice.ts';
import { namesPlaces, placeCredit } from './place-credit.ts';
import { formatTime, TEXTS, type Language } from './texts.ts';

export interface WrittenMail {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

export interface MailFrame {
  readonly language: Language;
  readonly timeZone: string;
  readonly sentMs: number;
  /** Why somebody gets it. */
  readonly reason: string;
  /** Where it can be ended; undefined for what nobody can leave. */
  readonly leaveUrl: string | undefined;
  /** Of the map, when one is attached. */
  readonly mapId?: string | undefined;
}

/** What has happened, and at what time it arrives where. No countdown: a mail is read late. */
export function writeAlertMail(news: AlertNews, frame: MailFrame): WrittenMail {
  const { alert, title, severity } = news;
  const isReal = alert.status === 'Actual';
  const subject = isReal && alert.state !== 'cancelled' ? `${title}, ${severity.toLowerCase()}` : title;
  return { subject, text: writeText(news, frame), html: writeHtml(news, frame) };
}

function writeText(news: AlertNews, { language, timeZone, sentMs, reason, leaveUrl }: MailFrame): string {
  const texts = TEXTS[language];
  const { alert, title, severity, began, remark, proof, places, url, canTake } = news;
  const warning = warningOf(alert.status, language);
  const head =
    warning === undefined
      ? `${severity.toUpperCase()}. ${title}, ${texts.beganAt(began)}.`
      : `${warning.toUpperCase()}\n\n${title}.`;
  const blocks = [
    head,
    remark,
    places.length === 0
      ? undefined
      : [
          `${arrivalHead(news, timeZone, language)}:`,
          ...describePlaces(places, timeZone, language).map((line) => `  ${line}`),
        ].join('\n'),
    canTake ? `${texts.onIt}:\n${url}#take` : undefined,
    warning === undefined ? proof : undefined,
    `${texts.why}\n${url}`,
    [
      '-- ',
      `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`,
      ...(leaveUrl === undefined ? [] : [`${texts.stop}: ${leaveUrl}`]),
      ...placeCredit(namesPlaces(news), language).text,
    ].join('\n'),
  ];
  return `${blocks.filter((block) => block !== undefined).join('\n\n')}\n`;
}

function writeHtml(news: AlertNews, frame: MailFrame): string {
  const { language, timeZone, sentMs, reason, leaveUrl, mapId } = frame;
  const texts = TEXTS[language];
  const { alert, title, proof, remark, url, canTake } = news;
  const why = link(texts.stop, leaveUrl ?? '');
  return mailPage({
    language,
    title,
    preview: warningOf(alert.status, language) ?? describePlaces(news.places, timeZone, language).join(', '),
    rows: [
      band(news, language),
      html`<tr>
        <td style="padding:20px 20px 0">
          ${heading(title)}${[remark, proof].flatMap((text) => (text === undefined ? [] : paragraph(text)))}
        </td>
      </tr>`,
      ...arrivals(news, frame),
      buttons([...(canTake ? [button(texts.onIt, `${url}#take`, true)] : []), button(texts.why, url, !canTake)]),
      ...(mapId === undefined
        ? []
        : [
            html`<tr>
              <td style="padding:20px 20px 0">
                <img
                  src="cid:${mapId}"
                  width="520"
                  alt="${texts.map}"
                  style="display:block;width:100%;max-width:520px;height:auto;border:0"
                />
              </td>
            </tr>`,
          ]),
      footer([
        html`${texts.sentAt(formatTime(sentMs, timeZone, language))} ${texts.later}`,
        html`${reason} ${leaveUrl === undefined ? undefined : why}`,
        ...placeCredit(namesPlaces(news), language).html,
      ]),
    ],
  });
}

function band(news: AlertNews, language: Language): Html {
  const { alert, severity, began } = news;
  const { fill, shape } = inkOf(alert.status, alert.severity);
  const texts = TEXTS[language];
  const warning = warningOf(alert.status, language);
  if (warning !== undefined) return notRealBand(warning);
  return html`<tr>
    <td
      bgcolor="${fill}"
      style="padding:8px 20px;background:${fill};color:#ffffff;${FONT}font-size:14px;line-height:20px;font-weight:600"
    >
      <span aria-hidden="true">${shape}</span>&nbsp; ${severity} &nbsp;<span style="font-weight:400"
        >${texts.beganAt(began)}</span
      >
    </td>
  </tr>`;
}

function arrivals(news: AlertNews, { timeZone, language }: MailFrame): readonly Html[] {
  const { places, alert } = news;
  if (places.length === 0) return [];
  const { ink } = inkOf(alert.status, alert.severity);
  const cell = html`padding:8px 0;border-top:1px solid #dde1e5;${FONT}font-size:15px;line-height:20px`;
  const rows = places.map(
    ({ name, atMs }) =>
      html`<tr>
        <td class="t1 rule" style="${cell};color:#12161a">${name}</td>
        <td align="right" class="ink rule" style="${cell};color:${ink};font-weight:600">
          ${formatTime(atMs, timeZone, language, false)}
        </td>
      </tr>`,
  );
  return [
    html`<tr>
      <td style="padding:16px 20px 0">
        <table width="100%" cellpadding="0" cellspacing="0" border="0" style="border-collapse:collapse">
          <tr>
            <th
              colspan="2"
              align="left"
              class="t2"
              style="padding:0 0 6px;color:#5a6570;${FONT}font-size:13px;line-height:18px;font-weight:500"
            >
              ${arrivalHead(news, timeZone, language)}
            </th>
          </tr>
          ${rows}
        </table>
      </td>
    </tr>`,
  ];
}
