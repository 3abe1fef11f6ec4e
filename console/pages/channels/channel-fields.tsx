import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { Checkbox, Field, TextField, SelectField } from '../../components/form.tsx';
import { language, texts } from '../../i18n/texts.ts';
import { formFieldsOf, type FormField, type StoredSettings } from './channel-form-values.ts';
import { CHANNEL_FORMS, LIMIT_INPUTS, type Input, type InputEntry, type Text } from './channel-forms.ts';

export const translate = (text: Text): string => (typeof text === 'string' ? text : text[language.value]);

export function ChannelFields({ kind, settings }: { readonly kind: ChannelType; readonly settings: StoredSettings }) {
  const t = texts.value.channels;
  const [choices, setChoices] = useState({});
  const { about, inputs } = CHANNEL_FORMS[kind];
  const fields = formFieldsOf(kind, settings);
  const shown = Object.entries<InputEntry>({ ...LIMIT_INPUTS, ...inputs }).flatMap(([name, entry]) => {
    const input = typeof entry === 'function' ? entry({ ...settings, ...choices }, t) : entry;
    const field = fields.find((each) => each.name === name);
    return input === undefined || field === undefined ? [] : [{ input, field }];
  });
  const choose = (name: string, value: string): void => setChoices({ ...choices, [name]: value });
  const renderInputs = (isAdvanced: true | undefined) =>
    shown
      .filter(({ input }) => input.isAdvanced === isAdvanced)
      .map(({ input, field }) => (
        <div key={field.name} class={input.isHalf ? 'half' : undefined}>
          <Control input={input} field={field} settings={settings} choose={choose} />
        </div>
      ));
  return (
    <>
      {about !== undefined && <p>{translate(about)}</p>}
      <div class="channel-inputs">{renderInputs(undefined)}</div>
      <Section title={t.advanced}>{renderInputs(true)}</Section>
    </>
  );
}

interface ControlProps {
  readonly input: Input;
  readonly field: FormField;
  readonly settings: StoredSettings;
  readonly choose: (name: string, value: string) => void;
}

function Control({ input, field, settings, choose }: ControlProps) {
  const t = texts.value.channels;
  const { name, type, initial } = field;
  const label = translate(input);
  if (name === 'oauth') return <OAuthFields title={label} settings={settings} />;
  if (type === 'boolean') return <Checkbox label={label} name={name} defaultChecked={initial === true} />;
  const isStoredSecret = hasStoredSecret(field, settings);
  const isCredential = field.access === 'credential';
  const usualHint = isStoredSecret && isCredential ? t.secretAgain : undefined;
  const hint = input.hint === undefined ? usualHint : translate(input.hint);
  const common = { name, defaultValue: [initial ?? ''].flat().join(' ') };
  if (input.options !== undefined) {
    const options = Object.entries(input.options).map(([choice, text]) => [choice, translate(text)] as const);
    const onValueChange = (value: string): void => choose(name, value);
    return <SelectField {...common} label={label} hint={hint} options={options} onValueChange={onValueChange} />;
  }
  const placeholder = isStoredSecret ? t.secretUnchangedPlaceholder : translate(input.placeholder ?? '');
  const attributes = { ...common, ...PLAIN, placeholder, required: field.isRequired && !isStoredSecret };
  if (input.rows !== undefined) {
    return (
      <Field label={label} hint={hint}>
        <textarea {...attributes} class="input" rows={input.rows} spellcheck={false} />
      </Field>
    );
  }
  const plainType = type === 'number' || type === 'url' ? type : 'text';
  return <TextField {...attributes} label={label} hint={hint} type={plainType} {...(isCredential && PASSWORD)} />;
}

/** Browsers must not fill in the user's own login. */
const PLAIN = { autocomplete: 'off' } as const;
const PASSWORD = { type: 'password', autocomplete: 'new-password' } as const;

/** Whether the channel has a value that the API does not return, which an empty input keeps. */
function hasStoredSecret({ name, access, initial, isRequired }: FormField, settings: StoredSettings): boolean {
  const reported: Readonly<Record<string, unknown>> | undefined = settings;
  if (reported === undefined || access === 'readable' || initial !== undefined) return false;
  return isRequired || reported[`has_${name}`] === true;
}

function OAuthFields({ title, settings }: { readonly title: string; readonly settings: StoredSettings }) {
  const t = texts.value.channels;
  const oauth = settings?.oauth;
  const shown = (name: keyof NonNullable<typeof oauth>) => ({ name: `oauth.${name}`, defaultValue: oauth?.[name] });
  const kept = { placeholder: oauth && t.secretUnchangedPlaceholder };
  return (
    <Section title={title}>
      <TextField {...PLAIN} {...shown('token_url')} label={t.tokenUrl} hint={oauth && t.oauthOffHint} />
      <TextField {...PLAIN} {...shown('client_id')} label={t.clientId} />
      <TextField {...PASSWORD} {...kept} name="oauth.client_secret" label={t.clientSecret} hint={t.oauthHint} />
      <TextField {...PASSWORD} name="oauth.refresh_token" label={t.refreshToken} />
      <TextField {...PLAIN} {...shown('scope')} label={t.scope} />
    </Section>
  );
}

function Section({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <details>
      <summary>{title}</summary>
      <div class="channel-inputs">{children}</div>
    </details>
  );
}
