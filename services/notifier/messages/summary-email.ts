import { html } from '../../../platform/sending/mail/html.ts';
import type { EmailContext, RenderedEmail } from './alert-email.ts';
import type { AlertContent } from './alert-content.ts';
import { formatTime, joinPresent } from './format.ts';
import { ENDED_STYLE, EMAIL_FONT, footer, heading, alertStyleOf, link, renderEmailPage } from './email-layout.ts';
import { namesPlaces, placeCredit } from './place-credit.ts';
import { summaryTitle, sortByImportance } from './summary-title.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

const MAX_LISTED = 100;

/** Renders several alerts as one email, most severe first. */
export function renderSummaryEmail(all: readonly AlertContent[], frame: EmailContext): RenderedEmail {
  const { language, timeZone, sentMs, reason, unsubscribeUrl } = frame;
  const texts = NOTIFICATION_TEXTS[language];
  const subject = summaryTitle(all, language);
  const shown = sortByImportance(all).slice(0, MAX_LISTED);
  const rest = all.length > shown.length ? texts.notListed(all.length - shown.length) : undefined;
  const sent = `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`;
  const credit = placeCredit(shown.some(namesPlaces), language);
  const blocks = [
    texts.summary(all.length),
    ...shown.map(({ title, text, url }) => `${title}\n${text}\n${url}`),
    rest,
    [
      '-- ',
      sent,
      ...(unsubscribeUrl === undefined ? [] : [`${texts.unsubscribe}: ${unsubscribeUrl}`]),
      ...credit.text,
    ].join('\n'),
  ];
  const rows = shown.map(({ alert, outcome, title, text, url }) => {
    const { fill } = outcome === undefined ? alertStyleOf(alert.status, alert.severity) : ENDED_STYLE;
    const cell = html`padding:10px 16px;border-top:1px solid #dde1e5;border-left:4px solid ${fill}`;
    return html`<tr>
      <td style="${cell};${EMAIL_FONT}font-size:15px;line-height:20px">
        ${link(title, url)}
        ${text.split('\n').map((line) => html`<br /><span class="t2" style="color:#434d57;font-size:13px">${line}</span>`)}
      </td>
    </tr>`;
  });
  const page = renderEmailPage({
    language,
    title: subject,
    preview: shown.map(({ title }) => title).join(', '),
    rows: [
      html`<tr>
        <td style="padding:20px">${heading(texts.summary(all.length))}</td>
      </tr>`,
      ...rows,
      footer([
        html`${joinPresent([rest, sent], ' ')}`,
        html`${unsubscribeUrl === undefined ? undefined : link(texts.unsubscribe, unsubscribeUrl)}`,
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${joinPresent(blocks, '\n\n')}\n`, html: page };
}
