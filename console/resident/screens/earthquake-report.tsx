import { useEffect, useState } from 'preact/hooks';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import { hasPassed, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityRingsForMagnitude, type ShakingEvidence } from '../../../core/seismology/shaking.ts';
import type { OfficialEarthquake } from '../../../core/track-record/entry.ts';
import { originOfOfficial } from '../../../core/track-record/place-result.ts';
import { summarisePlace } from '../../../core/track-record/place-summary.ts';
import type { ShakingMap } from '../map/shaking-map.tsx';
import { place, texts } from '../state/choices.ts';
import { isSecondAlert } from '../state/official.ts';
import { earthquakePath, linkTo } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import {
  describeInProgress,
  describeLevel,
  describeOfficialAt,
  describeProvisional,
  describeShaking,
  describeTime,
  formatDate,
  nameEarthquake,
} from '../texts/describe.ts';
import { AdviceAfterwards, TownInstructions } from './advice.tsx';
import { NetworkLine } from './network-line.tsx';
import { OtherPlaces } from './other-places.tsx';
import { PlacePicker } from './place-picker.tsx';

const ADVICE_MS = 7 * 86_400_000;

interface Props {
  readonly earthquake: LocalEarthquake;
  readonly details: PublicAlert | undefined;
  readonly status: Status;
}

/** An earthquake that needs no alarm here, because it is over or too weak. */
export function EarthquakeReport({
  earthquake,
  details,
  status,
  all,
}: Props & { readonly all: readonly LocalEarthquake[] }) {
  const t = texts.value;
  const { purpose, exposure } = earthquake;
  const { beganMs, shaking } = exposure.earthquake;
  // The time at which an ended alert was marked as false is not public.
  const cancelledMs = details?.state === 'cleared' ? undefined : earthquake.withdrawnMs;
  const datedMs = cancelledMs ?? beganMs;
  const nowMs = status.nowMs.value;
  const isCancelled = earthquake.withdrawnMs !== undefined;
  const isOver = hasPassed(earthquake, nowMs);
  const hasShaking = !isCancelled && purpose !== 'drill';
  const network = status.network.value;
  const towns = status.page.value?.places ?? [];
  const official = details?.official;
  const wasFelt = exposure.isReached || (earthquake.reportedLevel ?? 0) >= MIN_WARNING_INTENSITY;
  const mapped = selectMapped(earthquake, isOver ? official : undefined);
  const name = nameEarthquake(earthquake, details);
  return (
    <>
      {purpose !== 'actual' && (
        <p class="notice rehearsal" role="status">
          <b>{t.warning.kind[purpose]}</b> {purpose === 'drill' && isOver && t.quake.drillOver}
        </p>
      )}
      <h1>
        {cancelledMs === undefined ? name : t.warning.cancelled},{' '}
        <time dateTime={new Date(datedMs).toISOString()} title={formatDate(datedMs)}>
          {describeTime(datedMs, nowMs)}
        </time>
      </h1>
      {isCancelled && purpose === 'actual' && details && details.state !== 'active' && (
        <p>{cancelledMs === undefined ? t.quake.falseAlarm : t.quake.cancelled(details.reason)}</p>
      )}
      {hasShaking && <LocalEffect earthquake={earthquake} details={details} status={status} />}
      {official && <p>{describeOfficialAt(official, exposure.isReached)}</p>}
      {!official && purpose === 'actual' && earthquake.magnitude !== undefined && <p>{t.quake.ownMagnitude}</p>}
      {place.value === undefined && <PlacePicker nearby={towns} />}
      {purpose === 'drill' && <TownInstructions />}
      {hasShaking && isOver && wasFelt && nowMs - beganMs < ADVICE_MS && <AdviceAfterwards earthquakes={all} />}
      {network !== 'working' && network !== 'loading' && <NetworkLine status={status} />}
      {hasShaking && shaking && <LazyMap earthquake={mapped} warned={details?.places ?? []} towns={towns} />}
      {hasShaking && <OtherPlaces earthquake={exposure.earthquake} details={details} nowMs={nowMs} />}
      {status.page.value?.has_track_record && (
        <a {...linkTo(`${earthquakePath(earthquake.id)}/report`)}>{t.quake.report}</a>
      )}
      <Share id={earthquake.id} title={name} />
    </>
  );
}

