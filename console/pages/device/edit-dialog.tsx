import { capStatusSchema } from '../../../core/alerts/alert.ts';
import type { Resource } from '../../api/use-resource.ts';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import { updateDevice, type DeviceResponse } from './update-device.ts';

const MAX_NAME_LENGTH = 100;
const LONGEST_INTERVAL_S = 2_592_000;
/** Input pattern for space-separated tags. */
const TAGS = '\\s*([A-Za-z0-9][A-Za-z0-9_.\\-]*\\s*)*';

interface EditDialogProps {
  readonly known: DeviceResponse;
  readonly loaded: Resource<DeviceResponse>;
  readonly closed: () => void;
}

export function EditDeviceDialog({ known, loaded, closed }: EditDialogProps) {
  const t = texts.value.device;
  const { id, name, tags, status, report_interval_s: intervalS } = known.data;
  const save = (given: FormData): void => {
    const change = {
      name: getFormText(given, 'name').trim() || null,
      tags: getFormText(given, 'tags').trim().split(/\s+/).filter(Boolean),
      status: capStatusSchema.parse(given.get('status')),
      report_interval_s: Number(getFormText(given, 'interval')) || null,
    };
    void updateDevice(known, change, loaded);
  };
  return (
    <Dialog title={name ?? id} submitLabel={t.save} onSubmit={save} closed={closed}>
      <label class="field">
        {t.name} <input class="input" name="name" maxLength={MAX_NAME_LENGTH} defaultValue={name ?? ''} autofocus />
      </label>
      <label class="field">
        {t.tags} <input class="input" name="tags" pattern={TAGS} defaultValue={tags.join(' ')} />
        <small>{t.tagsHint}</small>
      </label>
      <label class="field">
        {texts.value.sensorHealth.intervalField}{' '}
        <input
          class="input"
          name="interval"
          type="number"
          min={1}
          max={LONGEST_INTERVAL_S}
          defaultValue={intervalS ?? ''}
        />
        <small>{texts.value.sensorHealth.intervalHint}</small>
      </label>
      <label class="field">
        {t.alertsAre}{' '}
        <select class="select" name="status">
          {capStatusSchema.options.map((option) => (
            <option key={option} value={option} selected={option === status}>
              {texts.value.status[option]}
            </option>
          ))}
        </select>
      </label>
    </Dialog>
  );
}
