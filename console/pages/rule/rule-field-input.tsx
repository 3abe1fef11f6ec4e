import { isJsonEqual } from './definition.ts';
import { parseFieldText, formatFieldText, type RuleFormField } from './fields.ts';

interface Props {
  /** Accessible name, for an input without a surrounding `<label>`. */
  readonly label?: string;
  readonly value: unknown;
  readonly field: RuleFormField;
  readonly isInvalid: boolean;
  readonly set: (text: string) => void;
}

/** A text input that keeps the typed text as long as it parses to the rule's current value. */
export function RuleFieldInput({ label, value, field, isInvalid, set }: Props) {
  return (
    <input
      class="input"
      inputMode={field.input === 'number' ? 'decimal' : 'text'}
      spellcheck={false}
      autocomplete="off"
      aria-label={label}
      aria-invalid={isInvalid}
      ref={(input) => {
        if (input !== null && !isJsonEqual(parseFieldText(field, input.value), value))
          input.value = formatFieldText(value);
      }}
      onInput={(event) => set(event.currentTarget.value)}
    />
  );
}
