import { html } from '../../../platform/sending/mail/html.ts';
import type { MailFrame, WrittenMail } from './alert-mail.ts';
import { formatTime } from './format.ts';
import { button, buttons, footer, heading, link, mailPage, notRealBand, paragraph } from './mail-styles.ts';
import { subjectOf, warningOf, type Notice } from './notice.ts';
import { placeCredit } from './place-credit.ts';
import { TEXTS } from './texts.ts';

export function writeNoticeMail(notice: Notice, { language, timeZone, sentMs, leaveUrl }: MailFrame): WrittenMail {
  const { status, text, action } = notice;
  const texts = TEXTS[language];
  const subject = subjectOf(notice, language);
  const sent = texts.sentAt(formatTime(sentMs, timeZone, language));
  const warning = warningOf(status, language);
  const credit = placeCredit(notice.hasPlaceNames === true, language);
  const blocks = [
    warning?.toUpperCase(),
    `${subject}.`,
    text,
    action && `${action.text}:\n${action.url}`,
    ['-- ', sent, ...(leaveUrl === undefined ? [] : [`${texts.stop}: ${leaveUrl}`]), ...credit.text].join('\n'),
  ];
  const page = mailPage({
    ...{ language, title: subject, preview: warning ?? text },
    rows: [
      ...(warning === undefined ? [] : [notRealBand(warning)]),
      html`<tr>
        <td style="padding:20px 20px 0">${heading(subject)}${text.split('\n\n').map(paragraph)}</td>
      </tr>`,
      ...(action === undefined ? [] : [buttons([button(action.text, action.url, true)])]),
      footer([html`${sent}`, ...(leaveUrl === undefined ? [] : [link(texts.stop, leaveUrl)]), ...credit.html]),
    ],
  });
  return { subject, text: `${blocks.filter((block) => block !== undefined).join('\n\n')}\n`, html: page };
}
