import { computed, effect, signal } from '@preact/signals';
import type { Exposure } from '../../../core/place-warning/assess.ts';
import type { LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { decide, DEFAULT_PREFERENCES, isOngoing, NOT_TOLD, type Told } from '../../../core/place-warning/decide.ts';
import type { LiveFeed, ResidentChoices } from '../seams.ts';
import type { PageClock } from '../state/clock.ts';
import { RECENT_MS, type EarthquakeLog } from '../state/earthquake-log.ts';
import { assessAt, createTestExposure } from '../state/earthquakes.ts';
import { recall, remember } from '../state/storage.ts';
import { remember as rememberForWorker } from './worker-memory.ts';

/** A countdown at double speed changes every 500 ms. */
const TICK_MS = { warning: 200, quiet: 1000 };
/** A smaller change of the clock offset is not worth a write. */
const OFFSET_STEP_MS = 200;
const MAX_TOLD = 20;

/** Decides what the resident's place is told, and saves what a reload needs to go on with it. */
export function openLiveFeed(log: EarthquakeLog, clock: PageClock, { place, preferences }: ResidentChoices): LiveFeed {
  const told = signal<Readonly<Record<string, Told>>>({ ...(recall('told') as object) });
  const test = signal<Exposure | undefined>(undefined);
  const exposures = computed(() => log.earthquakes.value.map((each) => assessAt(each, place.value)));
  const earthquakes = signal<readonly LocalEarthquake[]>([]);
  /** Another place gets its own announcements. */
  const keyOf = (id: string): string => [id, place.value?.lat, place.value?.lon].join();
  let [savedOffsetMs, shown] = [Infinity, ''];

  function update(isChanged: boolean): void {
    const nowMs = clock.nowMs();
    const decideAt = (exposure: Exposure): LocalEarthquake => {
      const { id, purpose } = exposure.earthquake;
      const wanted = purpose === 'test' || place.value === undefined ? DEFAULT_PREFERENCES : preferences.value;
      return { ...decide(exposure, told.value[keyOf(id)] ?? NOT_TOLD, wanted, nowMs), exposure };
    };
    const tests = test.value !== undefined && nowMs < test.value.endsMs ? [test.value] : [];
    const next = [...exposures.value, ...tests].map(decideAt);
    const summary = next.map((each) => [each.phase, each.seconds, each.announce, each.magnitude, each.isFinal]).join();
    if (isChanged || summary !== shown) [earthquakes.value, shown] = [next, summary];

    if (Math.abs(clock.offsetMs - savedOffsetMs) <= OFFSET_STEP_MS) return;
    savedOffsetMs = clock.offsetMs;
    remember('clock-offset', savedOffsetMs);
    void rememberForWorker('clockOffsetMs', savedOffsetMs);
  }

  function tick(): void {
    setTimeout(tick, TICK_MS[earthquakes.peek().some(isOngoing) ? 'warning' : 'quiet']);
    update(false);
  }

  effect(() => update(true));
  effect(() => {
    const recent = log.earthquakes.value.filter(({ publishedMs }) => clock.nowMs() - publishedMs < RECENT_MS);
    remember('earthquakes', recent);
  });
  tick();
  document.addEventListener('visibilitychange', () => update(false));

  return {
    earthquakes,
    nowMs: () => clock.nowMs(),
    setTold(id, value) {
      told.value = Object.fromEntries([...Object.entries(told.peek()).slice(-MAX_TOLD), [keyOf(id), value]]);
      remember('told', told.peek());
    },
    startTest: () => void (test.value = createTestExposure(clock.nowMs())),
    endTest: () => void (test.value = undefined),
  };
}
