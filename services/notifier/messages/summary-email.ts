import { html } from '../../../platform/sending/mail/html.ts';
import type { EmailContext, RenderedEmail } from './alert-email.ts';
import type { AlertMessageContent } from './alert-content.ts';
import { ALERT_TEXTS } from './alert-texts.ts';
import { isFollowUpReason } from './describe-state.ts';
import { formatTime, joinNonEmpty } from './format.ts';
import {
  EMAIL_FONT,
  emailButton,
  emailButtonRow,
  emailFooter,
  emailHeading,
  contentStyleOf,
  emailLink,
  renderEmailLayout,
} from './email-layout.ts';
import { mentionsPlaceNames, placeNameAttribution } from './place-credit.ts';
import { summaryTitle, sortAlertsByPriority } from './summary-title.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

const MAX_LISTED = 100;

/** Renders several alerts as one email, the gravest first. */
export function renderSummaryEmail(
  all: readonly AlertMessageContent[],
  frame: EmailContext,
  acknowledgeUrl?: string,
): RenderedEmail {
  const { language, timeZone, sentMs, reason, unsubscribeUrl } = frame;
  const texts = NOTIFICATION_TEXTS[language];
  const subject = summaryTitle(all, language);
  const shown = sortAlertsByPriority(all).slice(0, MAX_LISTED);
  const rest = all.length > shown.length ? texts.notListed(all.length - shown.length) : undefined;
  const sent = `${texts.sentAt(formatTime(sentMs, timeZone, language, true, 'minute'))} ${reason}`;
  const credit = placeNameAttribution(
    shown.some((each) => mentionsPlaceNames(each, language)),
    language,
  );
  const [followUp] = shown.map((each) => each.reason).filter(isFollowUpReason);
  const heading = joinNonEmpty(
    [followUp && ALERT_TEXTS[language].subjectPrefixes[followUp], texts.summary(all.length)],
    ': ',
  );
  const action = all.length > 1 ? texts.acknowledgeAll : texts.acknowledge;
  const blocks = [
    heading,
    acknowledgeUrl && `${action}:\n${acknowledgeUrl}`,
    ...shown.map(({ title, text, url, link }) => `${title}\n${text}\n${link?.pageUrl ?? url}`),
    rest,
    [
      '-- ',
      sent,
      ...(unsubscribeUrl === undefined ? [] : [`${texts.unsubscribe}: ${unsubscribeUrl}`]),
      ...credit.text,
    ].join('\n'),
  ];
  const rows = shown.map((content) => {
    const { title, text, url, link } = content;
    const { fill } = contentStyleOf(content);
    const cell = html`padding:10px 16px;border-top:1px solid #dde1e5;border-left:4px solid ${fill}`;
    return html`<tr>
      <td style="${cell};${EMAIL_FONT}font-size:15px;line-height:20px">
        ${emailLink(title, link?.pageUrl ?? url)}
        ${text.split('\n').map((line) => html`<br /><span class="t2" style="color:#434d57;font-size:13px">${line}</span>`)}
      </td>
    </tr>`;
  });
  const page = renderEmailLayout({
    language,
    title: subject,
    preview: shown.map(({ title }) => title).join(', '),
    rows: [
      html`<tr>
        <td style="padding:20px 20px 0">${emailHeading(heading)}</td>
      </tr>`,
      ...(acknowledgeUrl === undefined ? [] : [emailButtonRow([emailButton(action, acknowledgeUrl, true)])]),
      html`<tr>
        <td height="20"></td>
      </tr>`,
      ...rows,
      emailFooter([
        html`${joinNonEmpty([rest, sent], ' ')}`,
        html`${unsubscribeUrl === undefined ? undefined : emailLink(texts.unsubscribe, unsubscribeUrl)}`,
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${joinNonEmpty(blocks, '\n\n')}\n`, html: page };
}
