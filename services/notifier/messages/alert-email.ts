import { html, type SafeHtml } from '../../../platform/sending/mail/html.ts';
import { renderAlertBody, type AlertMessageContent } from './alert-content.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { formatIntensityClasses, formatExpectedShakingLines, summariseShaking } from './describe-shaking.ts';
import { followUpTitle, isFollowUpReason } from './describe-state.ts';
import { EARTHQUAKE_TEXTS } from './earthquake-texts.ts';
import { formatTime, joinNonEmpty } from './format.ts';
import {
  emailButton,
  emailButtonRow,
  EMAIL_FONT,
  emailCallout,
  ENDED_ALERT_STYLE,
  emailFooter,
  emailHeading,
  alertStyleOf,
  emailLink,
  renderEmailLayout,
  exerciseBanner,
  emailParagraph,
} from './email-layout.ts';
import { exerciseDisclaimer } from './notice.ts';
import { mentionsPlaceNames, placeNameAttribution } from './place-credit.ts';
import { isFullAlert } from './recipient-alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

const PREVIEW_LENGTH = 200;

export interface RenderedEmail {
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

export interface AttachedMap {
  /** Content-ID of the attached image. */
  readonly id: string;
  /** The intensity classes that the map has rings for. */
  readonly classes: readonly number[];
}

export interface EmailContext {
  readonly language: Language;
  readonly timeZone: string;
  readonly sentMs: number;
  /** Footer text that explains why the recipient gets the email. */
  readonly reason: string;
  readonly unsubscribeUrl: string | undefined;
  /** Personal link that acknowledges the alert without a sign-in, if the route allows it. */
  readonly acknowledgeUrl?: string | undefined;
  readonly map?: AttachedMap | undefined;
}

/** Renders an alert email. Countdowns start at `sentMs` and include the clock time, as an email may be read late. */
export function renderAlertEmail(content: AlertMessageContent, frame: EmailContext): RenderedEmail {
  const timed = content.isWarning
    ? { ...content, text: renderAlertBody(content, { ...frame, withClock: true }) }
    : content;
  return {
    subject: writeSubject(content, frame),
    text: writeText(timed, frame),
    html: writeHtml(timed, frame),
  };
}

function writeSubject(content: AlertMessageContent, frame: EmailContext): string {
  const { language } = frame;
  const { alert, title, severity, reason, earthquake, isWarning, otherActive } = content;
  if (alert.state !== 'active') return joinNonEmpty([title, otherActive], '. ');
  const subject = followUpTitle(content, language) ?? title;
  if (content.marking === 'Drill') return joinNonEmpty([subject, content.instruction], '. ');
  const estimate =
    isWarning && earthquake ? summariseShaking(earthquake, { ...frame, isFollowUp: isFollowUpReason(reason) }) : '';
  if (estimate !== '') return `${subject}: ${estimate}`;
  // Omit the severity next to an intensity: "severe" would be read as the expected shaking.
  return alert.status === 'Actual' && alert.shaking === undefined ? `${subject}, ${severity.toLowerCase()}` : subject;
}

function writeText(
  content: AlertMessageContent,
  { language, timeZone, sentMs, reason, unsubscribeUrl, acknowledgeUrl }: EmailContext,
): string {
  const texts = NOTIFICATION_TEXTS[language];
  const { title, text, url, canAcknowledge } = content;
  const blocks = [
    title,
    text,
    canAcknowledge ? `${texts.acknowledge}:\n${acknowledgeUrl ?? `${url}#take`}` : undefined,
    `${texts.details}:\n${url}`,
    [
      '-- ',
      `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`,
      ...(unsubscribeUrl === undefined ? [] : [`${texts.unsubscribe}: ${unsubscribeUrl}`]),
      ...placeNameAttribution(mentionsPlaceNames(content, language), language).text,
    ].join('\n'),
  ];
  return `${joinNonEmpty(blocks, '\n\n')}\n`;
}

function writeHtml(content: AlertMessageContent, frame: EmailContext): string {
  const { language, timeZone, sentMs, reason, unsubscribeUrl, map } = frame;
  const texts = NOTIFICATION_TEXTS[language];
  const { title, evidenceText, remark, timeline, instruction, url, canAcknowledge, earthquake, isWarning, disclaimer } =
    content;
  const [headline, ...places] = earthquake
    ? formatExpectedShakingLines(earthquake, isWarning, {
        ...frame,
        withClock: true,
        isFollowUp: isFollowUpReason(content.reason),
      })
    : [];
  const paragraphs = (...all: readonly (string | undefined)[]) =>
    all.flatMap((text) => (text ? emailParagraph(text) : []));
  const action = instruction ? [emailCallout(instruction)] : [];
  const { nextSteps } = content;
  const next =
    nextSteps.length === 0 ? [] : [emailCallout(EARTHQUAKE_TEXTS[language].whatNext), ...paragraphs(...nextSteps)];
  const body = isWarning
    ? [...action, emailCallout(headline ?? ''), ...paragraphs(remark, ...places, evidenceText)]
    : [...paragraphs(remark, headline, ...places, timeline, evidenceText), ...action, ...next];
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
        ...(canAcknowledge ? [emailButton(texts.acknowledge, frame.acknowledgeUrl ?? `${url}#take`, true)] : []),
        emailButton(texts.details, url, !canAcknowledge),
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
                ${emailParagraph(captionOf(map, content, language))}
              </td>
            </tr>`,
          ]),
      emailFooter([
        ...(disclaimer === undefined ? [] : [html`${disclaimer}`]),
        html`${texts.sentAt(formatTime(sentMs, timeZone, language))} ${texts.notUpdated}`,
        html`${reason} ${unsubscribeUrl === undefined ? undefined : emailLink(texts.unsubscribe, unsubscribeUrl)}`,
        ...placeNameAttribution(mentionsPlaceNames(content, language), language).html,
      ]),
    ],
  });
}

function banner(content: AlertMessageContent, language: Language): SafeHtml {
  const { alert, severity, began, outcome } = content;
  const { fill, shape } = outcome === undefined ? alertStyleOf(alert.status, alert.severity) : ENDED_ALERT_STYLE;
  const warning = exerciseDisclaimer(content.marking, language);
  if (warning !== undefined) return exerciseBanner(warning);
  const label =
    outcome ??
    html`<span aria-hidden="true">${shape}</span>&nbsp;
      ${isFullAlert(alert) ? severity : EARTHQUAKE_TEXTS[language].warning} &nbsp;<span style="font-weight:400"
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

function captionOf({ classes }: AttachedMap, { earthquake }: AlertMessageContent, language: Language): string {
  const texts = EARTHQUAKE_TEXTS[language];
  const rings = classes.length > 0 ? texts.mapRings(formatIntensityClasses(classes, language)) : undefined;
  return joinNonEmpty([rings, earthquake?.isLocated === true ? texts.mapEpicentre : undefined], ' ');
}
