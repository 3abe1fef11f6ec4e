import { html } from '../../../platform/sending/mail/html.ts';
import type { MailFrame, WrittenMail } from './alert-mail.ts';
import type { AlertNews } from './alert-news.ts';
import { formatTime, joinPresent } from './format.ts';
import { ENDED, FONT, footer, heading, inkOf, link, mailPage } from './mail-styles.ts';
import { namesPlaces, placeCredit } from './place-credit.ts';
import { summaryTitle, worstFirst } from './summary-title.ts';
import { TEXTS } from './texts.ts';

const MAX_LISTED = 100;

/** Several alerts in one email, the worst first. */
export function writeSummaryMail(all: readonly AlertNews[], frame: MailFrame): WrittenMail {
  const { language, timeZone, sentMs, reason, leaveUrl } = frame;
  const texts = TEXTS[language];
  const subject = summaryTitle(all, language);
  const shown = worstFirst(all).slice(0, MAX_LISTED);
  const rest = all.length > shown.length ? texts.notListed(all.length - shown.length) : undefined;
  const sent = `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`;
  const credit = placeCredit(shown.some(namesPlaces), language);
  const blocks = [
    texts.summary(all.length),
    ...shown.map(({ title, text, url }) => `${title}\n${text}\n${url}`),
    rest,
    ['-- ', sent, ...(leaveUrl === undefined ? [] : [`${texts.stop}: ${leaveUrl}`]), ...credit.text].join('\n'),
  ];
  const rows = shown.map(({ alert, outcome, title, text, url }) => {
    const { fill } = outcome === undefined ? inkOf(alert.status, alert.severity) : ENDED;
    const cell = html`padding:10px 16px;border-top:1px solid #dde1e5;border-left:4px solid ${fill}`;
    return html`<tr>
      <td style="${cell};${FONT}font-size:15px;line-height:20px">
        ${link(title, url)}
        ${text.split('\n').map((line) => html`<br /><span class="t2" style="color:#434d57;font-size:13px">${line}</span>`)}
      </td>
    </tr>`;
  });
  const page = mailPage({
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
        html`${leaveUrl === undefined ? undefined : link(texts.stop, leaveUrl)}`,
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${joinPresent(blocks, '\n\n')}\n`, html: page };
}
