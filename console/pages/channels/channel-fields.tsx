import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ChannelType } from '../../../contracts/operations/channels.ts';
import { Checkbox, Field, TextField, SelectField } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { formFieldsOf, removalNameOf, type FormField, type StoredSettings } from './channel-form-values.ts';
import { CHANNEL_FORMS, LIMIT_INPUTS, translate, type Input, type InputEntry } from './channel-forms.ts';
import type { FieldErrors } from './use-field-errors.ts';

interface FieldsProps {
  readonly kind: ChannelType;
  readonly settings: StoredSettings;
  /** Limits the form to these fields. */
  readonly only?: readonly string[];
  readonly errors: FieldErrors;
  /** Called when a choice changes, such as a webhook's format. */
  readonly onChoose?: (name: string, value: string) => void;
}

export function ChannelFields({ kind, settings, only, errors, onChoose }: FieldsProps) {
  const t = texts.value.channels;
  const [choices, setChoices] = useState({});
  const { about, inputs } = CHANNEL_FORMS[kind];
  const fields = formFieldsOf(kind, settings).filter(({ name }) => only?.includes(name) ?? true);
  const shown = Object.entries<InputEntry>({ ...LIMIT_INPUTS, ...inputs }).flatMap(([name, entry]) => {
    const input = typeof entry === 'function' ? entry({ ...settings, ...choices }, t) : entry;
    const field = fields.find((each) => each.name === name);
    return input === undefined || field === undefined ? [] : [{ input, field }];
  });
  const advanced = shown.filter(({ input }) => input.isAdvanced);
  const choose = (name: string, value: string): void => {
    setChoices({ ...choices, [name]: value });
    onChoose?.(name, value);
  };
  const renderInput = ({ input, field }: (typeof shown)[number]) => (
    <div key={field.name} class={input.isHalf ? 'half' : undefined}>
      <Control input={input} field={field} settings={settings} errors={errors} choose={choose} />
      {field.isNullable && hasStoredSecret(field, settings) && (
        <Checkbox class="small" label={t.removeSecret} name={removalNameOf(field.name)} />
      )}
    </div>
  );
  return (
    <>
      {about !== undefined && <p>{translate(about)}</p>}
      <div class="channel-inputs">{shown.filter(({ input }) => !input.isAdvanced).map(renderInput)}</div>
      {advanced.length > 0 && (
        <Section title={t.advanced} hasError={advanced.some(({ field }) => errors.has(field.name))}>
          {advanced.map(renderInput)}
        </Section>
      )}
    </>
  );
}

interface ControlProps extends Pick<FieldsProps, 'settings' | 'errors'> {
  readonly input: Input;
  readonly field: FormField;
  readonly choose: (name: string, value: string) => void;
}

function Control({ input, field, settings, errors, choose }: ControlProps) {
  const t = texts.value.channels;
  const { name, type, initial } = field;
  const label = translate(input);
  if (name === 'oauth') return <OAuthFields title={label} settings={settings} errors={errors} />;
  const isStoredSecret = hasStoredSecret(field, settings);
  const isCredential = field.access === 'credential';
  const usualHint = isStoredSecret && isCredential ? t.secretAgain : undefined;
  const notes = { label, hint: input.hint === undefined ? usualHint : translate(input.hint), error: errors.get(name) };
  if (type === 'boolean') {
    return (
      <div class="field">
        <Checkbox label={label} name={name} defaultChecked={initial === true} />
        {notes.error ? <small class="field-error">{notes.error}</small> : notes.hint && <small>{notes.hint}</small>}
      </div>
    );
  }
  const common = { name, defaultValue: [initial ?? ''].flat().join(' ') };
  if (input.options !== undefined) {
    const options = Object.entries(input.options).map(([choice, text]) => [choice, translate(text)] as const);
    return <SelectField {...common} {...notes} options={options} onValueChange={(value) => choose(name, value)} />;
  }
  const placeholder = isStoredSecret ? t.secretUnchangedPlaceholder : translate(input.placeholder ?? '');
  const attributes = { ...common, ...PLAIN, placeholder, required: field.isRequired && !isStoredSecret };
  if (input.rows !== undefined) {
    return (
      <Field {...notes}>
        <textarea {...attributes} class="input" rows={input.rows} spellcheck={false} />
      </Field>
    );
  }
  if (isCredential) return <TextField {...attributes} {...notes} {...PASSWORD} />;
  if (type === 'number') return <TextField {...attributes} {...notes} type="number" />;
  if (type === 'url') return <TextField {...attributes} {...notes} type="url" />;
  return <TextField {...attributes} {...notes} type="text" />;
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

function OAuthFields({
  title,
  settings,
  errors,
}: Pick<FieldsProps, 'settings' | 'errors'> & { readonly title: string }) {
  const t = texts.value.channels;
  const oauth = settings?.oauth;
  const named = (name: string) => ({ name: `oauth.${name}`, error: errors.get(`oauth.${name}`) });
  const shown = (name: keyof NonNullable<typeof oauth>) => ({ ...named(name), defaultValue: oauth?.[name] });
  const kept = { placeholder: oauth && t.secretUnchangedPlaceholder };
  return (
    <Section title={title} hasError={[...errors.keys()].some((name) => name.startsWith('oauth'))}>
      {errors.has('oauth') && <small class="field-error">{errors.get('oauth')}</small>}
      <TextField {...PLAIN} {...shown('token_url')} label={t.tokenUrl} hint={oauth && t.oauthOffHint} />
      <TextField {...PLAIN} {...shown('client_id')} label={t.clientId} />
      <TextField {...PASSWORD} {...kept} {...named('client_secret')} label={t.clientSecret} hint={t.oauthHint} />
      <TextField {...PASSWORD} {...named('refresh_token')} label={t.refreshToken} />
      <TextField {...PLAIN} {...shown('scope')} label={t.scope} />
    </Section>
  );
}

interface SectionProps {
  readonly title: string;
  /** Unfolds the section, so that the error is seen. */
  readonly hasError: boolean;
  readonly children: ComponentChildren;
}

function Section({ title, hasError, children }: SectionProps) {
  return (
    <details open={hasError || undefined}>
      <summary>{title}</summary>
      <div class="channel-inputs">{children}</div>
    </details>
  );
}
