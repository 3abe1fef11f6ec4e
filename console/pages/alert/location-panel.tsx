import { useMemo } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { Panel } from '../../components/layout.tsx';
import { formatKm, formatPosition } from '../../format/measures.ts';
import { boundingBox, earthquakeBounds } from '../../map/bounds.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';
import { toScenePlaces, triggeredStationsOf } from '../../map/alert-scene.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

const PADDING = { top: 8, right: 8, bottom: 8, left: 8 };
const AROUND_M = 320_000;

/** A small map of the epicentre, intensity rings and triggered stations. */
export function LocationPanel({ alert, places }: { readonly alert: AlertDetails; readonly places: readonly Place[] }) {
  const { alertPage: t, earthquake } = texts.value;
  const { locale } = userLocale.value;
  const { wave, position, status } = alert;
  const scene = useMemo((): MapScene => {
    const real = alert.state === 'cancelled' ? undefined : alert;
    return {
      wave,
      intensity: intensityAreas(real?.shaking),
      isExercise: status !== 'Actual',
      votes: triggeredStationsOf(alert, locale),
      alerts: [],
      places: toScenePlaces(real, places),
      devices: [],
      isSmall: true,
    };
  }, [alert.version, places, locale]);
  if (position === null) return null;
  const { lat, lon } = pointToPosition(position);
  const nearby = places.filter((place) => distanceM(pointToPosition(place.position), { lat, lon }) < AROUND_M);
  const bounds =
    alert.shaking === undefined
      ? boundingBox([
          position,
          ...scene.votes.map(({ position: at }) => pointOf(at)),
          ...nearby.map((place) => place.position),
        ])
      : earthquakeBounds(alert);
  const isUnlocated = wave === null && alert.shaking !== undefined;
  const where = `${isUnlocated ? `${earthquake.firstStation}: ` : ''}${formatPosition(lat, lon, locale)}`;
  return (
    <Panel
      id="where"
      title={t.location}
      aside={
        wave === null ? where : `${where}, ${t.plusMinus(formatKm(Math.round(wave.error_m / 1000) * 1000, locale))}`
      }
    >
      <div class="small-map">
        <MapView devices={[]} scene={scene} view={bounds} padding={PADDING} label={`${t.location}: ${where}`} isStill />
      </div>
    </Panel>
  );
}

function pointOf({ lat, lon }: { readonly lat: number; readonly lon: number }) {
  return { type: 'Point' as const, coordinates: [lon, lat] as [number, number] };
}
