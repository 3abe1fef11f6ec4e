/** Which places a report speaks of. */
import type { EarthquakeReport } from '../../../contracts/api/track-record.ts';
import { localiseTownName } from '../../../core/places/town-names.ts';
import type { ResidentLanguage } from '../../../core/residents/wording.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';

type Place = Pick<EarthquakeReport['places'][number], 'warned' | 'told' | 'expected' | 'measured'>;

interface Naming extends Pick<EarthquakeReport, 'purpose' | 'near'> {
  readonly official: { readonly region: string } | null;
}

/** The model is often one class off, so it takes this much to state that a place shook without a measurement. */
const SURELY_FELT_INTENSITY = MIN_WARNING_INTENSITY + 1;

/** An official magnitude stands only under the catalogue's place. Empty if there is none to name. */
export function titlePlaceOf({ purpose, near, official }: Naming, language: ResidentLanguage): string {
  if (official !== null) return official.region;
  return purpose === 'drill' || near === null ? '' : localiseTownName(near, language);
}

function hasShaken({ measured, expected }: Place): boolean {
  if ((measured?.intensity ?? 0) >= MIN_WARNING_INTENSITY) return true;
  return (measured === null || measured.lower_bound) && (expected ?? 0) >= SURELY_FELT_INTENSITY;
}

const strengthOf = ({ measured, expected, told }: Place): number =>
  Math.max(measured?.intensity ?? 0, expected ?? told ?? 0);

/** The places that were warned or shaken, the most shaken first. */
export const affectedPlaces = <T extends Place>(places: readonly T[]): T[] =>
  places.filter((place) => place.warned || hasShaken(place)).sort((a, b) => strengthOf(b) - strengthOf(a));
