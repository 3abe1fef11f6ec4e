/** A long rupture shakes a place in several bursts. One more alert for a later burst is a duplicate, and not false. */
import { distanceM } from '../../../core/geo/position.ts';
import { shakingEndsMs } from '../../../core/seismology/shaking-duration.ts';
import type { AlertHistory } from './match-alerts.ts';
import type { CataloguedQuake } from './network-folder.ts';
import { MATCH_WINDOW } from './replay-recording.ts';
import { trueArrivalS } from './score-told.ts';

export const SECOND_ALERT = 'a second alert during the rupture';

/** From this magnitude, a fault breaks for over half a minute. */
const LONG_RUPTURE_MAGNITUDE = 7.5;

/** The first of the unmatched alerts that followed the earthquake's own, at a place that it was still shaking. */
export function findSecondAlert(
  quake: CataloguedQuake,
  [first]: AlertHistory,
  unmatched: readonly AlertHistory[],
): AlertHistory | undefined {
  if (first === undefined || quake.magnitude < LONG_RUPTURE_MAGNITUDE) return undefined;
  const originMs = quake.originUs / 1000;
  return unmatched.find(([raised]) => {
    if (raised === undefined || distanceM(quake, raised.position) > MATCH_WINDOW.withinM) return false;
    const arrivalMs = originMs + trueArrivalS(quake, raised.position) * 1000;
    const endsUs = shakingEndsMs(originMs, arrivalMs, quake.magnitude) * 1000;
    return raised.publishedUs > first.publishedUs && raised.publishedUs <= endsUs;
  });
}
