import { useState } from 'preact/hooks';
import type { AddedRestart } from '../../../contracts/api/consumption.ts';
import { metersApi } from '../../../contracts/api/endpoints/meters.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { getFormText } from '../../format/form-data.ts';
import { formatValue } from '../../format/values.ts';
import { meterTexts } from '../../i18n/meters.ts';
import { texts } from '../../i18n/texts.ts';
import { Dialog } from '../dialog.tsx';
import { SelectField, TextField } from '../form.tsx';
import { findMetric, formatTime, showWithUndo, type MetricDialogProps } from './metric-actions.ts';

function describeStep({ old_meter: before, new_meter: after, ...source }: AddedRestart): string {
  const t = meterTexts.value;
  if (before === null) return t.noStep;
  const from = formatValue(before.value, source);
  if (after === null) return t.nextStepLeftOut(from);
  return t.stepLeftOut(from, formatValue(after.value, source), formatTime(after.at));
}

export function NewMeterDialog({ device, metric, onChanged, onClose }: MetricDialogProps) {
  const t = meterTexts.value;
  const latest = findMetric(device, metric);
  const [hasReported, setHasReported] = useState(false);
  const save = async (form: FormData): Promise<void> => {
    const body = hasReported ? { at: new Date(getFormText(form, 'at')).toISOString() } : {};
    const params = { id: devicePathParam(device.id), metric };
    const added = await callApi(metersApi.addRestart, { params, body });
    onChanged();
    showWithUndo(describeStep(added), async () => {
      await callApi(metersApi.undoRestart, { params, query: { at: added.at } });
      onChanged();
    });
  };
  return (
    <Dialog
      title={t.newMeter}
      hint={t.newMeterHint}
      submitLabel={texts.value.device.save}
      onSubmit={save}
      onClose={onClose}
    >
      <SelectField
        label={t.readingIsFrom}
        hint={t.reading(formatValue(latest?.value ?? '', latest ?? {}))}
        value={hasReported ? 'new' : 'old'}
        options={Object.entries(t.meters)}
        onValueChange={(meter) => setHasReported(meter === 'new')}
      />
      {hasReported && <TextField label={t.changedAt} hint={t.changedAtHint} name="at" type="datetime-local" required />}
    </Dialog>
  );
}
