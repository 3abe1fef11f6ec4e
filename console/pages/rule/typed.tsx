import { isSame } from './definition.ts';
import { readTyped, writeTyped, type Field } from './fields.ts';

interface TypedProps {
  /** Where no label is around it. */
  readonly label?: string;
  readonly value: unknown;
  readonly field: Field;
  readonly isWrong: boolean;
  readonly set: (text: string) => void;
}

/** Keeps the text that is typed as long as it says the same as the rule. */
export function Typed({ label, value, field, isWrong, set }: TypedProps) {
  return (
    <input
      class="input"
      inputMode={field.input === 'number' ? 'decimal' : 'text'}
      spellcheck={false}
      autocomplete="off"
      aria-label={label}
      aria-invalid={isWrong}
      ref={(input) => {
        if (input !== null && !isSame(readTyped(field, input.value), value)) input.value = writeTyped(value);
      }}
      onInput={(event) => set(event.currentTarget.value)}
    />
  );
}
