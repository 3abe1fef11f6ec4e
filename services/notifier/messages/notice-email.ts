import { html } from '../../../platform/sending/mail/html.ts';
import type { EmailContext, RenderedEmail } from './alert-email.ts';
import { formatTime } from './format.ts';
import {
  emailButton,
  emailButtonRow,
  emailFooter,
  emailHeading,
  emailLink,
  renderEmailLayout,
  exerciseBanner,
  emailParagraph,
} from './email-layout.ts';
import { noticeSubject, exerciseDisclaimer, type SystemNotice } from './notice.ts';
import { placeNameAttribution } from './place-credit.ts';
import { NOTIFICATION_TEXTS } from './texts.ts';

export function renderNoticeEmail(
  notice: SystemNotice,
  { language, timeZone, sentMs, unsubscribeUrl }: EmailContext,
): RenderedEmail {
  const { status, text, action } = notice;
  const texts = NOTIFICATION_TEXTS[language];
  const subject = noticeSubject(notice, language);
  const sent = texts.sentAt(formatTime(sentMs, timeZone, language));
  const warning = exerciseDisclaimer(status, language);
  const credit = placeNameAttribution(notice.hasPlaceNames === true, language);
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
  const page = renderEmailLayout({
    language,
    title: subject,
    preview: warning ?? text,
    rows: [
      ...(warning === undefined ? [] : [exerciseBanner(warning)]),
      html`<tr>
        <td style="padding:20px 20px 0">${emailHeading(subject)}${text.split('\n\n').map(emailParagraph)}</td>
      </tr>`,
      ...(action === undefined ? [] : [emailButtonRow([emailButton(action.text, action.url, true)])]),
      emailFooter([
        html`${sent}`,
        ...(unsubscribeUrl === undefined ? [] : [emailLink(texts.unsubscribe, unsubscribeUrl)]),
        ...credit.html,
      ]),
    ],
  });
  return { subject, text: `${blocks.filter((block) => block !== undefined).join('\n\n')}\n`, html: page };
}
