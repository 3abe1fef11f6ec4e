import type { ComponentChildren } from 'preact';
import { texts } from '../../i18n/texts.ts';

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly value?: string | number | null | undefined;
  readonly type?: 'text' | 'number' | 'url' | 'password';
  readonly required?: boolean;
  readonly placeholder?: string | undefined;
  readonly hint?: string | undefined;
}

export function Field({ label, name, value, type = 'text', required = false, placeholder, hint }: FieldProps) {
  const autocomplete = type === 'password' ? 'new-password' : 'off';
  return (
    <label class="field">
      {label}{' '}
      <input
        class="input"
        {...{ name, type, required, placeholder, autocomplete }}
        defaultValue={String(value ?? '')}
      />
      {hint !== undefined && <small>{hint}</small>}
    </label>
  );
}

/** A write-only field: leaving it empty keeps the stored secret. */
export function Secret({ isStored, required = false, ...field }: FieldProps & { readonly isStored: boolean }) {
  const t = texts.value.channels;
  const stored = isStored ? { placeholder: t.kept, hint: t.secretAgain } : {};
  return <Field {...stored} {...field} type="password" required={required && !isStored} />;
}

interface ChoiceProps extends Pick<FieldProps, 'label' | 'name' | 'value'> {
  /** Option labels by value. */
  readonly options: Readonly<Record<string, string>>;
}

export function Choice({ label, name, value, options }: ChoiceProps) {
  return (
    <label class="field">
      {label}{' '}
      <select class="select" name={name}>
        {Object.entries(options).map(([option, text]) => (
          <option key={option} value={option} selected={option === value}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

export function Section({ title, children }: { readonly title: string; readonly children: ComponentChildren }) {
  return (
    <details>
      <summary>{title}</summary>
      <div class="fields">{children}</div>
    </details>
  );
}
