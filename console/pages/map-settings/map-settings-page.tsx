import { useMemo, useState } from 'preact/hooks';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { streetMapApi } from '../../../contracts/api/endpoints/street-map.ts';
import type { StreetMap } from '../../../contracts/api/street-map.ts';
import { callApi } from '../../api/api.ts';
import type { BodyOf } from '../../api/request.ts';
import { useApi } from '../../api/use-api.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { Form, SelectField, TextField } from '../../components/form.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { streetMapTexts } from '../../i18n/street-map.ts';
import { texts } from '../../i18n/texts.ts';
import { boundingBox } from '../../map/bounds.ts';
import { MapView } from '../../map/map-view.tsx';
import type { MapScene } from '../../map/scene.ts';
import './map-settings.css';

const KINDS = ['offline', 'raster', 'style'] as const;
const PADDING = { top: 32, right: 32, bottom: 32, left: 32 };

export function MapSettingsPage() {
  const setting = useApi(streetMapApi.get);
  return (
    <PageLayout class="map-settings" title={texts.value.frame.streetMap}>
      <p class="soft">{streetMapTexts.value.hint}</p>
      <div class="columns">
        <AsyncContent from={setting}>{({ street_map: saved }) => <StreetMapForm saved={saved} />}</AsyncContent>
        <Preview />
      </div>
    </PageLayout>
  );
}

function toRequestBody(kind: string, form: FormData): BodyOf<typeof streetMapApi.set> {
  const field = (name: string): string => getFormText(form, name).trim();
  const source = {
    url: field('url'),
    attribution: field('attribution'),
    attribution_url: field('attribution_url') || null,
  };
  if (kind === 'raster') return { kind, ...source, max_zoom: Number(field('max_zoom')) };
  const origins = field('extra_origins').split(/[\s,]+/);
  return { kind: 'style', ...source, extra_origins: origins.filter(Boolean) };
}

function StreetMapForm({ saved }: { readonly saved: StreetMap | null }) {
  const t = streetMapTexts.value;
  const [kind, setKind] = useState<string>(saved?.kind ?? 'offline');
  const save = async (form: FormData): Promise<void> => {
    if (kind === 'offline') await callApi(streetMapApi.remove);
    else await callApi(streetMapApi.set, { body: toRequestBody(kind, form) });
    // The Content Security Policy changes only with a new document.
    location.reload();
  };
  const [raster, style] = [saved?.kind === 'raster' ? saved : undefined, saved?.kind === 'style' ? saved : undefined];
  return (
    <Form class="panel panel-stack" onSubmit={save}>
      <SelectField
        label={t.kind}
        value={kind}
        options={KINDS.map((each) => [each, t.kinds[each]])}
        onValueChange={setKind}
      />
      {kind === 'raster' && (
        <>
          <TextField
            label={t.template}
            hint={t.templateHint}
            name="url"
            required
            placeholder="https://tiles.example.org/{z}/{x}/{y}.png"
            defaultValue={raster?.url}
          />
          <TextField
            label={t.maxZoom}
            name="max_zoom"
            type="number"
            min={1}
            max={22}
            required
            defaultValue={String(raster?.max_zoom ?? 19)}
          />
        </>
      )}
      {kind === 'style' && (
        <>
          <TextField label={t.style} hint={t.styleHint} name="url" required defaultValue={style?.url} />
          <TextField
            label={t.origins}
            hint={t.originsHint}
            name="extra_origins"
            defaultValue={style?.extra_origins.join(' ')}
          />
        </>
      )}
      {kind !== 'offline' && (
        <>
          <TextField
            label={t.attribution}
            hint={t.attributionHint}
            name="attribution"
            required
            maxLength={200}
            defaultValue={saved?.attribution}
          />
          <TextField
            label={t.attributionUrl}
            name="attribution_url"
            type="url"
            defaultValue={saved?.attribution_url ?? ''}
          />
        </>
      )}
      <button class="btn main">{t.save}</button>
    </Form>
  );
}

function Preview() {
  const devices = useApi(devicesApi.listOnMap, { query: { limit: 200 } }).data.value?.items;
  const scene = useMemo((): MapScene => {
    const markers = (devices ?? []).flatMap(({ id, position, state }) =>
      position === null ? [] : { id, position: pointToPosition(position), name: undefined, note: undefined, state },
    );
    return { wave: null, isExercise: false, votes: [], alerts: [], places: [], devices: markers, isSmall: false };
  }, [devices]);
  if (devices === undefined) return null;
  const view = boundingBox(devices.flatMap(({ position }) => position ?? []));
  return <MapView {...{ devices, scene, view }} padding={PADDING} label={streetMapTexts.value.preview} />;
}
