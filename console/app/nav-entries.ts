import { hasMap, homePath, isMapFirst, MAP_PATH } from './front-page.ts';
import type { NavSection } from './named-page.ts';
import { namedPages } from './pages.tsx';

export interface NavEntry {
  readonly id: NavSection | 'map';
  readonly path: string;
}

/** The sections after Home and Map, in display order. */
const SECTIONS = [
  'alerts',
  'devices',
  'earthquakes',
  'notifications',
  'settings',
] as const satisfies readonly NavSection[];

export function frontPageEntries(): readonly NavEntry[] {
  const home: NavEntry = { id: 'home', path: homePath.value };
  const map: NavEntry = { id: 'map', path: MAP_PATH };
  if (!hasMap.value) return [home];
  return isMapFirst.value ? [map, home] : [home, map];
}

/** The main navigation. A section leads to the first of its listed pages that the user may open, and is hidden without one. */
export function navEntries(): readonly NavEntry[] {
  const pages = namedPages();
  const sections = SECTIONS.flatMap((id) => {
    const first = pages.find(({ section, isListed }) => section === id && isListed);
    return first === undefined ? [] : { id, path: first.path };
  });
  return [...frontPageEntries(), ...sections];
}
