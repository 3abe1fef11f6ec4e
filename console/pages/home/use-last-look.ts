import { useEffect, useState } from 'preact/hooks';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { nowInMinutes, serverNowMs } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { lookAgain, unseenSinceMs, type LastLook } from './last-look.ts';

/** A visible page is not enough: it may be on the screen of an empty office all night. */
const SIGNS_OF_LOOKING = ['pointerdown', 'pointermove', 'keydown', 'wheel', 'visibilitychange'] as const;
const SAVE_INTERVAL_MS = 10_000;

function readLook(key: string): LastLook | undefined {
  const [sinceMs = NaN, seenMs = NaN] = localStorage.getItem(key)?.split(' ').map(Number) ?? [];
  return sinceMs > 0 && sinceMs <= seenMs && seenMs < serverNowMs() + MINUTE_MS ? { sinceMs, seenMs } : undefined;
}

/** Records that the user looks at the page, for each account in this browser, and says since when they had not. */
export function useLastLook() {
  const key = `telltale-last-look ${currentUser.value?.handle ?? ''}`;
  const [, setSaved] = useState<LastLook>();
  const save = (look: LastLook): void => {
    localStorage.setItem(key, `${look.sinceMs} ${look.seenMs}`);
    setSaved(look);
  };
  useEffect(() => {
    let savedMs = -Infinity;
    const note = (): void => {
      const nowMs = Math.floor(serverNowMs());
      if (document.hidden || nowMs - savedMs < SAVE_INTERVAL_MS) return;
      savedMs = nowMs;
      save(lookAgain(readLook(key), nowMs));
    };
    note();
    for (const event of SIGNS_OF_LOOKING) document.addEventListener(event, note, { passive: true });
    return () => {
      for (const event of SIGNS_OF_LOOKING) document.removeEventListener(event, note);
    };
  }, [key]);
  return {
    // Storage is read each time, since another tab may have written it.
    sinceMs: unseenSinceMs(readLook(key), nowInMinutes.value * MINUTE_MS),
    dismiss: (untilMs: number): void =>
      save({ sinceMs: untilMs, seenMs: Math.max(untilMs, Math.floor(serverNowMs())) }),
  };
}
