import { useEffect, useState } from 'preact/hooks';
import { placeSchema, placesSchema, type Place } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useResource } from '../../api/use-resource.ts';
import { showToast } from '../../app/toast.tsx';
import { formatPosition } from '../../format/measures.ts';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { reader, texts } from '../../i18n/texts.ts';

const PATH = '/v1/named-places';

export function PlacesPage() {
  const t = texts.value.places;
  const places = useResource('named-places', (signal) => callApi(placesSchema, PATH, { signal }));
  const [editing, setEditing] = useState<Place | 'new'>();
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  const mayChange = hasGlobalRole('operator');
  return (
    <main id="main" class="page" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.title}</h1>
        {mayChange && (
          <div class="end">
            <button class="btn main" onClick={() => setEditing('new')}>
              {t.add}
            </button>
          </div>
        )}
      </header>
      <p class="soft">{t.hint}</p>
      <section class="panel" aria-label={t.title}>
        <AsyncList from={places} empty={<EmptyState title={t.none} hint={t.noneHint} />}>
          {(found) => (
            <table class="table">
              <thead>
                <tr>
                  <th>{t.name}</th>
                  <th class="num">{t.position}</th>
                </tr>
              </thead>
              <tbody>
                {found.map((place) => {
                  const [lon, lat] = place.position.coordinates;
                  return (
                    <tr key={place.id}>
                      <td>
                        {mayChange ? (
                          <button class="link" aria-label={t.editTitle(place.name)} onClick={() => setEditing(place)}>
                            {place.name}
                          </button>
                        ) : (
                          place.name
                        )}
                      </td>
                      <td class="num">{formatPosition(lat, lon, reader.value.locale, 3)}</td>
                    </tr>
                  );
                })}
              </tbody>
            </table>
          )}
        </AsyncList>
      </section>
      {editing !== undefined && (
        <PlaceDialog
          place={editing === 'new' ? undefined : editing}
          changed={places.reload}
          closed={() => setEditing(undefined)}
        />
      )}
    </main>
  );
}

interface PlaceDialogProps {
  /** The place to edit; undefined to add one. */
  readonly place: Place | undefined;
  readonly changed: () => void;
  readonly closed: () => void;
}

/** Accepts a decimal comma. Non-numeric text is sent as typed, so that the API's error quotes it. */
function degreesOf(text: string): number | string {
  const degrees = Number(text.replace(',', '.').replace('\u2212', '-'));
  return text.trim() === '' || Number.isNaN(degrees) ? text : degrees;
}

function PlaceDialog({ place, changed, closed }: PlaceDialogProps) {
  const t = texts.value.places;
  const path = place === undefined ? PATH : `${PATH}/${place.id}`;
  const save = async (form: FormData): Promise<void> => {
    const [lat, lon] = ['lat', 'lon'].map((field) => degreesOf(getFormText(form, field)));
    const body = { name: getFormText(form, 'name'), lat, lon };
    showToast(t.saved((await callApi(placeSchema, path, { method: place === undefined ? 'POST' : 'PUT', body })).name));
    changed();
  };
  const remove = async (): Promise<void> => {
    showToast(t.deleted((await callApi(placeSchema, path, { method: 'DELETE' })).name));
    changed();
  };
  const [lon, lat] = place?.position.coordinates ?? [];
  return (
    <Dialog
      title={place === undefined ? t.add : t.editTitle(place.name)}
      hint={t.isPublic}
      submitLabel={t.save}
      secondaryAction={place && { text: t.delete, onSubmit: remove }}
      onSubmit={save}
      closed={closed}
    >
      <label class="field">
        {t.name} <input class="input" name="name" required maxLength={100} defaultValue={place?.name} />
      </label>
      <label class="field">
        {t.latitude} <input class="input" name="lat" required defaultValue={lat?.toString()} />
      </label>
      <label class="field">
        {t.longitude} <input class="input" name="lon" required defaultValue={lon?.toString()} />
        <small>{t.degreesHint}</small>
      </label>
    </Dialog>
  );
}
