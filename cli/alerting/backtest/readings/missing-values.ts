/** Finds the numbers that loggers write when they have no value, such as -9999. */
import { converterBetween } from '../../../../core/telemetry/unit-conversion.ts';
import { isTemperature } from './unit-names.ts';

/** These mean "no value" wherever they are far from a series' other values. */
const CONVENTIONAL: ReadonlySet<number> = new Set([
  -999, -999.9, -999.99, -9999, -9999.9, -9999.99, -99_999, -999_999, -6999, -7999, -888.88,
]);
/** These often do, but can also be a true excursion. */
const SUSPICIOUS: ReadonlySet<number> = new Set([
  -99, -99.9, -99.99, -127, -196.6, -3276.8, -32_768, 999, 999.9, 999.99, 3276.7, 6553.5, 6999, 7999, 9999, 9999.9,
  32_767, 65_535, 99_999, 999_999,
]);
/** What a DS18B20 thermometer sends after a reset. */
const RESET_VALUE_CEL = 85;
/** A marker is far from the other values if it is this many times the nearest of them. */
const FAR_FACTOR = 4;
const ABSOLUTE_ZERO_CEL = -273.15;
/** Humidity sensors overshoot by a few per cent. */
const HUMIDITY = { min: -10, max: 120 };
const MAX_MARKERS = 100;

export const isConventionalMarker = (written: number): boolean => CONVENTIONAL.has(written);

interface Marker {
  /** The number as it is written, and in the series' stored unit. */
  readonly written: number;
  readonly stored: number;
  /** Where it first occurs. */
  readonly at: number;
  readonly isImpossible: boolean;
  count: number;
}

/** The range of values that physics allows in a unit. */
function possibleRangeOf(unit: string | undefined): { readonly min: number; readonly max: number } {
  if (unit === '%RH') return HUMIDITY;
  const fromCelsius = unit !== undefined && isTemperature(unit) ? converterBetween('Cel', unit) : undefined;
  return { min: fromCelsius?.convert(ABSOLUTE_ZERO_CEL) ?? -Infinity, max: Infinity };
}

/** Collects the possible missing-value markers of one series. */
export class MarkerSurvey {
  readonly #range: ReturnType<typeof possibleRangeOf>;
  readonly #markers = new Map<number, Marker>();
  readonly #isTemperature: boolean;
  /** Minimum and maximum of the series, excluding possible missing-value markers. */
  #min = Infinity;
  #max = -Infinity;

  /** @param unit that of the stored values, or the rule's if they have none */
  constructor(unit: string | undefined) {
    this.#range = possibleRangeOf(unit);
    this.#isTemperature = isTemperature(unit);
  }

  add(written: number, stored: number, at: number): void {
    const isImpossible = stored < this.#range.min || stored > this.#range.max;
    const isSuspicious = SUSPICIOUS.has(written) || (this.#isTemperature && stored === RESET_VALUE_CEL);
    if (!isImpossible && !CONVENTIONAL.has(written) && !isSuspicious) {
      this.#min = Math.min(this.#min, written);
      this.#max = Math.max(this.#max, written);
      return;
    }
    const known = this.#markers.get(written);
    if (known !== undefined) known.count += 1;
    else if (this.#markers.size < MAX_MARKERS)
      this.#markers.set(written, { written, stored, at, isImpossible, count: 1 });
  }

  /** The markers that cannot be measurements, and those that may be. */
  judge(): { readonly missing: readonly Marker[]; readonly suspected: readonly Marker[] } {
    const largest = Math.max(0, this.#max, -this.#min);
    // Power and flow may change their sign, but a thermometer that has only been above zero does not reach -127.
    const nearestTo = (written: number): number => (this.#isTemperature && written < 0 ? -this.#min : largest);
    const isFar = ({ written }: Marker): boolean => Math.abs(written) > FAR_FACTOR * nearestTo(written);
    const outliers = [...this.#markers.values()].filter((marker) => marker.isImpossible || isFar(marker));
    const isMissing = ({ written, isImpossible }: Marker): boolean =>
      isImpossible
        ? CONVENTIONAL.has(written) || SUSPICIOUS.has(written)
        : CONVENTIONAL.has(written) && Math.abs(written) > FAR_FACTOR * largest;
    const isSuspected = (marker: Marker): boolean => marker.isImpossible || this.#min <= this.#max;
    return {
      missing: outliers.filter(isMissing),
      suspected: outliers.filter((marker) => !isMissing(marker) && isSuspected(marker)),
    };
  }
}

/** Whether `--missing` lists a cell, by its text or as a number. */
export function createMissingTest(listed: readonly string[] = []): (text: string, number?: number) => boolean {
  const texts = new Set(listed);
  const numbers = new Set(listed.map((text) => Number(text.replace(',', '.'))));
  if (texts.size === 0) return () => false;
  return (text, number) => texts.has(text) || (number !== undefined && numbers.has(number));
}

/** With `--missing none`, only the listed values are missing. */
export const keepsMarkers = (listed: readonly string[] = []): boolean => listed.includes('none');
