import type { Message } from '../messages/message.ts';
import { subjectOf } from '../messages/notice.ts';
import { TEXTS } from '../messages/texts.ts';

/** What the service worker of the console shows. */
export interface PushBody {
  readonly id: string;
  /** Begins with the word of an exercise or a test. */
  readonly title: string;
  readonly body: string;
  /** In the console; an address below it, or a whole one. */
  readonly url: string;
  readonly status: 'Actual' | 'Exercise' | 'Test';
}

export function writePushBody({ id, news, language, notice }: Message): PushBody {
  const texts = TEXTS[language];
  const [only] = news;
  if (notice !== undefined) {
    const { status = 'Actual', text: body, action } = notice;
    return { id, title: subjectOf(notice, language), body, url: action?.url ?? '/', status };
  }
  if (only === undefined) throw new Error('a message needs an alert or a notice');
  const { alert, title, severity, began, proof, remark } = only;
  const status = news.some((each) => each.alert.status === 'Actual') ? 'Actual' : alert.status;
  if (news.length > 1) {
    const word = status === 'Actual' ? '' : `${status === 'Test' ? texts.test : texts.exercise}: `;
    const body = news
      .map((each) => each.title)
      .join('\n')
      .slice(0, 1000);
    return { id, title: `${word}${texts.summary(news.length)}`, body, url: '/alerts', status };
  }
  const body = [`${severity}, ${began}.`, remark, proof].filter((part) => part !== undefined).join(' ');
  return { id, title, body, url: `/alerts/${alert.id}`, status };
}
