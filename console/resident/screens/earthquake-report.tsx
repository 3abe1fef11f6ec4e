import { useEffect, useState } from 'preact/hooks';
import { earthquakeOfAlert } from '../../../contracts/api/alert-earthquake.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import type { ShakingMap } from '../map/shaking-map.tsx';
import { place, texts } from '../state/choices.ts';
import { isOngoing, type Earthquake } from '../state/earthquakes.ts';
import { earthquakePath } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import { describeLevel, describeTime, formatDate, nameEarthquake } from '../texts/describe.ts';
import { AdviceAfterwards, TownInstructions } from './advice.tsx';
import { NetworkLine } from './network-line.tsx';
import { OtherPlaces } from './other-places.tsx';
import { PlacePicker } from './place-picker.tsx';

/** Arrival times are estimates: a smaller lead or lag is not claimed. */
const MIN_LEAD_S = 3;
const ADVICE_MS = 7 * 86_400_000;

interface Props {
  readonly earthquake: Earthquake;
  readonly status: Status;
}

/** An earthquake that needs no alarm here, because it is over or too far away. */
export function EarthquakeReport({ earthquake, status }: Props) {
  const t = texts.value;
  const { alert, purpose, beganMs, isCancelled } = earthquake;
  const nowMs = status.nowMs.value;
  const isShaking = isOngoing(earthquake, nowMs);
  const hasShaking = !isCancelled && purpose !== 'drill';
  const network = status.network.value;
  return (
    <>
      {purpose !== 'actual' && (
        <p class="notice rehearsal">
          <b>{t.warning.kind[purpose]}</b>
        </p>
      )}
      <h1>
        {isCancelled ? t.warning.cancelled : nameEarthquake(earthquake)},{' '}
        <time dateTime={alert.began_at} title={formatDate(beganMs)}>
          {describeTime(beganMs, nowMs)}
        </time>
      </h1>
      {isCancelled && purpose === 'actual' && <p>{t.quake.cancelled(alert.reason)}</p>}
      {hasShaking && <LocalEffect earthquake={earthquake} isShaking={isShaking} />}
      {place.value === undefined && <PlacePicker nearby={status.page.value?.places ?? []} />}
      {network !== 'working' && network !== 'loading' && <NetworkLine status={status} />}
      {purpose === 'drill' && <TownInstructions />}
      {hasShaking && !isShaking && earthquake.isWarned && nowMs - beganMs < ADVICE_MS && <AdviceAfterwards />}
      {hasShaking && alert.shaking && (
        <LazyMap
          earthquake={earthquakeOfAlert(alert, purpose)}
          warned={alert.places ?? []}
          towns={status.page.value?.places ?? []}
        />
      )}
      {hasShaking && <OtherPlaces alert={alert} />}
      <Share earthquake={earthquake} />
    </>
  );
}

function LocalEffect({ earthquake, isShaking }: { readonly earthquake: Earthquake; readonly isShaking: boolean }) {
  const { quake: t, warning } = texts.value;
  const { intensity, leadMs } = earthquake;
  if (intensity === undefined)
    return (
      <p role="status">
        {isShaking && t.mayGrow} {place.value === undefined && t.noPlace}
      </p>
    );
  const level = describeLevel(intensity);
  if (isShaking)
    return (
      <p class="notice" role="status">
        <b>{warning.expected(level, earthquake.place)}.</b> {t.mayGrow}
      </p>
    );
  const seconds = Math.round((leadMs ?? 0) / 1000);
  const timing = seconds >= MIN_LEAD_S ? t.before(seconds) : seconds <= -MIN_LEAD_S ? t.after(-seconds) : t.during;
  return (
    <p>
      <b>{t.estimated(level, intensityToRomanNumeral(intensity), earthquake.place)}</b>{' '}
      {leadMs !== undefined && intensity >= MIN_WARNING_INTENSITY && timing}
    </p>
  );
}

/** The text says all that the map does, so a map that fails to load is left out. */
function LazyMap(props: Parameters<typeof ShakingMap>[0]) {
  const [loaded, setLoaded] = useState<{ readonly ShakingMap: typeof ShakingMap } | 'failed'>();
  useEffect(() => void import('../map/shaking-map.tsx').then(setLoaded, () => setLoaded('failed')), []);
  if (loaded === 'failed') return null;
  return <div class="map">{loaded && <loaded.ShakingMap {...props} />}</div>;
}

function Share({ earthquake }: { readonly earthquake: Earthquake }) {
  const t = texts.value.quake;
  const [outcome, setOutcome] = useState<'copied' | 'shown'>();
  const url = location.origin + earthquakePath(earthquake.id);
  const share = async (): Promise<void> => {
    try {
      if (typeof navigator.share === 'function')
        return await navigator.share({ title: nameEarthquake(earthquake), url });
      await navigator.clipboard.writeText(url);
      setOutcome('copied');
    } catch {
      setOutcome('shown');
    }
  };
  return (
    <div>
      <button class="button" onClick={() => void share()}>
        {t.share}
      </button>
      <small role="status">{outcome === 'copied' ? t.copied : outcome && <a href={url}>{url}</a>}</small>
    </div>
  );
}
