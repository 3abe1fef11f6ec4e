import type { ComponentChildren, ComponentProps } from 'preact';
import { useRef } from 'preact/hooks';
import { withErrorToast } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';

interface FormProps {
  readonly class?: string;
  /** Receives the form's named fields. If it throws, the error is shown in a toast. Not called again while it is pending. */
  readonly onSubmit?: (form: FormData) => Promise<void> | void;
  readonly children: ComponentChildren;
}

export function Form({ onSubmit = () => undefined, ...props }: FormProps) {
  const isPending = useRef(false);
  return (
    <form
      {...props}
      onSubmit={(event) => {
        event.preventDefault();
        // A dialog can be opened from within another form.
        event.stopPropagation();
        if (isPending.current) return;
        isPending.current = true;
        void withErrorToast(onSubmit)(new FormData(event.currentTarget)).finally(() => (isPending.current = false));
      }}
    />
  );
}

export function FormActions({
  submitLabel,
  onCancel,
}: {
  readonly submitLabel: string;
  readonly onCancel: () => void;
}) {
  return (
    <div class="actions">
      <button type="button" class="btn" onClick={onCancel}>
        {texts.value.frame.cancel}
      </button>
      <button class="btn main">{submitLabel}</button>
    </div>
  );
}

interface LabelProps {
  readonly label: string;
  readonly hint?: string | undefined;
  /** Shown in place of the hint. */
  readonly error?: string | undefined;
}

export function Field({ label, hint, error, children }: LabelProps & { readonly children: ComponentChildren }) {
  return (
    <label class="field">
      {label} {children}
      {error !== undefined && <small class="field-error">{error}</small>}
      {error === undefined && hint !== undefined && <small>{hint}</small>}
    </label>
  );
}

/** Preact types an element's attributes as a union, by its role. `Omit` would merge the members. */
type OmitFromEach<Props, Key extends PropertyKey> = Props extends unknown ? Omit<Props, Key> : never;

/** An element's attributes, with a callback for its value in place of the raw event handlers. */
type ControlProps<Tag extends 'input' | 'textarea' | 'select'> = OmitFromEach<
  ComponentProps<Tag>,
  'class' | 'label' | 'ref' | 'onInput' | 'onChange'
> & {
  readonly class?: string;
  readonly onValueChange?: (value: string) => void;
};

/** A labelled `<input>`. Other props become its attributes. */
export function TextField({
  label,
  hint,
  error,
  class: className = '',
  onValueChange,
  ...props
}: LabelProps & ControlProps<'input'>) {
  return (
    <Field label={label} hint={hint} error={error}>
      <input
        aria-invalid={error !== undefined || undefined}
        {...props}
        class={`input ${className}`}
        onInput={(event) => onValueChange?.(event.currentTarget.value)}
      />
    </Field>
  );
}

export type SelectOption = readonly [value: string | number, label: string | undefined];

type SelectProps = OmitFromEach<ControlProps<'select'>, 'class' | 'defaultValue'> & {
  /** Listed after any `<option>` children. */
  readonly options: readonly SelectOption[];
  /** The initially selected option of an uncontrolled select. */
  readonly defaultValue?: string | number | undefined;
};

/** A `<select>` without a visible label; give it an `aria-label`. */
export function Select({ options, defaultValue, onValueChange, children, ...props }: SelectProps) {
  return (
    <select {...props} class="select" onChange={(event) => onValueChange?.(event.currentTarget.value)}>
      {children}
      {options.map(([value, label]) => (
        <option key={value} value={value} selected={value === defaultValue || undefined}>
          {label}
        </option>
      ))}
    </select>
  );
}

export function SelectField({ label, hint, error, ...props }: LabelProps & SelectProps) {
  return (
    <Field label={label} hint={hint} error={error}>
      <Select {...props} />
    </Field>
  );
}

interface CheckboxProps extends Pick<ComponentProps<'input'>, 'name' | 'checked' | 'disabled'> {
  readonly defaultChecked?: boolean;
  readonly label: string;
  readonly class?: string;
  readonly onToggle?: (isChecked: boolean) => void;
}

export function Checkbox({ label, class: className, onToggle, ...props }: CheckboxProps) {
  return (
    <label class={className}>
      <input {...props} type="checkbox" onChange={(event) => onToggle?.(event.currentTarget.checked)} /> {label}
    </label>
  );
}
