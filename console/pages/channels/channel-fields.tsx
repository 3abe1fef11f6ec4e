import type { JSX, ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Channel } from '../../../contracts/api/notifications.ts';
import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { isRelayPreset } from '../../../contracts/operations/siren-channels.ts';
import { Checkbox, Field, TextField, SelectField } from '../../components/form.tsx';
import { languageOptions, texts } from '../../i18n/texts.ts';

interface FieldsProps {
  /** The stored settings; undefined for a new channel. */
  readonly settings: Channel['settings'] | undefined;
}

function EmailFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  const oauth = settings?.oauth;
  return (
    <>
      <div class="pair">
        <Setting label={t.host} name="host" required value={settings?.host} />
        <Setting label={t.port} name="port" type="number" required value={settings?.port ?? 587} />
      </div>
      <SelectField
        label={t.security}
        name="security"
        options={Object.entries(t.securities)}
        defaultValue={settings?.security}
      />
      <div class="pair">
        <Setting label={t.user} name="user" value={settings?.user} />
        <Secret label={t.password} name="password" isStored={settings?.has_password === true} />
      </div>
      <Setting label={t.from} name="from" required value={settings?.from} />
      <Setting label={t.to} name="to" value={settings?.to?.join(' ')} hint={t.toHint} />
      <Section title={t.oauth}>
        <Setting label={t.tokenUrl} name="oauth.token_url" value={oauth?.token_url} hint={oauth && t.oauthOffHint} />
        <Setting label={t.clientId} name="oauth.client_id" value={oauth?.client_id} />
        <Secret label={t.clientSecret} name="oauth.client_secret" isStored={oauth !== undefined} hint={t.oauthHint} />
        <Setting label={t.refreshToken} name="oauth.refresh_token" type="password" />
        <Setting label={t.scope} name="oauth.scope" value={oauth?.scope} />
      </Section>
    </>
  );
}

function WebhookFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  const isNew = settings === undefined;
  const [preset, setPreset] = useState<string>(settings?.preset ?? 'standard');
  const isRelay = isRelayPreset(preset);
  return (
    <>
      <SelectField
        label={t.preset}
        name="preset"
        options={Object.entries(t.presets)}
        value={preset}
        onValueChange={setPreset}
      />
      <Setting
        label={t.url}
        name="url"
        type="url"
        required={isNew}
        placeholder={isNew ? (isRelay ? 'http://' : 'https://') : t.secretUnchangedPlaceholder}
        hint={isRelay ? t.relayHint : undefined}
      />
      {(isRelay || settings?.certificate_sha256 !== undefined) && (
        <Setting label={t.pin} name="certificate_sha256" value={settings?.certificate_sha256} hint={t.pinHint} />
      )}
      {(!isRelay || settings?.has_token === true) && (
        <Secret label={t.token} name="token" isStored={settings?.has_token === true} />
      )}
      {(preset === 'standard' || preset === 'home-assistant') && (
        <Checkbox
          label={t.followsMaintenance}
          name="follows_maintenance"
          defaultChecked={settings?.follows_maintenance === true}
        />
      )}
    </>
  );
}

function PushFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <Setting label={t.contact} name="contact" required placeholder="mailto:you@example.org" value={settings?.contact} />
  );
}

function TelegramFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <>
      <Secret label={t.botToken} name="token" required isStored={settings !== undefined} />
      <Setting label={t.chats} name="to" required value={settings?.to?.join(' ')} hint={t.chatsHint} />
    </>
  );
}

function PushoverFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <>
      <Secret label={t.appToken} name="token" required isStored={settings !== undefined} />
      <Secret label={t.userKey} name="user_key" required isStored={settings !== undefined} />
      <div class="pair">
        <Setting label={t.retry} name="retry_s" type="number" required value={settings?.retry_s ?? 60} />
        <Setting label={t.expire} name="expire_s" type="number" required value={settings?.expire_s ?? 1800} />
      </div>
    </>
  );
}

function PagerdutyFields({ settings }: FieldsProps) {
  return (
    <Secret label={texts.value.channels.routingKey} name="routing_key" required isStored={settings !== undefined} />
  );
}

function TwilioFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  return (
    <>
      <Setting label={t.accountSid} name="account_sid" required value={settings?.account_sid} />
      <Secret label={t.authToken} name="token" required isStored={settings !== undefined} />
      <Setting label={t.sender} name="from" required value={settings?.from} />
      <Setting label={t.to} name="to" required value={settings?.to?.join(' ')} hint={t.phonesHint} />
    </>
  );
}

