import { useEffect, useMemo, useState } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import type { Place, ZoneWithArea } from '../../../contracts/api/zones-and-rules.ts';
import { slugifyZoneId } from '../../../core/geo/zone-name.ts';
import type { Position } from '../../../core/geo/position.ts';
import { callApi, callApiWithEtag } from '../../api/api.ts';
import { hasGlobalRole, mayCall } from '../../api/permissions.ts';
import type { ApiResponse } from '../../api/request.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { LoadingPage } from '../../components/async-content.tsx';
import { Form, Field, TextField } from '../../components/form.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { texts } from '../../i18n/texts.ts';
import { boundingBox } from '../../map/bounds.ts';
import { AreaMap, shaded } from '../../map/area-map.tsx';

/** A polygon vertex in GeoJSON order. */
type Vertex = readonly [lon: number, lat: number];

const DIGITS = 5;

/** Formats vertices one per line (`-98.40000 16.70000`), for editing a zone without the map. */
function formatVertices(corners: readonly Vertex[]): string {
  return corners.map((corner) => corner.map((degrees) => degrees.toFixed(DIGITS)).join(' ')).join('\n');
}

/** Parses one vertex per line; undefined if any line is not a pair of numbers. */
function parseVertices(text: string): readonly Vertex[] | undefined {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const corners = lines.map((line) =>
    line
      .trim()
      .split(/[\s;]+/)
      .map(Number),
  );
  return corners.every((pair): pair is [number, number] => pair.length === 2 && pair.every(Number.isFinite))
    ? corners
    : undefined;
}

/** Closes the vertices into a GeoJSON ring by repeating the first. */
function toClosedRing(corners: readonly Vertex[]): [number, number][] {
  return [...corners, ...corners.slice(0, 1)].map(([lon, lat]) => [lon, lat]);
}

export function ZonePage({ id }: { readonly id: string }) {
  const isNew = id === 'new';
  const zone = useResource(isNew ? undefined : id, (signal) =>
    callApiWithEtag(zonesApi.get, { params: { id }, signal }),
  );
  const devices = useApi(devicesApi.listOnMap, { query: { limit: 2000 } });
  const current = zone.data.value;
  // A site has no area to edit.
  const isSite = current?.data.is_site === true;
  useEffect(() => (isSite ? navigate('/settings/zones', 'replace') : undefined), [isSite]);
  if (devices.data.value !== undefined && !isSite && (isNew || current !== undefined)) {
    return <ZoneEditor current={current} devices={devices.data.value.items} />;
  }
  return <LoadingPage error={zone.error.value} reload={zone.reload} />;
}

interface ZoneEditorProps {
  readonly current: ApiResponse<ZoneWithArea> | undefined;
  readonly devices: readonly MapDevice[];
}

function ZoneEditor({ current, devices }: ZoneEditorProps) {
  const t = texts.value.zones;
  // An admin of some zones cannot add another.
  const mayChange = current === undefined ? hasGlobalRole('admin') : mayCall(zonesApi.save);
  const before = useMemo(() => cornersOf(current?.data), [current]);
  const [name, setName] = useState(current?.data.name ?? '');
  const [corners, setCorners] = useState<readonly Vertex[]>(before ?? []);
  useDocumentTitle(current?.data.name ?? t.draw);
  useUnsavedWarning(name !== (current?.data.name ?? '') || String(corners) !== String(before ?? []));
  // A multi-part polygon, or one with holes, is left unchanged until the user redraws it.
  const area =
    corners.length === 0 ? current?.data.area : { type: 'Polygon' as const, coordinates: [toClosedRing(corners)] };
  const places = useApi(placesApi.listNamed).data.value?.items;
  const view = useMemo(() => boundingBox(pointsOf(current?.data, [...devices, ...(places ?? [])])), [places]);
  const id = current?.data.id ?? slugifyZoneId(name.trim());
  const save = async (): Promise<void> => {
    if (!mayChange || area === undefined || id === undefined) return;
    const precondition = current === undefined ? { 'if-none-match': '*' } : { 'if-match': current.etag ?? '*' };
    const body = { name: name.trim(), area };
    const saved = await callApiWithEtag(zonesApi.save, { params: { id }, body, headers: precondition });
    navigate('/settings/zones');
    showToast([t.saved(saved.data.name), ...saved.data.changes].join(' '));
  };
  const remove = withErrorToast(async () => {
    await callApi(zonesApi.delete, { params: { id: current?.data.id ?? '' } });
    navigate('/settings/zones');
  });
  const hasManyParts = current !== undefined && before === undefined && corners.length === 0;
  const editingHint = hasManyParts ? t.manyParts : t.verticesHint;
  const addCorner = ({ lon, lat }: Position): void => setCorners((drawn) => [...drawn, [lon, lat]]);
  const isReady =
    id !== undefined && name.trim() !== '' && (corners.length >= 3 || (corners.length === 0 && current !== undefined));
  return (
    <main id="main" class="map-page editor" tabIndex={-1}>
      <Form class="sidebar" onSubmit={save}>
        <p class="crumb">
          <a href="/settings/zones">{t.title}</a>
        </p>
        <h1>{current?.data.name ?? t.draw}</h1>
        <TextField label={t.name} value={name} maxLength={200} readOnly={!mayChange} onValueChange={setName} />
        <Field label={t.vertices} hint={mayChange ? editingHint : undefined}>
          <textarea
            class="input mono"
            rows={8}
            readOnly={!mayChange}
            spellcheck={false}
            ref={(area_) => {
              if (area_ !== null && document.activeElement !== area_) area_.value = formatVertices(corners);
            }}
            onInput={(event) => setCorners(parseVertices(event.currentTarget.value) ?? corners)}
          />
        </Field>
        {mayChange && (
          <div class="toolbar">
            <button class="btn main" disabled={!isReady}>
              {t.save}
            </button>
            <button
              type="button"
              class="btn"
              disabled={corners.length === 0}
              onClick={() => setCorners(corners.slice(0, -1))}
            >
              {t.undoVertex}
            </button>
            {current !== undefined && (
              <button type="button" class="btn" onClick={() => void remove()}>
                {t.delete}
              </button>
            )}
          </div>
        )}
      </Form>
      <AreaMap
        label={t.mapLabel}
        view={view}
        areas={shaded(area)}
        places={places}
        devices={devices}
        {...(mayChange && { onPick: addCorner })}
      />
    </main>
  );
}

/** The zone's vertices; undefined if its area has more than one ring. */
function cornersOf(zone: ZoneWithArea | undefined): readonly Vertex[] | undefined {
  const [polygon, ...others] = zone?.area.coordinates ?? [];
  const [ring = [], ...holes] = polygon ?? [];
  if (others.length > 0 || holes.length > 0) return undefined;
  return ring.slice(0, -1).map(([lon = 0, lat = 0]) => [lon, lat]);
}

function pointsOf(zone: ZoneWithArea | undefined, others: readonly (MapDevice | Place)[]) {
  const corners = zone?.area.coordinates.flatMap((polygon) => polygon[0] ?? []) ?? [];
  const points = corners.map(([lon = 0, lat = 0]) => {
    return { type: 'Point' as const, coordinates: [lon, lat] as [number, number] };
  });
  return points.length > 0 ? points : others.flatMap(({ position }) => position ?? []);
}
