import { useState } from 'preact/hooks';
import type { AcknowledgedByLink } from '../../../contracts/api/acknowledge-link.ts';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { useResource } from '../../api/use-resource.ts';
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
  const preview = useResource(
    token,
    async (signal) => (await request(emailLinksApi.preview, { body: { token }, signal })).data,
  );
  const alert = preview.data.value;
  const titleOf = (headline: string): string => (alert?.device ? t.atDevice(headline, alert.device) : headline);
  const describeRefusal = (error: unknown): string | undefined => {
    const code = error instanceof ApiError ? error.problem?.code : undefined;
    return code === 'not-found' ? t.invalid : code === 'alert-over' ? t.ended : undefined;
  };
  // Any other failure of the preview must not prevent acknowledging.
  const obstacle = alert?.acknowledged_by ? t.taken(alert.acknowledged_by) : describeRefusal(preview.error.value);
  const acknowledge = async (form: FormData): Promise<void> => {
    const note = getFormText(form, 'note').trim();
    const body = { token, ...(note !== '' && { note }) };
    try {
      setResult((await request(emailLinksApi.acknowledge, { body })).data);
    } catch (error) {
      setFailure(describeRefusal(error) ?? describeError(error));
    }
  };
  return (
    <main id="main" class="link-page" tabIndex={-1}>
      <div role="status">
        <h1>{result === undefined ? t.title : t.done(titleOf(result.headline))}</h1>
        {result === undefined && alert !== undefined && <h2>{titleOf(alert.headline)}</h2>}
        <p>
          {result === undefined
            ? (failure ?? obstacle ?? t.text)
            : (result.already ? t.already : t.doneBy)(result.acknowledged_by)}
        </p>
      </div>
      {result === undefined && obstacle === undefined && (
        <Form class="link-form" onSubmit={acknowledge}>
          <TextField label={t.note} name="note" maxLength={200} autocomplete="off" />
          <button class="btn main">{t.button}</button>
        </Form>
      )}
      <a href={currentUrl.value.pathname}>{t.open}</a>
    </main>
  );
}
