import { assess } from '../../../core/place-warning/assess.ts';
import { beganMs, HEADLINE_MS } from '../../../core/place-warning/briefing.ts';
import { decide, DEFAULT_PREFERENCES, isOngoing, NOT_TOLD } from '../../../core/place-warning/decide.ts';
import { texts } from '../state/choices.ts';
import type { EarthquakeLog } from '../state/earthquake-log.ts';
import { chooseEmbedded, isShownBesideEarthquake } from '../state/embed-choice.ts';
import { selectUnwarned } from '../state/official.ts';
import { earthquakePath } from '../state/route.ts';
import type { Status } from '../state/watch-status.ts';
import { describeTime, nameEarthquake, nameUnwarned } from '../texts/describe.ts';

/** One line for other sites to embed. */
export function Embed({ log, status }: { readonly log: EarthquakeLog; readonly status: Status }) {
  const t = texts.value;
  const [network, nowMs] = [status.network.value, status.nowMs.value];
  const anywhere = log.earthquakes.value
    .map((each) => assess(each, undefined))
    .map((exposure) => ({ ...decide(exposure, NOT_TOLD, DEFAULT_PREFERENCES, nowMs), exposure }));
  const unwarned = selectUnwarned(status.page.value, undefined);
  const quake = chooseEmbedded(anywhere, unwarned, nowMs);
  const missed = unwarned.find((each) => nowMs - beganMs(each) < HEADLINE_MS);
  const isDown = network !== 'working' && network !== 'loading';
  const isUrgent = quake?.purpose === 'actual' && isOngoing(quake);
  const outage = quake && isShownBesideEarthquake(network, isUrgent) && <b class="outage">{t.network[network][0]}</b>;
  const chooseHeadline = (): string => {
    if (quake) return nameEarthquake(quake, status.detailsOf(quake.id));
    if (network !== 'working') return t.network[network][0];
    return missed ? nameUnwarned(missed, nowMs) : t.noEarthquake;
  };
  const chooseTone = (): string => {
    if (isUrgent) return 'strong';
    if (quake && quake.purpose !== 'actual') return 'rehearsal';
    return isDown ? 'light' : '';
  };
  return (
    <main id="main">
      <h1 class="sr">{t.title}</h1>
      <div role="status">
        <a class={`embed ${chooseTone()}`} href={quake ? earthquakePath(quake.id) : '/public'} target="_top">
          {!isUrgent && outage}
          <b>{chooseHeadline()}</b>
          {quake && (
            <span>
              {network === 'unavailable' ? t.noUpdates : describeTime(quake.exposure.earthquake.beganMs, nowMs)}
            </span>
          )}
          {isUrgent && outage}
        </a>
      </div>
    </main>
  );
}
