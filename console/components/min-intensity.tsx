import { MIN_WARNING_INTENSITY } from '../../core/seismology/intensity.ts';
import { texts } from '../i18n/texts.ts';
import { Select } from './form.tsx';

interface Props {
  readonly value: number | undefined;
  readonly change: (value: number | undefined) => void;
}

export function MinIntensitySelect({ value, change }: Props) {
  const { any, levels, other } = texts.value.routes.minIntensity;
  const options = new Map(levels.map((label, index) => [MIN_WARNING_INTENSITY + index, label]));
  // The API accepts higher and fractional values.
  if (value !== undefined && !options.has(value)) options.set(value, other(value));
  return (
    <Select
      name="min_intensity"
      value={value ?? ''}
      options={[...options]}
      onValueChange={(chosen) => change(chosen === '' ? undefined : Number(chosen))}
    >
      <option value="">{any}</option>
    </Select>
  );
}
