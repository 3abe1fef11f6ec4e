import { html } from '../../../platform/sending/mail/html.ts';
import type { EmailContext, RenderedEmail } from './alert-email.ts';
import { formatTime } from './format.ts';
import { button, buttons, footer, heading, link, renderEmailPage, exerciseBanner, paragraph } from './email-layout.ts';
import { noticeSubject, exerciseDisclaimer, type Notice } from './notice.ts';
import { placeCredit } from './place-credit.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

export function renderNoticeEmail(
  notice: Notice,
  { language, timeZone, sentMs, unsubscribeUrl }: EmailContext,
): RenderedEmail {
  const { status, text, action } = notice;
  const texts = NOTIFICATION_TEXTS[language];
  const subject = noticeSubject(notice, language);
  const sent = texts.sentAt(formatTime(sentMs, timeZone, language));
  const warning = exerciseDisclaimer(status, language);
  const credit = placeCredit(notice.hasPlaceNames === true, language);
  const blocks = [
    warning?.toUpperCase(),
    `${subject}.`,
    text,
    action && `${action.text}:\n${action.url}`,
    [
      '-- ',
      sent,
      ...(unsubscribeUrl === undefined ? [] : [`${texts.unsubscribe}: ${unsubscribeUrl}`]),
      ...credit.text,
    ].join('\n'),
  ];
  const page = renderEmailPage({
    ...{ language, title: subject, preview: warning ?? text },
    rows: [
      ...(warning === undefined ? [] : [exerciseBanner(warning)]),
      html`<tr>
        <td style="padding:20px 20px 0">${heading(subject)}${text.split('\n\n').map(paragraph)}</td>
      </tr>`,
      ...(action === undefined ? [] : [buttons([button(action.text, action.url, true)])]),
      footer([
        html`${sent}`,
        ...(unsubscribeUrl === undefined ? [] : [link(texts.unsubscribe, unsubscribeUrl)]),
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${blocks.filter((block) => block !== undefined).join('\n\n')}\n`, html: page };
}
