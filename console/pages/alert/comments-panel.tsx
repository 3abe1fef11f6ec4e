import { useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { mayCall } from '../../api/permissions.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { Form } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { formatTimeOfDay, formatDateTime } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

const MAX_COMMENT_LENGTH = 2000;

export function CommentsPanel({ alert, reload }: { readonly alert: AlertDetails; readonly reload: () => void }) {
  const t = texts.value.alertPage;
  const [text, setText] = useState('');
  const { run, isBusy } = useAction();
  const send = withErrorToast(async () => {
    await callApi(alertsApi.comment, { params: { id: alert.id }, body: { text } });
    setText('');
    reload();
  });
  const clock = (at: string): string => {
    const ms = Date.parse(at);
    return now.value - ms < DAY_MS
      ? formatTimeOfDay(ms, userLocale.value)
      : formatDateTime(ms, userLocale.value, now.value);
  };
  const mayWrite = mayCall(alertsApi.comment) && !alert.warned_only;
  if (!mayWrite && alert.comments.length === 0) return null;
  return (
    <Panel id="talk" title={t.comments}>
      <div class="body comments">
        {alert.comments.map(({ id, by, token_name: author = by, at, text: comment }) => (
          <blockquote key={id}>
            <b>{author}</b>
            <time dateTime={at}>{clock(at)}</time>
            <p>{comment}</p>
          </blockquote>
        ))}
        {mayWrite && (
          <Form onSubmit={() => void run(send)}>
            <input
              class="input"
              aria-label={t.comment}
              placeholder={t.commentHint}
              value={text}
              maxLength={MAX_COMMENT_LENGTH}
              required
              onInput={(event) => setText(event.currentTarget.value)}
            />
            <button class="btn" disabled={isBusy}>
              {t.postComment}
            </button>
          </Form>
        )}
      </div>
    </Panel>
  );
}
