import type { Channel } from '../../../contracts/api/notifications.ts';
import { texts } from '../../texts/texts.ts';

interface FieldsProps {
  /** Undefined for a new channel. */
  readonly settings: Channel['settings'] | undefined;
}

export function EmailFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <>
      <div class="pair">
        <label class="field">
          {t.host} <input class="input" name="host" required defaultValue={settings?.host ?? ''} />
        </label>
        <label class="field">
          {t.port}{' '}
          <input
            class="input"
            name="port"
            type="number"
            min={1}
            max={65_535}
            required
            defaultValue={settings?.port ?? 587}
          />
        </label>
      </div>
      <label class="field">
        {t.security}{' '}
        <select class="select" name="security">
          {(['starttls', 'tls', 'none'] as const).map((value) => (
            <option key={value} value={value} selected={value === settings?.security}>
              {t.securities[value]}
            </option>
          ))}
        </select>
      </label>
      <div class="pair">
        <label class="field">
          {t.user} <input class="input" name="user" autocomplete="off" defaultValue={settings?.user ?? ''} />
        </label>
        <label class="field">
          {t.password}{' '}
          <input
            class="input"
            name="password"
            type="password"
            autocomplete="new-password"
            placeholder={settings?.has_password === true ? t.kept : ''}
          />
          {settings?.has_password === true && <small>{t.secretAgain}</small>}
        </label>
      </div>
      <label class="field">
        {t.from} <input class="input" name="from" type="email" required defaultValue={settings?.from ?? ''} />
      </label>
      {settings === undefined && (
        <label class="field">
          {t.to} <input class="input" name="to" />
          <small>{t.toHint}</small>
        </label>
      )}
    </>
  );
}

export function WebhookFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <>
      <label class="field">
        {t.url}{' '}
        <input
          class="input"
          name="url"
          type="url"
          required={settings === undefined}
          placeholder={settings === undefined ? 'https://' : t.kept}
        />
      </label>
      <label class="field">
        {t.token}{' '}
        <input
          class="input"
          name="token"
          type="password"
          autocomplete="new-password"
          placeholder={settings?.has_token === true ? t.kept : ''}
        />
        {settings?.has_token === true && <small>{t.secretAgain}</small>}
      </label>
      <label class="field">
        {t.preset}{' '}
        <select class="select" name="preset">
          {(['standard', 'home-assistant', 'ntfy'] as const).map((value) => (
            <option key={value} value={value} selected={value === settings?.preset}>
              {t.presets[value]}
            </option>
          ))}
        </select>
      </label>
    </>
  );
}

export function PushFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <label class="field">
      {t.contact}{' '}
      <input
        class="input"
        name="contact"
        required
        placeholder="mailto:you@example.org"
        defaultValue={settings?.contact ?? ''}
      />
    </label>
  );
}
