import { useEffect, useRef } from 'preact/hooks';
import { beganMs, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { isOngoing } from '../../../core/place-warning/decide.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import type { Alarm } from '../seams.ts';
import { place, texts } from '../state/choices.ts';
import type { Status } from '../state/watch-status.ts';
import { describeLevel, describeShaking } from '../texts/describe.ts';
import { AdviceAfterCover } from './advice.tsx';
import { OtherPlaces } from './other-places.tsx';
import { Pictograms } from './pictograms.tsx';

const MODERATE = 5;
const VERY_STRONG = 7;

interface Props {
  readonly warning: LocalEarthquake;
  /** Less urgent warnings at the same time, strongest first. */
  readonly others: readonly LocalEarthquake[];
  readonly isAfterDrill: boolean;
  readonly isAftermath: boolean;
  readonly status: Status;
  readonly alarm: Alarm;
  readonly close: () => void;
}

/** By the strongest warning, which need not be the one that leads. */
function toneOf({ warning, others }: Props): string {
  if (warning.purpose !== 'actual') return 'rehearsal';
  if (warning.phase === 'withdrawn') return 'calm';
  const highest = Math.max(...[warning, ...others].filter(isOngoing).map(({ level = MIN_WARNING_INTENSITY }) => level));
  if (highest >= VERY_STRONG) return 'violent';
  return highest >= MODERATE ? 'strong' : 'light';
}

/** Fills the screen: the action, the time left, and the shaking at the resident's place. */
export function WarningScreen(props: Props) {
  const { warning, status } = props;
  const t = texts.value.warning;
  const heading = useRef<HTMLHeadingElement>(null);
  const isCancelled = warning.phase === 'withdrawn';
  useEffect(() => heading.current?.focus(), [warning.id, isCancelled]);
  const details = status.detailsOf(warning.id);
  const kind = props.isAfterDrill && warning.purpose === 'actual' ? t.notDrill : t.kind[warning.purpose];
  const [mark, denial] = kind.split('. ');
  const hasAdvice = props.isAftermath && warning.purpose === 'actual';
  return (
    <main id="main" class={`warning ${toneOf(props)}${hasAdvice ? ' aftermath' : ''}`}>
      <div class="order">
        <h1 ref={heading} tabIndex={-1}>
          {!(isCancelled && warning.purpose === 'actual') && (
            <span class="kind">
              {mark}
              {denial && (
                <>
                  . <span>{denial}</span>
                </>
              )}{' '}
            </span>
          )}
          {isCancelled ? t.cancelled : t.action}
        </h1>
        {!isCancelled && <Pictograms />}
      </div>
      {isCancelled ? (
        <div class="local">
          <p class="lead" role="alert">
            {t.cancelledHint}
          </p>
          {details?.state === 'cancelled' && warning.purpose === 'actual' && (
            <p>{texts.value.quake.cancelled(details.reason)}</p>
          )}
        </div>
      ) : (
        <LocalShaking {...props} />
      )}
      <Actions {...props} />
      {hasAdvice && <AdviceAfterCover />}
    </main>
  );
}

function LocalShaking({ warning, others, status }: Props) {
  const t = texts.value.warning;
  const { purpose, phase, level, seconds, isLate, exposure } = warning;
  const details = status.detailsOf(warning.id);
  const isPractice = purpose === 'drill' || purpose === 'test';
  const isPlaceless = place.value === undefined && !isPractice;
  const name = place.value?.name;
  const describe = (known: number): string =>
    isLate ? describeShaking(known, 'estimated') : t.expected(describeLevel(known), name);
  const expected = level === undefined ? t.possible : describe(level);
  // A swarm would fill the screen, so of those without a countdown only the strongest is named.
  const named = others.filter(isOngoing).filter((other, index) => index === 0 || other.phase === 'coming');
  return (
    <div class="local">
      {phase !== 'unlocated' && (
        <p class={`count ${(seconds ?? 0) > 99 ? 'long' : phase}`} role="timer" aria-label={t.countdown}>
          {seconds ?? (phase === 'now' ? t.now : t.stay)}
          {seconds !== undefined && <small> s</small>}
        </p>
      )}
      <p class="lead" role="alert">
        {isPractice ? t.practise : isPlaceless ? t.noPlace : expected}
      </p>
      {isLate && <p>{t.late(name)}</p>}
      {exposure.earthquake.warning_history?.replaces !== undefined && <p>{t.renewed}</p>}
      {!isPractice && details?.near && !details.official && <p class="facts">{t.epicentre(details.near.name)}</p>}
      {named.map((other) => (
        <p key={other.id}>
          <b>
            {beganMs(other) < beganMs(warning) ? t.earlier : t.another}{' '}
            {t.briefly(other.level === undefined ? undefined : describeLevel(other.level), other.seconds)}
          </b>
        </p>
      ))}
      {status.isCutOff.value && purpose !== 'test' && <p role="status">{t.cutOff}</p>}
      {isPlaceless && <OtherPlaces earthquake={exposure.earthquake} details={details} nowMs={status.nowMs.value} />}
    </div>
  );
}

/** A real warning cannot be closed by somebody with a place: a second tap on "Silence" must not hide it. */
function Actions({ warning: { purpose, phase }, alarm, close }: Props) {
  const { warning: t, alarm: sound } = texts.value;
  const choose = (): readonly [label: string, act: () => void] | undefined => {
    if (phase === 'withdrawn') return [t.close, close];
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
