import { useEffect, useId, useState } from 'preact/hooks';
import { pickerTexts } from '../i18n/pickers.ts';
import { Icon } from './icon.tsx';
import './picker.css';

export interface PickerOption {
  readonly value: string;
  readonly label: string;
  /** Secondary text, such as an id or a count. It is searched too. */
  readonly detail?: string | undefined;
}

export interface PickerFieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly placeholder?: string | undefined;
  readonly values: readonly string[];
  readonly onChange: (values: readonly string[]) => void;
  /** Maximum number of values. A further choice replaces the last value, so 1 makes a single-choice picker. */
  readonly max?: number | undefined;
  readonly disabled?: boolean | undefined;
}

interface PickerProps extends PickerFieldProps {
  /** Undefined while loading. */
  readonly options: readonly PickerOption[] | undefined;
  readonly hasFailed?: boolean | undefined;
  /** Label of a chosen value that is not among the options. */
  readonly labelOf?: (value: string) => string | undefined;
  /** Whether typed text that is not an option may be used as a value. */
  readonly acceptsText?: ((text: string) => boolean) | undefined;
  /** Says what is wrong with other text, if more is accepted than the options. */
  readonly unchosenText?: string;
  /** For options that the server filters: called with the search text, also when the list opens. */
  readonly onSearch?: (text: string) => void;
}

export const MAX_PICKER_OPTIONS = 30;

/** For a Save button outside a form: points out typed text that is not a value yet, and returns whether there is any. */
export const reportUnchosenText = (): boolean =>
  document.querySelector<HTMLInputElement>('.picker input:invalid')?.reportValidity() === false;

/** A searchable multiple-choice field, following the ARIA combobox pattern. */
export function Picker(props: PickerProps) {
  const { label, hint, values, onChange, options, max = Infinity, acceptsText, onSearch, disabled } = props;
  const t = pickerTexts.value;
  const id = useId();
  const [text, setText] = useState('');
  const [isOpen, setOpen] = useState(false);
  const [activeIndex, setActiveIndex] = useState(-1);
  const typed = text.trim();
  const matches = (options ?? []).filter((option) => !values.includes(option.value) && isMatch(option, typed));
  const exact = options?.find((option) => option.value === typed || option.label === typed);
  const isNewValue = exact === undefined && !values.includes(typed) && acceptsText?.(typed) === true;
  const shown = [
    ...matches.slice(0, MAX_PICKER_OPTIONS),
    ...(isNewValue ? [{ value: typed, label: t.use(typed) }] : []),
  ];
  const isExpanded = isOpen && shown.length > 0;
  useEffect(() => {
    document.getElementById(`${id}-${activeIndex}`)?.scrollIntoView({ block: 'nearest' });
  }, [activeIndex]);

  const search = (next: string): void => {
    setText(next);
    setOpen(true);
    setActiveIndex(next.trim() === '' ? -1 : 0);
    onSearch?.(next.trim());
  };
  const close = (): void => {
    setText('');
    setOpen(false);
    setActiveIndex(-1);
  };
  const choose = (value: string): void => {
    if (!values.includes(value)) onChange([...values.slice(0, max - 1), value]);
    close();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      if (!isOpen) search(text);
      const count = Math.max(1, shown.length);
      const previousIndex = activeIndex < 1 ? count - 1 : activeIndex - 1;
      setActiveIndex(event.key === 'ArrowDown' ? (activeIndex + 1) % count : previousIndex);
    } else if (event.key === 'Enter' && (typed !== '' || activeIndex >= 0)) {
      const option = shown[activeIndex];
      if (option === undefined) setOpen(false);
      else choose(option.value);
    } else if (event.key === 'Escape' && (isOpen || text !== '')) close();
    else if (event.key === 'Backspace' && text === '' && values.length > 0) onChange(values.slice(0, -1));
    else return;
    // Also keeps Enter from submitting the form, and Escape from closing its dialog.
    event.preventDefault();
  };
  // A complete value counts without Enter, so that it is not lost when the user goes straight to Save.
  const onBlur = (): void => {
    if (exact !== undefined || isNewValue) choose(exact?.value ?? typed);
    else if (typed === '' || values.includes(typed)) close();
    else setOpen(false);
  };
  const whyUnchosen = options === undefined && !props.hasFailed ? t.loading : (props.unchosenText ?? t.unchosen);
  // Other text stays, and blocks the form, until the options arrive or the user corrects it.
  const unchosen = !isOpen && typed !== '' ? whyUnchosen : undefined;
  useEffect(() => {
    if (unchosen !== undefined) onBlur();
  }, [unchosen]);
  const error = unchosen ?? props.error;
  const noOptionsText = options === undefined ? t.loading : t.noMatches;
  const emptyText = props.hasFailed === true ? t.failed : noOptionsText;

  return (
    <div class="field picker">
      <label for={id}>{label}</label>
      <div class="picker-control">
        {values.map((value) => {
          const name = options?.find((option) => option.value === value)?.label ?? props.labelOf?.(value) ?? value;
          return (
            <span key={value} class="picker-value">
              <span>{name}</span>
              <button
                type="button"
                aria-label={t.remove(name)}
                disabled={disabled}
                onClick={() => {
                  onChange(values.filter((other) => other !== value));
                  document.getElementById(id)?.focus();
                }}
              >
                <Icon name="cross" />
              </button>
            </span>
          );
        })}
        <input
          id={id}
          ref={(input) => input?.setCustomValidity(typed === '' ? '' : (unchosen ?? t.unchosen))}
          role="combobox"
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          aria-autocomplete="list"
          aria-expanded={isExpanded}
          aria-controls={`${id}-list`}
          aria-activedescendant={isExpanded && activeIndex in shown ? `${id}-${activeIndex}` : undefined}
          aria-invalid={error !== undefined}
          aria-describedby={(error ?? hint) === undefined ? undefined : `${id}-note`}
          placeholder={values.length === 0 ? (props.placeholder ?? t.search) : undefined}
          disabled={disabled}
          value={text}
          onInput={(event) => search(event.currentTarget.value)}
          onClick={() => search(text)}
          onKeyDown={onKeyDown}
          onBlur={onBlur}
        />
        {/* Preventing the default keeps the focus in the input during a click. */}
        <div class="picker-popup" hidden={!isOpen} onMouseDown={(event) => event.preventDefault()}>
          <ul id={`${id}-list`} role="listbox" aria-label={label} hidden={!isExpanded}>
            {shown.map((option: PickerOption, index) => (
              <li
                key={option.value}
                id={`${id}-${index}`}
                role="option"
                aria-selected={index === activeIndex}
                onClick={() => choose(option.value)}
              >
                <span>{option.label}</span> {option.detail !== undefined && <small>{option.detail}</small>}
              </li>
            ))}
          </ul>
          {isOpen && shown.length === 0 && <p role="status">{emptyText}</p>}
          {matches.length > MAX_PICKER_OPTIONS && <p>{t.more}</p>}
        </div>
      </div>
      {(error ?? hint) !== undefined && (
        <small id={`${id}-note`} class={error === undefined ? undefined : 'picker-error'}>
          {error ?? hint}
        </small>
      )}
    </div>
  );
}

function isMatch({ value, label, detail = '' }: PickerOption, text: string): boolean {
  return [value, label, detail].some((each) => each.toLowerCase().includes(text.toLowerCase()));
}
