interface SwitchProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly choices: readonly { readonly value: Value; readonly text: string; readonly count?: number | undefined }[];
  readonly choose: (value: Value) => void;
  readonly look?: string;
}

/** One of a few. */
export function Switch<Value extends string>({ label, value, choices, choose, look = '' }: SwitchProps<Value>) {
  return (
    <span class={`switch ${look}`} role="group" aria-label={label}>
      {choices.map((choice) => (
        <button
          key={choice.value}
          type="button"
          aria-pressed={choice.value === value}
          data-none={choice.count === 0 ? '' : undefined}
          onClick={() => choose(choice.value)}
        >
          {choice.text}
          {choice.count !== undefined && <b> {choice.count}</b>}
        </button>
      ))}
    </span>
  );
}