/** The map follows the text: the highest estimate so far, then the final one, or the official earthquake if that corrects it. */
function selectMapped(earthquake: LocalEarthquake, official: OfficialEarthquake | undefined): ShakingEvidence {
  const { isFinal, summaryLevel, exposure } = earthquake;
  const { origin, shaking } = exposure.earthquake;
  if (shaking === undefined) return { origin };
  const isConfirmed = place.value && summarisePlace(earthquake, place.value, { official }).level === summaryLevel;
  if (official === undefined || isConfirmed === true)
    return { origin, shaking: isFinal ? shaking : { ...shaking, source: undefined } };
  const { lat, lon, magnitude, depth_m: depthM } = official;
  const source = { lat, lon, rings: intensityRingsForMagnitude(magnitude, depthM) };
  return { origin: originOfOfficial(official), shaking: { ...shaking, source, sites: [] } };
}

function LocalEffect({ earthquake, details, status }: Props) {
  const isOver = hasPassed(earthquake, status.nowMs.value);
  const t = texts.value.quake;
  if (place.value === undefined)
    return (
      <p role="status">
        {t.noPlace} {!isOver && t.mayGrow}
      </p>
    );
  if (!isOver) {
    const [shaking, advice] = describeInProgress(earthquake);
    return (
      <p class="notice" role="status">
        <b>{shaking}</b> {advice}
      </p>
    );
  }
  const { phase, level: warned = 0, exposure } = earthquake;
  const { level, basis, isProvisional, warningS } = summarisePlace(earthquake, place.value, details);
  if (level === undefined) return <p role="status">{t.unknown(place.value.name)}</p>;
  const isFirst = details === undefined || !isSecondAlert(details, status.page.value?.alerts ?? []);
  const wasWarned = phase === 'over' && !exposure.isMissed;
  return (
    <p>
      <b>{describeShaking(level, basis)}</b> {isProvisional && describeProvisional(earthquake)}{' '}
      {wasWarned && warned > level && t.warnedOf(describeLevel(warned), intensityToRomanNumeral(warned))}{' '}
      {wasWarned && isFirst && warningS !== undefined && describeWarningTime(warningS)}
      {phase === 'over' && exposure.isMissed && t.missed}
    </p>
  );
}

function describeWarningTime(warningS: number): string {
  const t = texts.value.quake;
  const seconds = Math.round(Math.abs(warningS));
  if (seconds === 0) return t.during;
  return warningS > 0 ? t.before(seconds) : t.after(seconds);
}

/** The text says all that the map does, so a map that fails to load is left out. */
function LazyMap(props: Omit<Parameters<typeof ShakingMap>[0], 'own' | 'label'>) {
  const [loaded, setLoaded] = useState<{ readonly ShakingMap: typeof ShakingMap } | 'failed'>();
  useEffect(() => void import('../map/shaking-map.tsx').then(setLoaded, () => setLoaded('failed')), []);
  if (loaded === 'failed') return null;
  const own = place.value && { ...place.value, name: place.value.name ?? texts.value.place.unnamed };
  return <div class="map">{loaded && <loaded.ShakingMap {...props} own={own} label={texts.value.quake.map} />}</div>;
}

function Share({ id, title }: { readonly id: string; readonly title: string }) {
  const t = texts.value.quake;
  const [outcome, setOutcome] = useState<'copied' | 'shown'>();
  const url = location.origin + earthquakePath(id);
  const share = async (): Promise<void> => {
    try {
      if (typeof navigator.share === 'function') return await navigator.share({ title, url });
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
