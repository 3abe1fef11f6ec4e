import type { AllowedBand } from '../../core/detection/rules/allowed-band.ts';
import { overviewTexts } from '../i18n/overview.ts';

/** `Allowed 2 °C to 8 °C`; empty without a band. */
export function describeBand(band: AllowedBand | null, format: (value: number) => string): string {
  const t = overviewTexts.value.tiles;
  const { min = null, max = null } = band ?? {};
  if (min === null) return max === null ? '' : t.atMost(format(max));
  return max === null ? t.atLeast(format(min)) : t.between(format(min), format(max));
}
