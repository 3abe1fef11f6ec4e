import { useState } from 'preact/hooks';
import { acknowledgedByLinkSchema, type AcknowledgedByLink } from '../../../contracts/api/acknowledge-link.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { currentUrl } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import './link-page.css';

/** Landing page of an email's personal acknowledge link. Only the button acts, because email scanners follow links. */
export function AcknowledgePage({ token }: { readonly token: string }) {
  const t = routeFormTexts.value.link;
  const [result, setResult] = useState<AcknowledgedByLink>();
  const [failure, setFailure] = useState<string>();
  useDocumentTitle(t.title);
  const acknowledge = async (form: FormData): Promise<void> => {
    const note = getFormText(form, 'note').trim();
    const body = { token, ...(note !== '' && { note }) };
    try {
      setResult((await request(acknowledgedByLinkSchema, '/v1/acknowledgements', { method: 'POST', body })).data);
    } catch (error) {
      const code = error instanceof ApiError ? error.problem?.code : undefined;
      setFailure(code === 'not-found' ? t.invalid : code === 'alert-over' ? t.ended : describeError(error));
    }
  };
  return (
    <main id="main" class="link-page" tabIndex={-1}>
      <div role="status">
        <h1>{result === undefined ? t.title : t.done(result.headline)}</h1>
        <p>
          {result === undefined ? (failure ?? t.text) : (result.already ? t.already : t.doneBy)(result.acknowledged_by)}
        </p>
      </div>
      {result === undefined && (
        <Form class="link-form" onSubmit={acknowledge}>
          <TextField label={t.note} name="note" maxLength={200} autocomplete="off" />
          <button class="btn main">{t.button}</button>
        </Form>
      )}
      <a href={currentUrl.value.pathname}>{t.open}</a>
    </main>
  );
}
