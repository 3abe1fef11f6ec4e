import type { PublicAlert } from '../../../contracts/api/public.ts';
import { beganMs, hasPassed, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import type { OfficialEarthquake } from '../../../core/track-record/entry.ts';
import { limitByOfficial, summarisePlace } from '../../../core/track-record/place-summary.ts';
import { place, texts } from '../state/choices.ts';
import { earthquakePath, linkTo } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import {
  describeInProgress,
  describeOfficialAt,
  describeProvisional,
  describeShaking,
  describeTime,
  nameEarthquake,
  nameUnwarned,
} from '../texts/describe.ts';

interface Props {
  readonly earthquakes: readonly (LocalEarthquake | OfficialEarthquake)[];
  readonly status: Status;
}

/** Newest first. */
export function EarthquakeList({ earthquakes, status }: Props) {
  const nowMs = status.nowMs.value;
  return (
    <ul class="stack">
      {[...earthquakes]
        .sort((a, b) => beganMs(b) - beganMs(a))
        .map((each) => (
          <li key={each.id}>
            {'time' in each ? listUnwarned(each, nowMs) : listDetected(each, status.detailsOf(each.id), nowMs)}
          </li>
        ))}
    </ul>
  );
}

function listUnwarned(official: OfficialEarthquake, nowMs: number) {
  return (
    <>
      <b>{nameUnwarned(official, nowMs)}</b>
      <small>
        {place.value && describeShaking(limitByOfficial(undefined, official, place.value), 'estimated')}{' '}
        {texts.value.quake.unwarned} {describeOfficialAt(official, true)}
      </small>
    </>
  );
}

function listDetected(earthquake: LocalEarthquake, details: PublicAlert | undefined, nowMs: number) {
  return (
    <>
      <a {...linkTo(earthquakePath(earthquake.id))}>
        {nameEarthquake(earthquake, details)}, {describeTime(beganMs(earthquake), nowMs)}
      </a>
      <small>
        {describeOutcome(earthquake, details, nowMs)}{' '}
        {details?.official && describeOfficialAt(details.official, earthquake.exposure.isReached)}
        {!details?.official &&
          earthquake.purpose === 'actual' &&
          earthquake.magnitude !== undefined &&
          texts.value.quake.ownMagnitude}
      </small>
    </>
  );
}

function describeOutcome(earthquake: LocalEarthquake, details: PublicAlert | undefined, nowMs: number): string {
  const t = texts.value;
  const { purpose, withdrawnMs } = earthquake;
  const isOver = hasPassed(earthquake, nowMs);
  if (purpose === 'drill') return `${t.warning.kind.drill} ${isOver ? t.quake.drillOver : ''}`;
  if (withdrawnMs !== undefined) return details?.state === 'cleared' ? t.quake.falseAlarm : t.warning.cancelled;
  if (place.value === undefined) return '';
  if (!isOver) return describeInProgress(earthquake).join(' ');
  const { level, basis, isProvisional } = summarisePlace(earthquake, place.value, details);
  if (level === undefined) return '';
  const shaking = describeShaking(level, basis);
  return isProvisional ? `${shaking} ${describeProvisional(earthquake)}` : shaking;
}
