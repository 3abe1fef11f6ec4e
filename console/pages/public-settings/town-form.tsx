import type { PageSettings, PageSettingsChange } from '../../../contracts/residents/settings.ts';
import { showToast } from '../../app/toast.tsx';
import { Field, Form, SelectField, TextField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { listTimeZones } from '../../format/days.ts';
import { getFormText } from '../../format/form-data.ts';
import { addPhoneTexts } from '../../i18n/notifications/add-phone.ts';
import { publicSettingsTexts } from '../../i18n/public-settings.ts';
import { languageOptions, userLocale } from '../../i18n/texts.ts';

interface TownFormProps {
  readonly saved: PageSettings;
  readonly onSave: (change: PageSettingsChange) => Promise<void>;
}

export function TownForm({ saved, onSave }: TownFormProps) {
  const t = publicSettingsTexts.value;
  const save = async (form: FormData): Promise<void> => {
    const field = (name: keyof PageSettings): string => getFormText(form, name).trim();
    await onSave({
      name: field('name'),
      contact: field('contact'),
      instructions: field('instructions'),
      language: field('language') === 'es' ? 'es' : 'en',
      time_zone: field('time_zone'),
      ntfy_url: field('ntfy_url') || null,
      telegram_url: field('telegram_url') || null,
    });
    showToast(t.saved);
  };
  // UTC is only the default until the town has been described.
  const zone = saved.name === '' && saved.time_zone === 'UTC' ? userLocale.value.timeZone : saved.time_zone;
  const link = { type: 'url', hint: t.linkHint, maxLength: 300 } as const;
  return (
    <Panel title={t.town}>
      <Form class="body panel-stack" onSubmit={save}>
        <TextField label={t.name} hint={t.nameHint} name="name" maxLength={80} defaultValue={saved.name} />
        <TextField label={t.contact} hint={t.contactHint} name="contact" maxLength={200} defaultValue={saved.contact} />
        <Field label={t.instructions} hint={t.instructionsHint}>
          <textarea class="input" name="instructions" rows={4} maxLength={1000} defaultValue={saved.instructions} />
        </Field>
        <div class="pair">
          <SelectField
            label={t.language}
            hint={t.defaultsHint}
            name="language"
            options={languageOptions}
            defaultValue={saved.language}
          />
          <SelectField
            label={t.timeZone}
            hint={zone === saved.time_zone ? undefined : t.zoneHint}
            name="time_zone"
            options={listTimeZones(zone).map((each) => [each, each])}
            defaultValue={zone}
          />
        </div>
        <TextField
          {...link}
          label={t.ntfy}
          hint={addPhoneTexts.value.ntfy.terms}
          name="ntfy_url"
          placeholder="https://ntfy.sh/…"
          defaultValue={saved.ntfy_url ?? ''}
        />
        <TextField
          {...link}
          label={t.telegram}
          name="telegram_url"
          placeholder="https://t.me/…"
          defaultValue={saved.telegram_url ?? ''}
        />
        <button class="btn main">{t.save}</button>
      </Form>
    </Panel>
  );
}
