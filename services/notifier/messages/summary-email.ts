import { html } from '../../../platform/sending/mail/html.ts';
import type { EmailContext, RenderedEmail } from './alert-email.ts';
import type { AlertMessageContent } from './alert-content.ts';
import { formatTime, joinNonEmpty } from './format.ts';
import { EMAIL_FONT, emailFooter, emailHeading, contentStyleOf, emailLink, renderEmailLayout } from './email-layout.ts';
import { mentionsPlaceNames, placeNameAttribution } from './place-credit.ts';
import { summaryTitle, sortAlertsByPriority } from './summary-title.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

const MAX_LISTED = 100;

/** Renders several alerts as one email, most severe first. */
export function renderSummaryEmail(all: readonly AlertMessageContent[], frame: EmailContext): RenderedEmail {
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
  const blocks = [
    texts.summary(all.length),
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
        <td style="padding:20px">${emailHeading(texts.summary(all.length))}</td>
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
