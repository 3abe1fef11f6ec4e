import { useState } from 'preact/hooks';
import type { Maintenance } from '../../../contracts/api/maintenance.ts';
import { MAX_MAINTENANCE_DAYS } from '../../../contracts/operations/device-action.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { serverNowMs } from '../../api/clock.ts';
import { showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Field, SelectField, TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { toLocalInput } from '../../format/times.ts';
import { texts } from '../../i18n/texts.ts';
import { applyDeviceAction } from './device-actions.ts';

const PRESET_HOURS = [1, 2, 4, 8, 24, 168];

interface MaintenanceDialogProps {
  readonly devices: readonly string[];
  /** A device's name, or a count such as "3 devices". */
  readonly subject: string;
  /** The period whose end is being changed. */
  readonly current?: Maintenance | undefined;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

export function MaintenanceDialog({ devices, subject, current, onChanged, onClose }: MaintenanceDialogProps) {
  const t = texts.value.lifeCycle;
  const [hours, setHours] = useState(current ? '' : '2');
  const [until, setUntil] = useState(() =>
    toLocalInput(current ? Date.parse(current.ends_at) : serverNowMs() + 2 * HOUR_MS),
  );
  const remainingMs = new Date(until).getTime() - serverNowMs();
  const isValid = remainingMs > 0 && remainingMs <= MAX_MAINTENANCE_DAYS * 24 * HOUR_MS;
  const submit = async (form: FormData): Promise<void> => {
    const endsAt = new Date(hours === '' ? until : serverNowMs() + Number(hours) * HOUR_MS).toISOString();
    // An empty note leaves those of other selected devices as they are.
    const note = getFormText(form, 'note').trim() || (current ? null : undefined);
    await applyDeviceAction(devices, { action: 'start-maintenance', ends_at: endsAt, note });
    showToast(t.maintenanceStarted(subject));
    onChanged();
  };
  return (
    <Dialog
      title={t.maintenanceTitle(subject)}
      hint={t.maintenanceHint}
      submitLabel={current ? texts.value.device.save : t.confirmMaintenance}
      onSubmit={submit}
      onClose={onClose}
    >
      <SelectField
        label={t.duration}
        value={hours}
        options={[
          ...PRESET_HOURS.map((each) => [each, each < 24 ? t.hours(each) : t.days(each / 24)] as const),
          ['', t.untilTime],
        ]}
        onValueChange={setHours}
      />
      {hours === '' && (
        <Field label={t.endsAt}>
          <input
            class="input"
            type="datetime-local"
            value={until}
            ref={(input) => input?.setCustomValidity(isValid ? '' : t.endsAtInvalid(MAX_MAINTENANCE_DAYS))}
            onInput={(event) => setUntil(event.currentTarget.value)}
          />
        </Field>
      )}
      <TextField label={t.note} name="note" maxLength={200} defaultValue={current?.note ?? ''} />
    </Dialog>
  );
}
