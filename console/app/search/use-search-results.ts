import { useEffect, useState } from 'preact/hooks';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { useApi } from '../../api/use-api.ts';
import type { IconName } from '../../components/icon.tsx';
import { useZones } from '../../components/use-zones.ts';
import { searchTexts } from '../../i18n/search.ts';
import { texts } from '../../i18n/texts.ts';
import { frontPageEntries } from '../nav-entries.ts';
import { namedPages } from '../pages.tsx';
import { matchNames, type Searchable } from './match-names.ts';

export interface SearchResult extends Searchable {
  readonly href: string;
  readonly icon: IconName;
  /** What kind of thing it is, and where it belongs. */
  readonly detail: string;
}

export interface SearchResults {
  readonly results: readonly SearchResult[];
  readonly state: 'loading' | 'failed' | 'complete';
}

const DEBOUNCE_MS = 150;
const MAX_SITES = 5;
const MAX_DEVICES = 8;

/** Without a text, the pages that the navigation lists. */
function findPages(text: string): readonly SearchResult[] {
  const { frame } = texts.value;
  const { page, synonyms } = searchTexts.value;
  const front = frontPageEntries().map(({ id, path }): SearchResult => ({
    href: path,
    icon: 'next',
    name: frame[id],
    detail: page,
    synonyms: synonyms[id],
  }));
  const others = namedPages()
    .filter(({ isListed }) => isListed || text !== '')
    .map(({ path, section, name }): SearchResult => ({
      href: path,
      icon: 'next',
      name,
      detail: `${page} · ${frame[section]}`,
      synonyms: synonyms[path],
    }));
  const all = [...front, ...others];
  return text === '' ? all : matchNames(all, text);
}

function useSiteResults(text: string): SearchResults {
  const { sites, resource } = useZones();
  const results = matchNames(sites, text)
    .slice(0, MAX_SITES)
    .map(({ id, name }): SearchResult => ({
      href: `/?site=${encodeURIComponent(id)}#sensors`,
      icon: 'home',
      name,
      detail: searchTexts.value.site,
    }));
  if (resource.error.value !== undefined) return { results, state: 'failed' };
  return { results, state: resource.data.value === undefined ? 'loading' : 'complete' };
}

/** The server searches, so the size of the fleet does not matter. */
function useDeviceResults(text: string): SearchResults {
  const t = searchTexts.value;
  const [asked, setAsked] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setAsked(text), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const found = useApi(devicesApi.list, { query: { text: asked, limit: MAX_DEVICES }, enabled: asked !== '' });
  if (text === '') return { results: [], state: 'complete' };

  const devices = (found.data.value?.items ?? []).map(({ id, name, site }): SearchResult => ({
    href: `/devices/${encodeURIComponent(id)}`,
    icon: 'device',
    name: name ?? id,
    detail: site === null ? t.device : `${t.device} · ${site}`,
  }));
  const deviceList: SearchResult = {
    href: `/devices?text=${encodeURIComponent(text)}`,
    icon: 'search',
    name: t.inDeviceList(text),
    detail: '',
  };
  const current = asked === text ? found.current() : undefined;
  if (current !== undefined) {
    return { results: current.next === null ? devices : [...devices, deviceList], state: 'complete' };
  }
  // Earlier results that still match stay, so that the list does not flicker with each key.
  const results = [...matchNames(devices, text), deviceList];
  return { results, state: found.error.value === undefined ? 'loading' : 'failed' };
}

/** Devices come last, because they arrive last and must not move the selection. */
export function useSearchResults(text: string): SearchResults {
  const loaded = [useSiteResults(text), useDeviceResults(text)];
  const incomplete = loaded.find(({ state }) => state !== 'complete');
  return {
    results: [...findPages(text), ...loaded.flatMap(({ results }) => results)],
    state: incomplete?.state ?? 'complete',
  };
}
