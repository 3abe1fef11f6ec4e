import { html, type Html } from '../../../platform/sending/mail/html.ts';
import { arrivalHead, type AlertNews } from './alert-news.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { titleOf } from './describe-state.ts';
import { formatTime, joinPresent } from './format.ts';
import {
  button,
  buttons,
  FONT,
  emphasis,
  ENDED,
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
import { TEXTS, type Language } from './texts.ts';

const PREVIEW_LENGTH = 200;

export interface WrittenMail {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

export interface MailFrame {
  readonly language: Language;
  readonly timeZone: string;
  readonly sentMs: number;
  /** Why the recipient gets it. */
  readonly reason: string;
  /** Unsubscribe link, if there is one. */
  readonly leaveUrl: string | undefined;
  /** Content-ID of the attached map. */
  readonly mapId?: string | undefined;
}

/** Arrival times are clock times, not a countdown: an email may be read late. */
export function writeAlertMail(news: AlertNews, frame: MailFrame): WrittenMail {
  return { subject: writeSubject(news, frame.language), text: writeText(news, frame), html: writeHtml(news, frame) };
}

function writeSubject({ alert, title, severity, reason }: AlertNews, language: Language): string {
  if (alert.state !== 'active') return title;
  const subject =
    reason === 'reminder' || reason === 'escalation'
      ? titleOf(alert, ALERT_TEXTS[language].subjectPrefixes[reason], language)
      : title;
  return alert.status === 'Actual' ? `${subject}, ${severity.toLowerCase()}` : subject;
}

function writeText(news: AlertNews, { language, timeZone, sentMs, reason, leaveUrl }: MailFrame): string {
  const texts = TEXTS[language];
  const { title, text, url, canTake } = news;
  const blocks = [
    title,
    text,
    canTake ? `${texts.acknowledge}:\n${url}#take` : undefined,
    `${texts.details}:\n${url}`,
    [
      '-- ',
      `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`,
      ...(leaveUrl === undefined ? [] : [`${texts.stop}: ${leaveUrl}`]),
      ...placeCredit(namesPlaces(news), language).text,
    ].join('\n'),
  ];
  return `${joinPresent(blocks, '\n\n')}\n`;
}

function writeHtml(news: AlertNews, frame: MailFrame): string {
  const { language, timeZone, sentMs, reason, leaveUrl, mapId } = frame;
  const texts = TEXTS[language];
  const { title, proof, remark, course, instruction, url, canTake } = news;
  const facts = [remark, course, proof].flatMap((text) => (text === undefined ? [] : paragraph(text)));
  const action = instruction ? [emphasis(instruction)] : [];
  return mailPage({
    language,
    title,
    preview: news.text.slice(0, PREVIEW_LENGTH),
    rows: [
      band(news, language),
      html`<tr>
        <td style="padding:20px 20px 0">
          ${heading(title)}${news.isWarning ? [...action, ...facts] : [...facts, ...action]}
        </td>
      </tr>`,
      ...arrivals(news, frame),
      buttons([
        ...(canTake ? [button(texts.acknowledge, `${url}#take`, true)] : []),
        button(texts.details, url, !canTake),
      ]),
      ...(mapId === undefined
        ? []
        : [
            html`<tr>
              <td style="padding:20px 20px 0">
                <img
                  src="cid:${mapId}"
                  width="520"
                  alt="${texts.mapAlt}"
                  style="display:block;width:100%;max-width:520px;height:auto;border:0"
                />
                ${paragraph(texts.mapCaption)}
              </td>
            </tr>`,
          ]),
      footer([
        html`${texts.sentAt(formatTime(sentMs, timeZone, language))} ${texts.later}`,
        html`${reason} ${leaveUrl === undefined ? undefined : link(texts.stop, leaveUrl)}`,
        ...placeCredit(namesPlaces(news), language).html,
      ]),
    ],
  });
}

function band(news: AlertNews, language: Language): Html {
  const { alert, severity, began, outcome } = news;
  const { fill, shape } = outcome === undefined ? inkOf(alert.status, alert.severity) : ENDED;
  const warning = warningOf(alert.status, language);
  if (warning !== undefined) return notRealBand(warning);
  const label =
    outcome ??
    html`<span aria-hidden="true">${shape}</span>&nbsp; ${severity} &nbsp;<span style="font-weight:400"
        >${ALERT_TEXTS[language].beganAt(began)}</span
      >`;
  return html`<tr>
    <td
      bgcolor="${fill}"
      style="padding:8px 20px;background:${fill};color:#ffffff;${FONT}font-size:14px;line-height:20px;font-weight:600"
    >
      ${label}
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
              ${arrivalHead(news, { timeZone, language })}
            </th>
          </tr>
          ${rows}
        </table>
      </td>
    </tr>`,
  ];
}
