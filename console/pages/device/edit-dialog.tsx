import { capStatusSchema } from '../../../core/alerts/alert.ts';
import type { Resource } from '../../api/use-resource.ts';
import { TextField, SelectField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { updateDevice, type DeviceResponse } from './update-device.ts';

const MAX_NAME_LENGTH = 100;
const MAX_INTERVAL_S = 2_592_000;
/** Input pattern for space-separated tags. */
const TAGS = '\\s*([A-Za-z0-9][A-Za-z0-9_.\\-]*\\s*)*';

interface EditDialogProps {
  readonly current: DeviceResponse;
  readonly loaded: Resource<DeviceResponse>;
  readonly onClose: () => void;
}

export function EditDeviceDialog({ current, loaded, onClose }: EditDialogProps) {
  const t = texts.value.device;
  const { id, name, tags, status, report_interval_s: intervalS } = current.data;
  const save = (form: FormData): void => {
    const change = {
      name: getFormText(form, 'name').trim() || null,
      tags: getFormText(form, 'tags').trim().split(/\s+/).filter(Boolean),
      status: capStatusSchema.parse(form.get('status')),
      report_interval_s: Number(getFormText(form, 'interval')) || null,
    };
    void updateDevice(current, change, loaded);
  };
  return (
    <Dialog title={name ?? id} submitLabel={t.save} onSubmit={save} onClose={onClose}>
      <TextField label={t.name} name="name" maxLength={MAX_NAME_LENGTH} defaultValue={name ?? ''} autofocus />
      <TextField label={t.tags} hint={t.tagsHint} name="tags" pattern={TAGS} defaultValue={tags.join(' ')} />
      <TextField
        label={texts.value.sensorHealth.intervalField}
        hint={texts.value.sensorHealth.intervalHint}
        name="interval"
        type="number"
        min={1}
        max={MAX_INTERVAL_S}
        defaultValue={intervalS ?? ''}
      />
      <SelectField
        label={t.alertMode}
        name="status"
        defaultValue={status}
        options={capStatusSchema.options.map((option) => [option, texts.value.status[option]])}
      />
    </Dialog>
  );
}