function MqttFields({ settings }: FieldsProps) {
  const t = texts.value.channels;
  const discovery = settings === undefined ? 'homeassistant' : settings.discovery_prefix;
  return (
    <>
      <Setting
        label={t.broker}
        name="url"
        required
        placeholder="mqtt://192.168.1.10:1883"
        value={settings?.url}
        hint={t.brokerHint}
      />
      <div class="pair">
        <Setting label={t.user} name="user" value={settings?.user} />
        <Secret label={t.password} name="password" isStored={settings?.has_password === true} />
      </div>
      <Setting label={t.mqttTopic} name="topic" required value={settings?.topic ?? 'telltale'} hint={t.mqttTopicHint} />
      <Setting label={t.discovery} name="discovery_prefix" value={discovery} hint={t.discoveryHint} />
    </>
  );
}

function FcmFields({ settings }: FieldsProps) {
  const { fcm: t, secretUnchangedPlaceholder } = texts.value.channels;
  return (
    <>
      <p>{t.about}</p>
      <Field label={t.serviceAccount}>
        <textarea
          class="input"
          name="service_account"
          rows={4}
          spellcheck={false}
          autocomplete="off"
          required={settings === undefined}
          placeholder={settings === undefined ? '{ "type": "service_account", …' : secretUnchangedPlaceholder}
        />
      </Field>
      <Setting
        label={t.androidChannel}
        name="android_channel"
        required
        value={settings?.android_channel ?? 'earthquake'}
      />
      <SelectField
        label={t.language}
        name="language"
        options={[['', t.bothLanguages], ...languageOptions]}
        defaultValue={settings?.language}
      />
      <Checkbox label={t.criticalAlerts} name="critical_alerts" defaultChecked={settings?.critical_alerts === true} />
      <Checkbox label={t.gradedLoudness} name="graded_loudness" defaultChecked={settings?.graded_loudness === true} />
      <Checkbox label={t.dataOnly} name="data_only" defaultChecked={settings?.data_only === true} />
      <Checkbox label={t.clockTime} name="clock_time" defaultChecked={settings?.clock_time === true} />
      <Setting label={t.alertTopic} name="alert_topic" value={settings?.alert_topic} hint={t.alertTopicHint} />
    </>
  );
}

const FIELDS: Readonly<Record<ChannelType, (props: FieldsProps) => JSX.Element>> = {
  email: EmailFields,
  webhook: WebhookFields,
  push: PushFields,
  telegram: TelegramFields,
  pushover: PushoverFields,
  pagerduty: PagerdutyFields,
  twilio: TwilioFields,
  fcm: FcmFields,
  mqtt: MqttFields,
};

export function ChannelFields({ kind, settings }: FieldsProps & { readonly kind: ChannelType }) {
  const t = texts.value.channels;
  const Fields = FIELDS[kind];
  const hasCa = kind === 'email' || kind === 'webhook' || kind === 'mqtt';
  const limit = { type: 'number', placeholder: t.defaultPlaceholder } as const;
  return (
    <>
      <Fields settings={settings} />
      <Section title={t.advanced}>
        <div class="pair">
          <Setting label={t.concurrency} name="concurrency" value={settings?.concurrency} {...limit} />
          <Setting label={t.rate} name="rate_per_minute" value={settings?.rate_per_minute} {...limit} />
        </div>
        {hasCa && (
          <Field label={t.ca}>
            <textarea class="input" name="ca" rows={3} spellcheck={false} defaultValue={settings?.ca ?? ''} />
          </Field>
        )}
        {!hasCa && kind !== 'push' && (
          <Setting label={t.apiUrl} name="api_url" value={settings?.api_url} placeholder={t.defaultPlaceholder} />
        )}
      </Section>
    </>
  );
}

interface SettingProps {
  readonly label: string;
  readonly name: string;
  readonly value?: string | number | null | undefined;
  readonly type?: 'text' | 'number' | 'url' | 'password';
  readonly required?: boolean;
  readonly placeholder?: string | undefined;
  readonly hint?: string | undefined;
}

/** An uncontrolled input for a channel setting, with browser autofill off. */
function Setting({ value, type = 'text', ...props }: SettingProps) {
  const autocomplete = type === 'password' ? 'new-password' : 'off';
  return <TextField {...props} type={type} autocomplete={autocomplete} defaultValue={String(value ?? '')} />;
}

/** A write-only field: leaving it empty keeps the stored secret. */
function Secret({ isStored, required = false, ...field }: SettingProps & { readonly isStored: boolean }) {
  const t = texts.value.channels;
  const stored = isStored ? { placeholder: t.secretUnchangedPlaceholder, hint: t.secretAgain } : {};
  return <Setting {...stored} {...field} type="password" required={required && !isStored} />;
}

function Section({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <details>
      <summary>{title}</summary>
      <div class="fields">{children}</div>
    </details>
  );
}
