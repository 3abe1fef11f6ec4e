import { clientBlockSchema } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

const DURATIONS_S = [3600, 86_400, 604_800, 0] as const;

interface BlockDialogProps {
  readonly reload: () => void;
  readonly closed: () => void;
}

/** Blocks API access from an IP address, a network or a country. */
export function BlockClientDialog({ reload, closed }: BlockDialogProps) {
  const t = texts.value.security;
  const block = async (given: FormData): Promise<void> => {
    const [whom = '', reason = ''] = ['whom', 'reason'].map((name) => getFormText(given, name).trim());
    const forS = Number(getFormText(given, 'for_s'));
    const body = { whom, reason: reason === '' ? null : reason, for_s: forS === 0 ? null : forS };
    await callApi(clientBlockSchema, '/v1/blocks', { method: 'POST', body });
    showToast(t.blocked(whom));
    reload();
  };
  return (
    <Dialog title={t.blockTitle} hint={t.blockHint} submitLabel={t.blockDo} onSubmit={block} closed={closed}>
      <label class="field">
        {t.whom} <input class="input mono" name="whom" required maxLength={50} autofocus />
      </label>
      <label class="field">
        {t.reason} <input class="input" name="reason" maxLength={200} />
      </label>
      <label class="field">
        {t.howLong}{' '}
        <select class="select" name="for_s">
          {DURATIONS_S.map((seconds) => (
            <option key={seconds} value={seconds}>
              {t.lengths[seconds]}
            </option>
          ))}
        </select>
      </label>
    </Dialog>
  );
}
