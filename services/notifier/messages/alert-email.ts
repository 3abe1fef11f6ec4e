import { html, type SafeHtml } from '../../../platform/sending/mail/html.ts';
import { muteUrlOf, type AlertDraft, type AlertMessageContent } from './alert-content.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import type { EmailWording } from './content-slots.ts';
import { formatTime, joinNonEmpty } from './format.ts';
import {
  emailButton,
  emailButtonRow,
  EMAIL_FONT,
  emailCallout,
  emailFooter,
  emailHeading,
  contentStyleOf,
  emailLink,
  renderEmailLayout,
  exerciseBanner,
  emailParagraph,
  emailParagraphs,
} from './email-layout.ts';
import type { RenderedMap } from './message.ts';
import { mentionsPlaceNames, placeNameAttribution } from './place-credit.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

const PREVIEW_LENGTH = 200;

export interface RenderedEmail {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

interface AttachedMap extends Pick<RenderedMap, 'alt' | 'caption'> {
  /** Content-ID of the attached image. */
  readonly id: string;
}

export interface EmailContext {
  readonly language: Language;
  readonly timeZone: string;
  readonly sentMs: number;
  /** Footer text that explains why the recipient gets the email. */
  readonly reason: string;
  readonly unsubscribeUrl: string | undefined;
  readonly map?: AttachedMap | undefined;
}

export function renderAlertEmail(content: AlertMessageContent, frame: EmailContext): RenderedEmail {
  const wording = content.wordEmail?.(frame.sentMs) ?? wordEmail(content);
  const { subject, text, body, sentAt = formatTime(frame.sentMs, frame.timeZone, frame.language) } = wording;
  const worded = { ...content, text };
  return { subject, text: writeText(worded, sentAt, frame), html: writeHtml(worded, body, sentAt, frame) };
}

function wordEmail(content: AlertMessageContent): EmailWording {
  const { text, remark, timeline, evidenceText, instruction } = content;
  const action = instruction ? [emailCallout(instruction)] : [];
  return {
    subject: writeSubject(content),
    text,
    body: [...emailParagraphs(remark, timeline, evidenceText), ...action],
  };
}

export function writeSubject({ alert, title, followUpTitle = title, severity }: AlertDraft): string {
  return alert.state === 'active' && alert.status === 'Actual'
    ? `${followUpTitle}, ${severity.toLowerCase()}`
    : followUpTitle;
}

function writeText(
  content: AlertMessageContent,
  sentAt: string,
  { language, reason, unsubscribeUrl }: EmailContext,
): string {
  const texts = NOTIFICATION_TEXTS[language];
  const { title, text, url, link, canAcknowledge } = content;
  const muteUrl = muteUrlOf(content);
  const blocks = [
    title,
    text,
    canAcknowledge ? `${texts.acknowledge}:\n${link?.pageUrl ?? `${url}#take`}` : undefined,
    `${texts.details}:\n${link?.pageUrl ?? url}`,
    muteUrl && `${texts.mute}:\n${muteUrl}`,
    [
      '-- ',
      `${texts.sentAt(sentAt)} ${reason}`,
      ...(unsubscribeUrl === undefined ? [] : [`${texts.unsubscribe}: ${unsubscribeUrl}`]),
      ...placeNameAttribution(mentionsPlaceNames(content, language), language).text,
    ].join('\n'),
  ];
  return `${joinNonEmpty(blocks, '\n\n')}\n`;
}

function writeHtml(
  content: AlertMessageContent,
  body: EmailWording['body'],
  sentAt: string,
  frame: EmailContext,
): string {
  const { language, reason, unsubscribeUrl, map } = frame;
  const texts = NOTIFICATION_TEXTS[language];
  const { title, url, link, canAcknowledge, disclaimer } = content;
  const muteUrl = muteUrlOf(content);
  return renderEmailLayout({
    language,
    title,
    preview: content.text.slice(0, PREVIEW_LENGTH),
    rows: [
      banner(content, language),
      html`<tr>
        <td style="padding:20px 20px 0">${emailHeading(title)}${body}</td>
      </tr>`,
      emailButtonRow([
        ...(canAcknowledge ? [emailButton(texts.acknowledge, link?.pageUrl ?? `${url}#take`, true)] : []),
        emailButton(texts.details, link?.pageUrl ?? url, !canAcknowledge),
      ]),
      ...(map === undefined
        ? []
        : [
            html`<tr>
              <td style="padding:20px 20px 0">
                <img
                  src="cid:${map.id}"
                  width="520"
                  alt="${map.alt}"
                  style="display:block;width:100%;max-width:520px;height:auto;border:0"
                />
                ${emailParagraph(map.caption)}
              </td>
            </tr>`,
          ]),
      emailFooter([
        ...(muteUrl === undefined ? [] : [emailLink(texts.mute, muteUrl)]),
        ...(disclaimer === undefined ? [] : [html`${disclaimer}`]),
        html`${texts.sentAt(sentAt)} ${texts.notUpdated}`,
        html`${reason} ${unsubscribeUrl === undefined ? undefined : emailLink(texts.unsubscribe, unsubscribeUrl)}`,
        ...placeNameAttribution(mentionsPlaceNames(content, language), language).html,
      ]),
    ],
  });
}

function banner(content: AlertMessageContent, language: Language): SafeHtml {
  const { severity, began, outcome, isAllClear, exerciseNote } = content;
  const { fill, shape } = contentStyleOf(content);
  if (exerciseNote !== undefined) return exerciseBanner(exerciseNote);
  const label =
    (isAllClear === true ? html`<span aria-hidden="true">${shape}</span>&nbsp; ${outcome}` : outcome) ??
    html`<span aria-hidden="true">${shape}</span>&nbsp;
      ${content.bannerLabel === undefined ? severity : content.bannerLabel} &nbsp;<span style="font-weight:400"
        >${ALERT_TEXTS[language].beganAt(began)}</span
      >`;
  return html`<tr>
    <td
      bgcolor="${fill}"
      style="padding:8px 20px;background:${fill};color:#ffffff;${EMAIL_FONT}font-size:14px;line-height:20px;font-weight:600"
    >
      ${label}
    </td>
  </tr>`;
}
