import { clientBlockSchema } from '../../../contracts/api/security.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { TextField, SelectField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

const DURATIONS_S = [3600, 86_400, 604_800, 0] as const;

interface BlockDialogProps {
  readonly reload: () => void;
  readonly onClose: () => void;
}

/** Blocks API access from an IP address, a network or a country. */
export function BlockClientDialog({ reload, onClose }: BlockDialogProps) {
  const t = texts.value.security;
  const block = async (form: FormData): Promise<void> => {
    const [whom = '', reason = ''] = ['whom', 'reason'].map((name) => getFormText(form, name).trim());
    const forS = Number(getFormText(form, 'for_s'));
    const body = { whom, reason: reason === '' ? null : reason, for_s: forS === 0 ? null : forS };
    await callApi(clientBlockSchema, '/v1/blocks', { method: 'POST', body });
    showToast(t.blocked(whom));
    reload();
  };
  return (
    <Dialog title={t.blockTitle} hint={t.blockHint} submitLabel={t.blockConfirm} onSubmit={block} onClose={onClose}>
      <TextField label={t.blockTarget} class="mono" name="whom" required maxLength={50} autofocus />
      <TextField label={t.reason} name="reason" maxLength={200} />
      <SelectField
        label={t.duration}
        name="for_s"
        options={DURATIONS_S.map((seconds) => [seconds, t.durations[seconds]])}
      />
    </Dialog>
  );
}
