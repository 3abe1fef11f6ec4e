import type { Map as MapLibre } from 'maplibre-gl';
import { Icon } from '../components/icon.tsx';
import { texts } from '../i18n/texts.ts';

export function ZoomButtons({ map }: { readonly map: { readonly current: MapLibre | undefined } }) {
  const t = texts.value.now;
  return (
    <div class="over zoom">
      <button type="button" class="btn square" aria-label={t.zoomIn} onClick={() => map.current?.zoomIn()}>
        <Icon name="plus" />
      </button>
      <button type="button" class="btn square" aria-label={t.zoomOut} onClick={() => map.current?.zoomOut()}>
        <Icon name="minus" />
      </button>
    </div>
  );
}
