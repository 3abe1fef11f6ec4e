import { useEffect, useState } from 'preact/hooks';
import { publicPageApi } from '../../../contracts/api/endpoints/public-page.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { request, type BodyOf } from '../../api/request.ts';
import { describeError } from '../../app/toast.tsx';
import { Form, Field, TextField, SelectField } from '../../components/form.tsx';
import { MinIntensitySelect } from '../../components/min-intensity.tsx';
import { language, userLocale, texts } from '../../i18n/texts.ts';
import { countAlertsForArea, sortPlacesForMenu, type SubscriptionArea, type AreaSelection } from './area.ts';

const RADII_KM = [30, 60, 100, 200] as const;

interface SubscribeProps {
  readonly places: readonly Place[];
  readonly area: SubscriptionArea;
  /** Alerts of the last 30 days, to estimate how often the subscriber would be warned. */
  readonly alerts: readonly PublicAlert[];
  readonly choose: (change: (known: AreaSelection) => AreaSelection) => void;
}

/** Subscribes an email address to earthquake warnings for an area, with double opt-in. */
export function SubscribeForm({ places, area, alerts, choose }: SubscribeProps) {
  const t = texts.value.publicPage;
  const { position, name, townId, radiusKm } = area;
  const [email, setEmail] = useState('');
  const [minIntensity, setMinIntensity] = useState<number>();
  const [message, setMessage] = useState<string>();
  // The last message referred to a different area.
  useEffect(() => setMessage(undefined), [name, radiusKm, minIntensity]);
  const send = async (): Promise<void> => {
    const body: BodyOf<typeof publicPageApi.subscribe> = {
      email,
      position: { type: 'Point', coordinates: [position.lon, position.lat] },
      radius_km: radiusKm,
      min_intensity: minIntensity,
      ...{ language: language.value, time_zone: userLocale.value.timeZone },
    };
    try {
      await request(publicPageApi.subscribe, { body });
      setMessage(t.sent);
    } catch (error) {
      setMessage(describeError(error));
    }
  };
  return (
    <Form class="area" onSubmit={send}>
      <h2>{t.subscribeTitle}</h2>
      <div class="pair">
        <SelectField
          label={t.location}
          value={townId ?? ''}
          options={sortPlacesForMenu(places, userLocale.value.locale).map((place) => [place.id, place.name])}
          onValueChange={(value) => choose(({ radiusKm: km }) => ({ townId: value, radiusKm: km }))}
        >
          {townId === undefined && <option value="">{name}</option>}
        </SelectField>
        <SelectField
          label={t.radius}
          value={radiusKm}
          disabled={minIntensity !== undefined}
          options={RADII_KM.map((km) => [km, `${km} km`])}
          onValueChange={(value) => choose((selection) => ({ ...selection, radiusKm: Number(value) }))}
        />
      </div>
      <Field label={texts.value.routes.minIntensity.ofSubscription}>
        <MinIntensitySelect isOptional value={minIntensity} change={setMinIntensity} />
      </Field>
      <div class="mail">
        <TextField label={t.email} type="email" autocomplete="email" required value={email} onValueChange={setEmail} />
        <button class="btn main">{t.subscribe}</button>
      </div>
      <small role="status">
        {message ?? `${t.pastWarnings(countAlertsForArea(alerts, area, minIntensity))} ${t.subscribeHint}`}
      </small>
    </Form>
  );
}
