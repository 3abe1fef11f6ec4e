import { publicPageSettingsApi } from '../../../contracts/api/endpoints/public-page-settings.ts';
import { callApi } from '../../api/api.ts';
import type { BodyOf } from '../../api/request.ts';
import { useApi } from '../../api/use-api.ts';
import { showToast } from '../../app/toast.tsx';
import { AsyncContent } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { publicSettingsTexts } from '../../i18n/public-settings.ts';
import { language } from '../../i18n/texts.ts';

const KINDS = ['push', 'email'] as const;
const POLL_INTERVAL_MS = 10_000;

export function SubscribersPanel() {
  const t = publicSettingsTexts.value;
  const counts = useApi(publicPageSettingsApi.subscribers, { intervalMs: POLL_INTERVAL_MS });
  const remove = async (body: BodyOf<typeof publicPageSettingsApi.removeSubscribers>): Promise<void> => {
    const { removed } = await callApi(publicPageSettingsApi.removeSubscribers, { body });
    showToast(t.removed(removed));
    counts.reload();
  };
  return (
    <Panel title={t.subscribers}>
      <div class="body panel-stack">
        <AsyncContent from={counts}>
          {(count) =>
            KINDS.map((kind) => (
              <div key={kind} class="count">
                <span>
                  <b>{count[kind].toLocaleString(language.value)}</b> {t.kinds[kind]}
                </span>
                {count[kind] > 0 && (
                  <ConfirmButton
                    label={t.removeAll}
                    aria-label={t.removeAllTitles[kind]}
                    title={t.removeAllTitles[kind]}
                    hint={t.removeAllHint}
                    submitLabel={t.remove}
                    onSubmit={() => remove({ all: kind })}
                  />
                )}
              </div>
            ))
          }
        </AsyncContent>
        <Form class="one-address" onSubmit={(form) => remove({ email: getFormText(form, 'email').trim() })}>
          <TextField label={t.address} name="email" type="email" required autocomplete="off" />
          <button class="btn">{t.remove}</button>
        </Form>
      </div>
    </Panel>
  );
}
