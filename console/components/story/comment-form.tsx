import { useState } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';
import { Form } from '../form.tsx';
import { useAction } from '../use-action.ts';

const MAX_COMMENT_LENGTH = 2000;

export function CommentForm({ alert, onSent }: { readonly alert: Alert; readonly onSent: () => void }) {
  const t = texts.value.alertPage;
  const [text, setText] = useState('');
  const { run, isBusy } = useAction();
  const send = withErrorToast(async () => {
    await callApi(alertsApi.comment, { params: { id: alert.id }, body: { text } });
    setText('');
    onSent();
  });
  if (!mayCall(alertsApi.comment) || alert.warned_only) return null;
  return (
    <Form class="story-form" onSubmit={() => void run(send)}>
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
  );
}
