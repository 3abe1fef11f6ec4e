import { useState } from 'preact/hooks';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { reportSchedulesApi } from '../../../contracts/api/endpoints/report-schedules.ts';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { Dialog } from '../../components/dialog.tsx';
import { DevicePicker, TagPicker } from '../../components/fleet-pickers.tsx';
import { SelectField, TextField } from '../../components/form.tsx';
import { Picker } from '../../components/picker.tsx';
import { listTimeZones } from '../../format/days.ts';
import { getFormText } from '../../format/form-data.ts';
import { recordTexts } from '../../i18n/records.ts';
import { scheduleTexts } from '../../i18n/report-schedules.ts';
import { siteTexts } from '../../i18n/sites.ts';
import { language, languageOptions, userLocale } from '../../i18n/texts.ts';

interface ScheduleDialogProps {
  readonly edited?: ReportSchedule;
  /** The sites on offer, and the ids of the chosen ones. */
  readonly sites: readonly NamedRef[];
  readonly siteIds: readonly string[];
  readonly devices: readonly string[];
  /** The installation's, where `UTC` stands for no choice. */
  readonly timeZone: string;
  readonly onSaved: (schedule: ReportSchedule) => void;
  readonly onClose: () => void;
}

export function ScheduleDialog({ edited, sites, onSaved, onClose, ...initial }: ScheduleDialogProps) {
  const t = { ...recordTexts.value, ...scheduleTexts.value };
  const [devices, setDevices] = useState(initial.devices);
  const [siteIds, setSiteIds] = useState(initial.siteIds);
  const [tags, setTags] = useState<readonly string[]>(edited?.tags ?? []);
  const [timeZone, setTimeZone] = useState(
    initial.timeZone === 'UTC' && !edited ? userLocale.value.timeZone : initial.timeZone,
  );
  const channels = useApi(channelsApi.list).data.value?.items.filter(
    ({ id, kind, disabled }) => kind === 'email' && (!disabled || id === edited?.channel),
  );
  const save = async (form: FormData): Promise<void> => {
    const body = {
      devices,
      tags,
      sites: siteIds,
      time_zone: timeZone,
      channel: getFormText(form, 'channel'),
      period: form.get('period') === 'weekly' ? 'weekly' : 'monthly',
      language: form.get('language') === 'es' ? 'es' : 'en',
      recipients: getFormText(form, 'recipients').match(/[^\s,;]+/g) ?? [],
    } as const;
    const saved = await (edited
      ? callApi(reportSchedulesApi.update, { params: { id: edited.id }, body })
      : callApi(reportSchedulesApi.add, { body }));
    onSaved(saved);
  };
  const placeholder = devices.length + tags.length + siteIds.length === 0 ? t.allDevices : undefined;
  return (
    <Dialog
      title={edited ? t.editTitle : t.add}
      hint={edited ? t.editHint : t.hint}
      submitLabel={t.save}
      onSubmit={save}
      onClose={onClose}
    >
      <TextField
        label={t.recipients}
        hint={t.recipientsHint}
        name="recipients"
        type="email"
        // Chromium ignores a default value that is set after `multiple`.
        defaultValue={edited?.recipients.join()}
        multiple
        required
      />
      <SelectField label={t.period} name="period" options={Object.entries(t.periods)} defaultValue={edited?.period} />
      {sites.length + siteIds.length > 0 && (
        <Picker
          label={siteTexts.value.kinds.sites.many}
          options={sites.map(({ id, name }) => ({ value: id, label: name }))}
          values={siteIds}
          onChange={setSiteIds}
        />
      )}
      <DevicePicker label={t.devices} placeholder={placeholder} values={devices} onChange={setDevices} />
      <TagPicker label={t.tags} values={tags} onChange={setTags} />
      <SelectField
        label={t.timeZone}
        options={listTimeZones(timeZone).map((zone) => [zone, zone.replaceAll('_', ' ')])}
        value={timeZone}
        onValueChange={setTimeZone}
      />
      <SelectField
        label={t.language}
        name="language"
        options={languageOptions}
        defaultValue={edited?.language ?? language.value}
      />
      <SelectField
        label={t.channel}
        hint={channels?.length === 0 ? t.noChannel : undefined}
        name="channel"
        defaultValue={edited?.channel ?? undefined}
        required
        options={channels?.map(({ id, name }) => [id, name]) ?? []}
      />
    </Dialog>
  );
}
