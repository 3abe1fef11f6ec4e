import { useState } from 'preact/hooks';
import type { AcknowledgedByLink, AcknowledgeLinkPreview } from '../../../contracts/api/acknowledge-link.ts';
import { emailLinksApi } from '../../../contracts/api/endpoints/email-links.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Instruction } from '../../components/instruction.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { LinkedAlertCard } from './linked-alert.tsx';
import './link-page.css';

/** Why the alert cannot be acknowledged; undefined if it can. */
function describeObstacle(preview: AcknowledgeLinkPreview | undefined): string | undefined {
  const t = routeFormTexts.value.link;
  const { alert, crossings, acknowledged_by: by = null } = preview ?? {};
  if (alert !== undefined && alert.state !== 'active' && crossings === undefined) return t.ended;
  return by === null ? undefined : t.taken(alert?.acknowledged?.token_name ?? by);
}

/** Landing page of the link in an email or an ntfy message. Only the button acts, because email scanners follow links. */
export function AcknowledgePage({ token }: { readonly token: string }) {
  const t = routeFormTexts.value.link;
  const [result, setResult] = useState<AcknowledgedByLink>();
  const [failure, setFailure] = useState<string>();
  useDocumentTitle(t.title);
  const preview = useResource(
    token,
    async (signal) => (await request(emailLinksApi.preview, { body: { token, with_alert: true }, signal })).data,
  );
  const { alert, can_sign_in: canSignIn = true } = preview.data.value ?? {};
  const { group, crossings } = result ?? preview.data.value ?? {};
  const describeRefusal = (error: unknown): string | undefined => {
    const code = error instanceof ApiError ? error.problem?.code : undefined;
    if (code === 'not-found') return t.invalid;
    return code === 'alert-over' ? t.ended : undefined;
  };
  // Any other failure of the preview must not prevent acknowledging.
  const obstacle = describeObstacle(preview.data.value) ?? describeRefusal(preview.error.value);
  const heading = obstacle === undefined ? t.title : t.viewTitle;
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
        <h1>{result === undefined ? heading : t.done}</h1>
        <p>
          {result === undefined
            ? (failure ?? obstacle ?? t.text)
            : (result.already ? t.already : t.doneBy)(result.acknowledged_by)}
        </p>
      </div>
      {group !== undefined && group.alerts > 0 && <p>{t.alerts(group.alerts)}</p>}
      {group !== undefined && group.outages > 0 && <p>{t.silent(group.devices)}</p>}
      {crossings !== undefined && <p>{t.crossings(crossings)}</p>}
      {alert !== undefined && (
        <LinkedAlertCard
          alert={alert}
          justAcknowledgedBy={result?.acknowledged_by ?? preview.data.value?.acknowledged_by ?? undefined}
        />
      )}
      {alert !== undefined && <Instruction alert={alert} />}
      {result === undefined && obstacle === undefined && (
        <Form class="link-form" onSubmit={acknowledge}>
          <TextField label={t.note} name="note" maxLength={200} autocomplete="off" />
          <button class="btn main">{t.button}</button>
        </Form>
      )}
      {canSignIn && <a href={currentUrl.value.pathname}>{t.open}</a>}
    </main>
  );
}
