import { html } from '../../../platform/sending/mail/html.ts';
import type { AlertNews } from './alert-news.ts';
import type { MailFrame, WrittenMail } from './alert-mail.ts';
import { FONT, footer, heading, inkOf, link, mailPage } from './mail-styles.ts';
import { namesPlaces, placeCredit } from './place-credit.ts';
import { formatTime, TEXTS } from './texts.ts';

const MOST_SHOWN = 100;

/** Several alerts in one mail, the newest first. Exercises among them say so each; when all are, the subject does. */
export function writeSummaryMail(all: readonly AlertNews[], frame: MailFrame): WrittenMail {
  const { language, timeZone, sentMs, reason, leaveUrl } = frame;
  const texts = TEXTS[language];
  const isReal = all.some(({ alert }) => alert.status === 'Actual');
  const count = texts.summary(all.length);
  const subject = isReal
    ? count
    : `${all.every(({ alert }) => alert.status === 'Test') ? texts.test : texts.exercise}: ${count}`;
  const shown = [...all].sort((a, b) => b.alert.began_at.localeCompare(a.alert.began_at)).slice(0, MOST_SHOWN);
  const left = all.length - shown.length;
  const credit = placeCredit(shown.some(namesPlaces), language);
  const text = [
    `${subject}.`,
    ...shown.map(({ began, severity, title, url }) => `${began}  ${severity}: ${title}\n${url}`),
    ...(left === 0 ? [] : [`+ ${left}`]),
    [
      '-- ',
      `${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}`,
      ...(leaveUrl === undefined ? [] : [`${texts.stop}: ${leaveUrl}`]),
      ...credit.text,
    ].join('\n'),
  ].join('\n\n');
  const rows = shown.map(({ alert, began, severity, title, url }) => {
    const { ink } = inkOf(alert.status, alert.severity);
    return html`<tr>
      <td class="rule" style="padding:10px 20px;border-top:1px solid #dde1e5;${FONT}font-size:15px;line-height:20px">
        ${link(title, url)}<br /><span class="ink" style="color:${ink};font-size:13px">${severity}</span>
        <span class="t2" style="color:#5a6570;font-size:13px">${began}</span>
      </td>
    </tr>`;
  });
  const page = mailPage({
    ...{ language, title: subject, preview: shown.map(({ title }) => title).join(', ') },
    rows: [
      html`<tr>
        <td style="padding:20px">${heading(subject)}</td>
      </tr>`,
      ...rows,
      footer([
        html`${texts.sentAt(formatTime(sentMs, timeZone, language))} ${reason}${left === 0 ? '' : ` + ${left}`}`,
        html`${leaveUrl === undefined ? undefined : link(texts.stop, leaveUrl)}`,
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${text}\n`, html: page };
}
