import type { Map as MapLibre } from 'maplibre-gl';
import { useEffect, useState } from 'preact/hooks';
import { streetMapApi } from '../../contracts/api/endpoints/street-map.ts';
import { currentUser } from '../api/session.ts';
import { useApi } from '../api/use-api.ts';
import { formatKm, NBSP } from '../format/measures.ts';
import { streetMapTexts } from '../i18n/street-map.ts';
import { userLocale } from '../i18n/texts.ts';
import { showStreetMap } from './street-layers.ts';
import type { StreetFailure } from './street-requests.ts';

const MAX_BAR_PX = 90;

/** The scale bar, and the street map with its attribution. @param map a map whose style has loaded */
export function MapNotes({ map }: { readonly map: MapLibre }) {
  const t = streetMapTexts.value;
  const isAllowed = Boolean(currentUser.value);
  const setting = useApi(streetMapApi.get, { enabled: isAllowed }).data.value?.street_map;
  const [failure, setFailure] = useState<StreetFailure>();
  const isShown = Boolean(setting) && failure === undefined;
  useEffect(() => (setting && isShown ? showStreetMap(map, setting, setFailure) : undefined), [isShown]);
  return (
    <div class="over map-notes">
      <ScaleBar map={map} />
      {setting && isShown && (
        <span class="attribution">
          {setting.attribution_url === null ? (
            setting.attribution
          ) : (
            <a href={setting.attribution_url} target="_blank" rel="noopener noreferrer">
              {setting.attribution}
            </a>
          )}
        </span>
      )}
      {failure !== undefined && (
        <span role="status">
          {failure.blockedOrigin === undefined ? t.unavailable : t.blocked(failure.blockedOrigin)}{' '}
          <button type="button" class="link" onClick={() => setFailure(undefined)}>
            {t.retry}
          </button>
        </span>
      )}
    </div>
  );
}

/** The longest round distance that fits the bar, at the map's centre. */
function measureScale(map: MapLibre): { readonly metres: number; readonly pixels: number } {
  const centre = map.getCenter();
  const { x, y } = map.project(centre);
  const metresPerPixel = centre.distanceTo(map.unproject([x + 1, y]));
  const magnitude = 10 ** Math.floor(Math.log10(metresPerPixel * MAX_BAR_PX));
  const metres = magnitude * ([5, 2].find((step) => step * magnitude <= metresPerPixel * MAX_BAR_PX) ?? 1);
  return { metres, pixels: metres / metresPerPixel };
}

function ScaleBar({ map }: { readonly map: MapLibre }) {
  const [{ metres, pixels }, setScale] = useState(() => measureScale(map));
  useEffect(() => {
    const update = (): void => setScale(measureScale(map));
    update();
    map.on('move', update);
    return () => void map.off('move', update);
  }, [map]);
  return (
    <span class="scale-bar" title={streetMapTexts.value.scale} style={{ width: `${pixels}px` }}>
      {metres < 1000 ? `${metres}${NBSP}m` : formatKm(metres, userLocale.value.locale)}
    </span>
  );
}
