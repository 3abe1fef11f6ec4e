import { useState } from 'preact/hooks';
import { commentSchema, type AlertDetails } from '../../../contracts/api/alerts.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { formatClock, formatDateTime } from '../../format/times.ts';
import { reader, texts } from '../../i18n/texts.ts';

const MAX_COMMENT_LENGTH = 2000;
const DAY_MS = 86_400_000;

/** Lists an alert's comments and lets operators add one. */
export function CommentsPanel({ alert, reload }: { readonly alert: AlertDetails; readonly reload: () => void }) {
  const t = texts.value.one;
  const [text, setText] = useState('');
  const [isBusy, setBusy] = useState(false);
  const send = async (): Promise<void> => {
    setBusy(true);
    try {
      await callApi(commentSchema, `/v1/alerts/${alert.id}/comments`, { method: 'POST', body: { text } });
      setText('');
      reload();
    } catch (error) {
      showErrorToast(error);
    } finally {
      setBusy(false);
    }
  };
  const clock = (at: string): string => {
    const ms = Date.parse(at);
    return now.value - ms < DAY_MS ? formatClock(ms, reader.value) : formatDateTime(ms, reader.value, now.value);
  };
  const mayWrite = currentUser.value?.role !== 'viewer' && !alert.warned_only;
  if (!mayWrite && alert.comments.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="talk">
      <header>
        <h2 id="talk">{t.comments}</h2>
      </header>
      <div class="body talk">
        {alert.comments.map(({ id, by, at, text: comment }) => (
          <blockquote key={id}>
            <b>{by}</b>
            <time dateTime={at}>{clock(at)}</time>
            <p>{comment}</p>
          </blockquote>
        ))}
        {mayWrite && (
          <form
            onSubmit={(event) => {
              event.preventDefault();
              void send();
            }}
          >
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
              {t.send}
            </button>
          </form>
        )}
      </div>
    </section>
  );
}
