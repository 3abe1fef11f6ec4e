import { html, type Html } from '../../../platform/sending/mail/html.ts';
import { writeBody, type AlertNews } from './alert-news.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { describeLevels, describeShaking, summariseShaking } from './describe-shaking.ts';
import { titleOf } from './describe-state.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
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

export interface AttachedMap {
  /** Its Content-ID. */
  readonly id: string;
  /** The intensity classes that it has rings for. */
  readonly classes: readonly number[];
}

export interface MailFrame {
  readonly language: Language;
  readonly timeZone: string;
  readonly sentMs: number;
  /** Why the recipient gets it. */
  readonly reason: string;
  /** Unsubscribe link, if there is one. */
  readonly leaveUrl: string | undefined;
  readonly map?: AttachedMap | undefined;
}

/** Countdowns count from `sentMs`, and have the clock time beside them: an email may be read late. */
export function writeAlertMail(news: AlertNews, frame: MailFrame): WrittenMail {
  const timed = news.isWarning ? { ...news, text: writeBody(news, { ...frame, withClock: true }) } : news;
  return { subject: writeSubject(news, frame.language), text: writeText(timed, frame), html: writeHtml(timed, frame) };
}

function writeSubject(news: AlertNews, language: Language): string {
  const { alert, title, severity, reason, earthquake, isWarning, otherActive } = news;
  if (alert.state !== 'active') return joinPresent([title, otherActive], '. ');
  const subject =
    reason === 'reminder' || reason === 'escalation'
      ? titleOf(alert, ALERT_TEXTS[language].subjectPrefixes[reason], language)
      : title;
  const estimate = isWarning && earthquake ? summariseShaking(earthquake, language) : '';
  if (estimate !== '') return `${subject}: ${estimate}`;
  // Beside an intensity, "severe" would be read as the shaking to expect.
  return alert.status === 'Actual' && alert.shaking === undefined ? `${subject}, ${severity.toLowerCase()}` : subject;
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
  const { language, timeZone, sentMs, reason, leaveUrl, map } = frame;
  const texts = TEXTS[language];
  const { title, proof, remark, course, instruction, url, canTake, earthquake, isWarning, disclaimer } = news;
  const [headline, ...places] = earthquake ? describeShaking(earthquake, isWarning, { ...frame, withClock: true }) : [];
  const paragraphs = (...all: readonly (string | undefined)[]) => all.flatMap((text) => (text ? paragraph(text) : []));
  const action = instruction ? [emphasis(instruction)] : [];
  const body = isWarning
    ? [...action, emphasis(headline ?? ''), ...paragraphs(remark, ...places, proof)]
    : [...paragraphs(remark, headline, ...places, course, proof), ...action];
  return mailPage({
    language,
    title,
    preview: news.text.slice(0, PREVIEW_LENGTH),
    rows: [
      band(news, language),
      html`<tr>
        <td style="padding:20px 20px 0">${heading(title)}${body}</td>
      </tr>`,
      buttons([
        ...(canTake ? [button(texts.acknowledge, `${url}#take`, true)] : []),
        button(texts.details, url, !canTake),
      ]),
      ...(map === undefined
        ? []
        : [
            html`<tr>
              <td style="padding:20px 20px 0">
                <img
                  src="cid:${map.id}"
                  width="520"
                  alt="${EARTHQUAKE_TEXTS[language].mapAlt}"
                  style="display:block;width:100%;max-width:520px;height:auto;border:0"
                />
                ${paragraph(captionOf(map, news, language))}
              </td>
            </tr>`,
          ]),
      footer([
        ...(disclaimer === undefined ? [] : [html`${disclaimer}`]),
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

function captionOf({ classes }: AttachedMap, { earthquake }: AlertNews, language: Language): string {
  const texts = EARTHQUAKE_TEXTS[language];
  const rings = classes.length > 0 ? texts.mapRings(describeLevels(classes, language)) : undefined;
  return joinPresent([rings, earthquake?.isLocated === true ? texts.mapEpicentre : undefined], ' ');
}
