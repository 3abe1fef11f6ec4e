import { WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { texts } from '../texts/texts.ts';

interface Props {
  /** Undefined for the default, III. */
  readonly value: number | undefined;
  readonly disabled?: boolean;
  readonly change: (value: number | undefined) => void;
}

export function MinIntensitySelect({ value = WARNING_INTENSITY, disabled = false, change }: Props) {
  const { levels, other } = texts.value.routes.minIntensity;
  const options = new Map(levels.map((label, index) => [WARNING_INTENSITY + index, label]));
  // The API accepts higher and fractional values.
  if (!options.has(value)) options.set(value, other(value));
  return (
    <select
      class="select"
      name="min_intensity"
      value={value}
      disabled={disabled}
      onChange={(event) => {
        const chosen = Number(event.currentTarget.value);
        change(chosen === WARNING_INTENSITY ? undefined : chosen);
      }}
    >
      {[...options].map(([intensity, label]) => (
        <option key={intensity} value={intensity}>
          {label}
        </option>
      ))}
    </select>
  );
}
