/** The address `/` shows Home or the map. Its fragment chooses; without one, the kind of fleet does. */
import { computed } from '@preact/signals';
import { fleetViews } from '../live/overview.ts';
import { currentUrl } from './router.ts';

export const MAP_PATH = '/#map';
const HOME_FRAGMENT = '#sensors';
const MAP_FRAGMENTS: ReadonlySet<string> = new Set(['#map', '#traces']);

/** Whether the fleet has an earthquake network or mobile devices. */
export const hasMap = computed(() => fleetViews.value?.includes('map') === true);

/** An earthquake network without other sensors has nothing to show on Home. */
export const isMapFirst = computed(() => fleetViews.value?.includes('sensors') === false);

export const homePath = computed(() => (isMapFirst.value ? `/${HOME_FRAGMENT}` : '/'));

/** Undefined on other pages, and until the fleet is known. */
export const frontPage = computed((): 'home' | 'map' | undefined => {
  const { pathname, hash } = currentUrl.value;
  if (pathname !== '/') return undefined;
  if (hash === HOME_FRAGMENT) return 'home';
  if (MAP_FRAGMENTS.has(hash)) return 'map';
  if (fleetViews.value === undefined) return undefined;
  return isMapFirst.value ? 'map' : 'home';
});
