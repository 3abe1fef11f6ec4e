import { recordsApi } from '../../../contracts/api/endpoints/records.ts';
import type { Report } from '../../../contracts/api/records.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole, hasRole } from '../../api/permissions.ts';
import { ConfirmButton } from '../../components/dialog.tsx';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { recordTexts } from '../../i18n/records.ts';
import type { RecordSelection } from './selection.ts';

interface ReportActionsProps {
  readonly report: Report;
  readonly selection: RecordSelection;
  readonly isColdStore: boolean;
  readonly onChange: () => void;
}

export function ReportActions({ report, selection, isColdStore, onChange }: ReportActionsProps) {
  const t = recordTexts.value;
  const review = async (form: FormData): Promise<void> => {
    const devices = report.devices.map(({ id, digest, metrics }) => ({
      id,
      digest,
      metrics: metrics.map(({ metric }) => metric),
    }));
    const { from, to, timeZone } = selection;
    const note = getFormText(form, 'note').trim() || undefined;
    await callApi(recordsApi.review, { body: { from, to, time_zone: timeZone, devices, note } }).then(onChange);
  };
  const savePremises = (form: FormData): Promise<void> =>
    callApi(recordsApi.setPremises, {
      body: { name: getFormText(form, 'name'), address: getFormText(form, 'address') },
    }).then(onChange);
  return (
    <div class="toolbar">
      {hasRole('operator') && report.devices.length > 0 && (
        <ConfirmButton label={t.review} title={t.review} hint={t.reviewHint} submitLabel={t.save} onSubmit={review}>
          <TextField label={t.note} name="note" maxLength={500} />
        </ConfirmButton>
      )}
      {isColdStore && hasGlobalRole('admin') && (
        <ConfirmButton label={t.editPremises} title={t.premises} submitLabel={t.save} onSubmit={savePremises}>
          <TextField label={t.name} name="name" required maxLength={120} defaultValue={report.premises?.name} />
          <TextField
            label={t.address}
            name="address"
            required
            maxLength={240}
            defaultValue={report.premises?.address}
          />
        </ConfirmButton>
      )}
    </div>
  );
}
