import { isAlarmModeStored } from '../live/alarm.ts';
import type { Alarm } from '../seams.ts';
import { place, preferences } from '../state/choices.ts';
import { parsePlace, parsePreferences } from '../state/parse-choices.ts';
import { recall } from '../state/storage.ts';
import { ReleaseFollower } from './release-follower.ts';
import { parseRelease } from './release.ts';
import { keepsSoundOnReload } from './reload-safety.ts';

const TICK_MS = 1000;
const DOWNLOAD_TIMEOUT_MS = 30_000;
/** How long the page counts as in use after each event. A reload would lose what was typed. */
const IN_USE_MS = { input: 120_000, pointerdown: 30_000 };

/** Kept in the history entry, because a frame may have no storage. Read before `adoptLink` replaces that. */
const RELOADS = Number((history.state as { reloads?: unknown } | null)?.reloads) || 0;

/** Empty on any failure. */
async function download(path: string, cache: RequestCache): Promise<string> {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), DOWNLOAD_TIMEOUT_MS);
  try {
    const response = await fetch(path, { cache, signal: abort.signal });
    return response.ok ? await response.text() : '';
  } catch {
    return '';
  } finally {
    clearTimeout(timer);
  }
}

/** Storage can be blocked, or another tab can have changed it. */
function areChoicesStored(): boolean {
  const stored = parsePlace(recall('place'));
  const { minIntensity, drills } = parsePreferences(recall('preferences'));
  const isSamePlace = stored?.lat === place.value?.lat && stored?.lon === place.value?.lon;
  return isSamePlace && minIntensity === preferences.value.minIntensity && drills === preferences.value.drills;
}

function survivesReload({ state }: Alarm): boolean {
  if (!areChoicesStored()) return false;
  if (state.value === 'off') return true;
  // A page that loads in the background may not start its sound.
  const keepsSound = keepsSoundOnReload(navigator.userAgent) && !document.hidden;
  return isAlarmModeStored() && (state.value === 'needs-tap' || keepsSound);
}

/** @param alarm undefined for the embedded line, which has nothing to lose */
export function followReleases(isBusy: () => boolean, alarm?: Alarm): ReleaseFollower {
  let usedUntilMs = 0;
  for (const [type, forMs] of Object.entries(IN_USE_MS)) {
    const note = (): void => void (usedUntilMs = Math.max(usedUntilMs, performance.now() + forMs));
    document.addEventListener(type, note, { capture: true });
  }
  const follower = new ReleaseFollower({
    running: parseRelease(document.head.innerHTML),
    reloads: RELOADS,
    uptimeMs: () => performance.now(),
    chance: Math.random,
    // Not revalidated: the ETag is the file's size and date, which two releases can share.
    loadServed: async () => parseRelease(await download(location.pathname, 'reload')),
    preload: async (release) => !(await Promise.all(release.map((path) => download(path, 'default')))).includes(''),
    isBusy,
    isInUse: () => performance.now() < usedUntilMs,
    survivesReload: () => alarm === undefined || survivesReload(alarm),
    reload(reloads) {
      history.replaceState({ reloads }, '');
      location.reload();
    },
  });
  setInterval(() => void follower.step(), TICK_MS);
  return follower;
}
