import { useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { capStatusSchema } from '../../../core/alerts/alert.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApiWithEtag } from '../../api/api.ts';
import type { ApiResponse } from '../../api/request.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { showToast } from '../../app/toast.tsx';
import { BehindMore } from '../../components/behind-more.tsx';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { SelectField, TextField } from '../../components/form.tsx';
import { SiteField } from '../../components/site-field.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { MAX_TEXT_LENGTH, parseTags, TAGS_PATTERN, toPoint, toPositionText } from '../devices/device-form.ts';
import { PositionField } from '../devices/position-field.tsx';
import { isJsonEqual } from '../rule/definition.ts';

const MAX_INTERVAL_S = 2_592_000;

interface EditDialogProps {
  readonly current: ApiResponse<Device>;
  readonly loaded: AsyncResource<ApiResponse<Device>>;
  readonly onClose: () => void;
}

export function EditDeviceDialog({ current, loaded, onClose }: EditDialogProps) {
  const t = texts.value.device;
  // The version at opening, so that an edit by someone else meanwhile is a conflict and not overwritten.
  const [opened] = useState(current);
  const { id, name, site, owner, tags, status, report_interval_s: intervalS } = opened.data;
  const [initialPosition] = useState(toPositionText(opened.data.position));
  const [position, setPosition] = useState(initialPosition);
  const [chosenSite, setChosenSite] = useState(site ?? '');
  const [etag, setEtag] = useState(opened.etag);
  const save = async (form: FormData): Promise<void> => {
    const text = (field: string): string | null => getFormText(form, field).trim() || null;
    const change = {
      name: text('name'),
      site: text('site'),
      owner: text('owner'),
      // Only if edited: a mobile device reports its own position.
      ...(position !== initialPosition && { position: toPoint(position) }),
      tags: parseTags(getFormText(form, 'tags')),
      status: capStatusSchema.parse(form.get('status')),
      report_interval_s: Number(getFormText(form, 'interval')) || null,
    };
    const before: Readonly<Record<string, unknown>> = opened.data;
    const body = Object.fromEntries(
      Object.entries(change).filter(([field, value]) => !isJsonEqual(value, before[field])),
    );
    try {
      const headers = etag === null ? {} : { 'if-match': etag };
      const changed = await callApiWithEtag(devicesApi.update, { params: { id: devicePathParam(id) }, body, headers });
      loaded.mutate(() => changed);
      showToast(t.saved);
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 412)) throw error;
      // The input stays, and saving again applies only the edited fields.
      setEtag(null);
      throw new Error(t.conflict, { cause: error });
    }
  };
  const [typedTags, setTypedTags] = useState(tags.join(' '));
  return (
    <Dialog title={name ?? id} submitLabel={t.save} onSubmit={save} onClose={onClose}>
      <TextField label={t.name} name="name" maxLength={MAX_TEXT_LENGTH} defaultValue={name ?? ''} autofocus />
      <SiteField value={chosenSite} onChange={setChosenSite} />
      <div class="field-pair">
        <TextField label={t.owner} name="owner" maxLength={MAX_TEXT_LENGTH} defaultValue={owner ?? ''} />
        <TextField
          label={t.tags}
          hint={t.tagsHint}
          name="tags"
          pattern={TAGS_PATTERN}
          value={typedTags}
          onValueChange={setTypedTags}
        />
      </div>
      <CaseWarnings tags={parseTags(typedTags)} saved={tags} />
      <PositionField device={id} value={position} onChange={setPosition} />
      <TextField
        label={texts.value.sensorHealth.intervalField}
        hint={texts.value.sensorHealth.intervalHint}
        name="interval"
        type="number"
        min={1}
        max={MAX_INTERVAL_S}
        defaultValue={intervalS ?? ''}
      />
      <BehindMore unless={showsSeismic.value || status !== 'Actual'}>
        <SelectField
          label={t.alertMode}
          name="status"
          defaultValue={status}
          options={capStatusSchema.options.map((option) => [option, texts.value.status[option]])}
        />
      </BehindMore>
    </Dialog>
  );
}
