import { useMemo } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatKm, formatPosition } from '../../format/measures.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { toScenePlaces, toStationMarkers } from '../../map/alert-scene.ts';
import { boundingBox, earthquakeBounds } from '../../map/bounds.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';
import { pointToPosition } from '../arrivals.ts';
import { severityIcon } from '../icon.tsx';
import { Panel } from '../layout.tsx';
import { loadLandmarks } from '../load-landmarks.ts';

const PADDING = { top: 8, right: 8, bottom: 8, left: 8 };
const AROUND_M = 320_000;
const NO_PLACES: readonly Place[] = [];

interface AlertMapProps {
  readonly alert: AlertDetails;
  /** The areas of expected shaking, for an earthquake. */
  readonly intensity?: MapScene['intensity'];
}

export function AlertMap({ alert, intensity = [] }: AlertMapProps) {
  const places = useResource('places', loadLandmarks).data.value ?? NO_PLACES;
  const { alertPage: t, earthquake } = texts.value;
  const { locale } = userLocale.value;
  const { wave, position, status } = alert;
  const scene = useMemo((): MapScene => {
    const real = alert.state === 'cancelled' ? undefined : alert;
    return {
      wave,
      intensity,
      isExercise: status !== 'Actual',
      votes: toStationMarkers(alert, locale),
      alerts: toDeviceMarkers(alert),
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

/** Marks the device of a single-device alert. */
function toDeviceMarkers({ id, device, position, severity, status }: AlertDetails): MapScene['alerts'] {
  if (device === null || position === null) return [];
  const className = status === 'Actual' ? `sev-${severity.toLowerCase()}` : 'is-exercise sev-severe';
  return [
    { id, className, title: device.name, position: pointToPosition(position), icon: severityIcon(severity, status) },
  ];
}

function pointOf({ lat, lon }: { readonly lat: number; readonly lon: number }) {
  return { type: 'Point' as const, coordinates: [lon, lat] as [number, number] };
}
