/** People read the advice, aftershocks are likeliest, and networks are congested. */
const AFTER_EARTHQUAKE_MS = 1_800_000;
const AFTER_REHEARSAL_MS = 120_000;
/** The oldest version in which sound was seen to survive a reload. */
const MIN_CHROME = 150;
const DESKTOP_CHROME = /^(?!.*Android).*Gecko\) (?:Headless)?Chrome\/(\d+)\S* Safari\/\S+$/;

interface RecentEarthquake {
  readonly purpose: string;
  readonly endsMs: number;
  readonly withdrawnMs?: number | undefined;
}

export const isEarthquakeRecent = ({ purpose, endsMs, withdrawnMs = 0 }: RecentEarthquake, nowMs: number): boolean =>
  nowMs < Math.max(endsMs, withdrawnMs) + (purpose === 'actual' ? AFTER_EARTHQUAKE_MS : AFTER_REHEARSAL_MS);

/**
 * Chrome passes a tap on to the next document when a page reloads itself. No API tells that beforehand. Browsers that
 * add their own name, such as Edge, Samsung Internet and web views, can have other rules for sound, and so can Android.
 */
export function keepsSoundOnReload(userAgent: string): boolean {
  const version = DESKTOP_CHROME.exec(userAgent)?.[1];
  return Number(version) >= MIN_CHROME;
}
