import { useId } from 'preact/hooks';
import { isJsonEqual } from './definition.ts';
import { parseFieldText, formatFieldText, type FieldInput } from './fields.ts';

interface Props {
  readonly label: string;
  readonly input: FieldInput;
  readonly value: unknown;
  /** Unit symbol after the value. */
  readonly sign?: string | undefined;
  readonly hint?: string | undefined;
  readonly error?: string | undefined;
  readonly class?: string;
  readonly set: (value: unknown) => void;
}

/** A labelled text input that keeps the typed text as long as it parses to the rule's current value. */
export function RuleFieldInput({ label, input, value, sign = '', hint, error, class: className = '', set }: Props) {
  const id = useId();
  const note = error ?? hint;
  return (
    <div class={`field ${className}`}>
      <label class="field">
        {label}{' '}
        <span class="with-unit">
          <input
            class="input"
            spellcheck={false}
            autocomplete="off"
            aria-invalid={error !== undefined}
            aria-describedby={note === undefined ? undefined : id}
            ref={(element) => {
              if (element !== null && !isJsonEqual(parseFieldText(input, element.value), value))
                element.value = formatFieldText(input, value);
            }}
            onInput={({ currentTarget }) => {
              const typed = parseFieldText(input, currentTarget.value);
              if (!isJsonEqual(typed, value)) set(typed);
            }}
            // Shows how a duration was understood: "10" becomes "10 s".
            onBlur={({ currentTarget }) => {
              if (input === 'duration') currentTarget.value = formatFieldText(input, value);
            }}
          />
          {sign !== '' && <span>{sign}</span>}
        </span>
      </label>
      {note !== undefined && (
        <small
          id={id}
          class={error === undefined ? undefined : 'field-error'}
          role={error === undefined ? undefined : 'status'}
        >
          {note}
        </small>
      )}
    </div>
  );
}
