import { useEffect, useState } from 'preact/hooks';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { place, preferences, texts } from '../state/choices.ts';
import { toLoggedEarthquake } from '../state/earthquake-log.ts';
import { viewFrom } from '../state/earthquakes.ts';
import { request, type Answer } from '../state/request.ts';
import { linkTo } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import { Advice } from './advice.tsx';
import { EarthquakeReport } from './earthquake-report.tsx';
import { NetworkLine } from './network-line.tsx';
import { PlacePicker } from './place-picker.tsx';

interface Props {
  /** As in the URL. */
  readonly id: string;
  readonly status: Status;
  readonly earthquakes: readonly LocalEarthquake[];
}

export function EarthquakePage({ id, status, earthquakes }: Props) {
  const t = texts.value;
  const recent = earthquakes.find((each) => encodeURIComponent(each.id) === id);
  const [older, setOlder] = useState<Answer<PublicAlert>>();
  const network = status.network.value;
  const isOut = network === 'off' || network === 'unavailable';
  const isOlder = status.page.value !== undefined && recent === undefined && !isOut;
  useEffect(() => {
    if (isOlder) void request<PublicAlert>(`/v1/public/earthquakes/${id}`).then(setOlder);
  }, [isOlder]);
  const details = recent ? status.detailsOf(recent.id) : older?.ok ? older.data : undefined;
  const earthquake =
    recent ?? (details && viewFrom(toLoggedEarthquake(details), place.value, preferences.value, status.nowMs.value));
  const failure = older?.ok === false ? older.status : undefined;
  return (
    <div class="stack single">
      {earthquake ? (
        <>
          <EarthquakeReport earthquake={earthquake} details={details} status={status} all={earthquakes} />
          {place.value && <PlacePicker nearby={status.page.value?.places ?? []} />}
        </>
      ) : (
        <>
          <h1>{failure === 404 || failure === 400 ? t.quake.missing : t.quake.noun}</h1>
          {failure !== undefined && failure !== 404 && failure !== 400 && <p>{t.failed}</p>}
          <NetworkLine status={status} />
          {isOut && <Advice />}
        </>
      )}
      <a class="button primary" {...linkTo('/public')}>
        {t.quake.home}
      </a>
    </div>
  );
}
