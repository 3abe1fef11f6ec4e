import { useState } from 'preact/hooks';
import type { DeviceAction } from '../../../contracts/operations/device-action.ts';
import { hasRole } from '../../api/permissions.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton, Dialog } from '../../components/dialog.tsx';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { Checkbox, TextField } from '../../components/form.tsx';
import { SiteField } from '../../components/site-field.tsx';
import { getFormText } from '../../format/form-data.ts';
import { siteTexts } from '../../i18n/sites.ts';
import { texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';
import { applyDeviceAction } from './device-actions.ts';
import { MAX_TEXT_LENGTH, parseTags, TAGS_PATTERN } from './device-form.ts';
import { MaintenanceDialog } from './maintenance-dialog.tsx';

const MAX_COMPARED = 8;
const MAX_EXPORTED = 100;

interface BulkActionsProps {
  readonly devices: readonly string[];
  /** The number of devices that match the filter, and a function that selects them; undefined if all are selected. */
  readonly matching: { readonly count: number; readonly select: () => Promise<void> } | undefined;
  readonly onChanged: () => void;
  readonly onClear: () => void;
}

export function BulkActions({ devices, matching, onChanged, onClear }: BulkActionsProps) {
  const { lifeCycle: t, device: common } = texts.value;
  const [dialog, open] = useState<'maintenance' | 'edit'>();
  const close = (): void => open(undefined);
  const subject = t.devices(devices.length);
  const apply = async (action: DeviceAction): Promise<void> => {
    showToast(t.changed(await applyDeviceAction(devices, action)));
    onChanged();
    if (action.action === 'retire') onClear();
  };
  const link = (path: string, label: string, limit: number) =>
    devices.length <= limit ? (
      <a class="btn" href={`${path}?devices=${devices.map(encodeURIComponent).join(',')}`}>
        {label}
      </a>
    ) : (
      <button class="btn" onClick={() => showToast(t.tooMany(limit))}>
        {label}
      </button>
    );
  return (
    <section class="panel toolbar bulk-actions" aria-label={t.bulkActions}>
      <b role="status">{t.selected(devices.length)}</b>
      {matching && (
        <button class="link" onClick={() => void withErrorToast(matching.select)()}>
          {t.selectMatching(matching.count)}
        </button>
      )}
      <button class="link" onClick={onClear}>
        {t.clearSelection}
      </button>
      <div class="toolbar end">
        {link('/compare', t.compare, MAX_COMPARED)}
        {link('/records', t.records, MAX_EXPORTED)}
        {hasRole('operator') && (
          <>
            <button class="btn" onClick={() => open('maintenance')}>
              {t.startMaintenance}
            </button>
            <button class="btn" onClick={() => void withErrorToast(apply)({ action: 'end-maintenance' })}>
              {t.endMaintenance}
            </button>
            <button class="btn" onClick={() => open('edit')}>
              {t.editMany}
            </button>
            <button class="btn" onClick={() => void withErrorToast(apply)({ action: 'enable' })}>
              {common.enable}
            </button>
            <ConfirmButton
              label={common.disable}
              title={common.disableTitle(subject)}
              hint={t.disableHint}
              submitLabel={common.disableConfirm}
              onSubmit={() => apply({ action: 'disable' })}
            />
            <ConfirmButton
              label={common.retire}
              title={common.retireTitle(subject)}
              hint={t.retireHint}
              submitLabel={t.retireConfirm}
              onSubmit={() => apply({ action: 'retire' })}
            />
          </>
        )}
      </div>
      {dialog === 'maintenance' && (
        <MaintenanceDialog devices={devices} subject={subject} onChanged={onChanged} onClose={close} />
      )}
      {dialog === 'edit' && <BulkEditDialog subject={subject} apply={apply} onClose={close} />}
    </section>
  );
}

interface BulkEditDialogProps {
  readonly subject: string;
  readonly apply: (action: DeviceAction) => Promise<void>;
  readonly onClose: () => void;
}

function BulkEditDialog({ subject, apply, onClose }: BulkEditDialogProps) {
  const { lifeCycle: t, device: common } = texts.value;
  const save = async (form: FormData): Promise<void> => {
    const text = (name: string) => getFormText(form, name).trim() || (form.has(`clear-${name}`) ? null : undefined);
    await apply({
      action: 'update',
      site: text('site'),
      owner: text('owner'),
      add_tags: parseTags(getFormText(form, 'add')),
      remove_tags: parseTags(getFormText(form, 'remove')),
    });
  };
  const [site, setSite] = useState('');
  const [typedTags, setTypedTags] = useState('');
  return (
    <Dialog title={t.editTitle(subject)} hint={t.editHint} submitLabel={common.save} onSubmit={save} onClose={onClose}>
      <SiteField value={site} onChange={setSite} emptyLabel={siteTexts.value.unchanged} />
      <Checkbox label={t.clearSite} name="clear-site" />
      <TextField label={common.owner} name="owner" maxLength={MAX_TEXT_LENGTH} />
      <Checkbox label={t.clearOwner} name="clear-owner" />
      {showsSeismic.value && <p class="soft">{t.oneVote}</p>}
      <TextField
        label={t.addTags}
        hint={common.tagsHint}
        name="add"
        pattern={TAGS_PATTERN}
        onValueChange={setTypedTags}
      />
      <CaseWarnings tags={parseTags(typedTags)} />
      <TextField label={t.removeTags} name="remove" pattern={TAGS_PATTERN} />
    </Dialog>
  );
}
