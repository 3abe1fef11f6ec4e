export type Matcher = (...words: readonly (string | null | undefined)[]) => boolean;

export const matcherOf =
  (filter: string): Matcher =>
  (...words) =>
    words.some((word) => word?.toLowerCase().includes(filter.trim().toLowerCase()));

interface SensorFilterProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (filter: string) => void;
}

export function SensorFilter({ label, value, onChange }: SensorFilterProps) {
  return (
    <input
      class="input filter"
      type="search"
      aria-label={label}
      placeholder={label}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}
