import { useEffect, useRef, useState } from 'preact/hooks';
import { isWarningLate } from '../../../core/place-warning/assess.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import type { Alarm, LiveWarning } from '../seams.ts';
import { place, texts } from '../state/choices.ts';
import type { Earthquake } from '../state/earthquakes.ts';
import { describeLevel, formatMagnitude } from '../texts/describe.ts';
import { OtherPlaces } from './other-places.tsx';
import { Pictograms } from './pictograms.tsx';

const MODERATE = 5;
const VERY_STRONG = 7;

interface Props {
  readonly warning: LiveWarning;
  /** The same earthquake in the page's data, which arrives later than the warning. */
  readonly details: Earthquake | undefined;
  readonly alarm: Alarm;
  readonly nowMs: () => number;
  readonly close: () => void;
}

function toneOf({ purpose, isCancelled, intensity = MIN_WARNING_INTENSITY }: LiveWarning): string {
  if (purpose !== 'actual') return 'rehearsal';
  if (isCancelled) return 'calm';
  return intensity >= VERY_STRONG ? 'violent' : intensity >= MODERATE ? 'strong' : 'light';
}

/** Fills the screen: the action, the time left, and the shaking at the resident's place. */
export function WarningScreen(props: Props) {
  const { warning, details } = props;
  const t = texts.value.warning;
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), [warning.id, warning.isCancelled]);
  const isRealCancellation = warning.isCancelled && warning.purpose === 'actual';
  return (
    <main id="main" class={`warning ${toneOf(warning)}`}>
      <div class="order">
        <h1 ref={heading} tabIndex={-1}>
          {!isRealCancellation && <span class="kind">{t.kind[warning.purpose]} </span>}
          {warning.isCancelled ? t.cancelled : t.action}
        </h1>
        {!warning.isCancelled && <Pictograms />}
      </div>
      {warning.isCancelled ? (
        <div class="local">
          <p class="lead" role="alert">
            {t.cancelledHint}
          </p>
          {details?.isCancelled === true && <p>{texts.value.quake.cancelled(details.alert.reason)}</p>}
        </div>
      ) : (
        <LocalShaking {...props} />
      )}
      <Actions {...props} />
    </main>
  );
}

function LocalShaking({ warning, details, nowMs }: Props) {
  const t = texts.value.warning;
  const { purpose, intensity, arrivalMs, magnitude, distanceKm } = warning;
  const [firstSeenMs] = useState(nowMs);
  const seconds = useSecondsUntil(arrivalMs, nowMs);
  const isPractice = purpose === 'drill' || purpose === 'test';
  const isPlaceless = place.value === undefined && !isPractice;
  const raisedAt = details?.alert.raised_at;
  const isLate = arrivalMs !== undefined && raisedAt !== undefined && isWarningLate(arrivalMs, Date.parse(raisedAt));
  // Until the page's data tells when the warning was published, "Now" could be false.
  const mayBeLate = arrivalMs !== undefined && raisedAt === undefined && isWarningLate(arrivalMs, firstSeenMs);
  const expected =
    intensity === undefined || intensity < MIN_WARNING_INTENSITY
      ? t.possible
      : t.expected(describeLevel(intensity), warning.place);
  const facts = [
    magnitude !== undefined && t.about(formatMagnitude(magnitude)),
    distanceKm !== undefined && t.away(Math.round(distanceKm)),
    details?.alert.near && t.near(details.alert.near.name),
  ].filter(Boolean);
  return (
    <div class="local">
      {!isPlaceless && !isLate && !mayBeLate && (
        <p class={seconds > 0 ? 'count' : 'count now'} role="timer" aria-label={t.countdown}>
          {seconds > 0 ? (
            <>
              {seconds}
              <small> s</small>
            </>
          ) : (
            t.now
          )}
        </p>
      )}
      <p class="lead" role="alert">
        {isPractice ? t.practise : isPlaceless ? t.noPlace : isLate ? t.late(warning.place) : expected}
      </p>
      {!isPlaceless && seconds <= 0 && <p class={isLate ? 'lead' : ''}>{t.stay}</p>}
      {isLate && intensity !== undefined && (
        <p>
          {texts.value.quake.estimated(describeLevel(intensity), intensityToRomanNumeral(intensity), warning.place)}
        </p>
      )}
      {!isPractice && facts.length > 0 && <p class="facts">{facts.join(', ')}</p>}
      {isPlaceless && details && <OtherPlaces alert={details.alert} />}
    </div>
  );
}

/** Whole seconds, rounded down so that the time left is never overstated; 0 without a time. */
function useSecondsUntil(atMs: number | undefined, nowMs: () => number): number {
  const read = (): number => (atMs === undefined ? 0 : Math.max(0, Math.floor((atMs - nowMs()) / 1000)));
  const [, setShown] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setShown(read()), 100);
    return () => clearInterval(timer);
  }, [atMs, nowMs]);
  return read();
}

/** A real warning cannot be closed by somebody with a place: a second tap on "Silence" must not hide it. */
function Actions({ warning: { purpose, isCancelled }, alarm, close }: Props) {
  const { warning: t, alarm: sound } = texts.value;
  const choose = (): readonly [label: string, act: () => void] | undefined => {
    if (isCancelled) return [t.close, close];
    if (purpose === 'drill' || purpose === 'test') return [t.heard, close];
    if (alarm.isSounding.value) return [sound.silence, () => alarm.silence()];
    if (place.value === undefined) return [t.choosePlace, close];
    if (alarm.state.value === 'needs-tap') return [sound.needsTap, () => void alarm.enable()];
    return purpose === 'exercise' ? [t.close, close] : undefined;
  };
  const action = choose();
  return (
    <div class="actions">
      {action && (
        <button class="button" onClick={action[1]}>
          {action[0]}
        </button>
      )}
    </div>
  );
}
