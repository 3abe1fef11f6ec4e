import { now } from '../api/clock.ts';
import { roundDuration } from '../format/times.ts';
import { texts } from '../i18n/texts.ts';

/** A component of its own, so that the clock redraws nothing else. */
export function Age({ at }: { readonly at: string }) {
  return <time dateTime={at}>{texts.value.ago(roundDuration(Math.max(0, now.value - Date.parse(at)) / 1000))}</time>;
}
