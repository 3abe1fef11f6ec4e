import { useEffect, useState } from 'preact/hooks';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { latestReadingsApi } from '../../../contracts/api/endpoints/latest-readings.ts';
import { metricTitleOf } from '../../../core/text/metric-title.ts';
import { withQuery } from '../../api/url.ts';
import { useApi } from '../../api/use-api.ts';
import type { IconName } from '../../components/icon.tsx';
import { useZones } from '../../components/use-zones.ts';
import { searchTexts } from '../../i18n/search.ts';
import { language, texts } from '../../i18n/texts.ts';
import { frontPageEntries } from '../nav-entries.ts';
import { namedPages } from '../pages.tsx';
import { toggleTheme } from '../theme.ts';
import { matchNames, type Searchable } from './match-names.ts';

export interface SearchResult extends Searchable {
  readonly href: string;
  readonly icon: IconName;
  /** What kind of thing it is, and where it belongs. */
  readonly detail: string;
  /** Is called in place of following the link. */
  readonly run?: () => void;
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
  const themeSwitch: SearchResult = {
    href: '#theme',
    icon: 'theme',
    name: frame.theme,
    detail: '',
    synonyms: synonyms['theme'],
    run: toggleTheme,
  };
  return text === '' ? all : matchNames([...all, themeSwitch], text);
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

/** The metric that matches best, as a comparison of the first devices that send it. */
function useMetricResults(text: string): SearchResults {
  const scope = useApi(devicesApi.getScope, { query: {} });
  const metrics = (scope.data.value?.metrics ?? [])
    .filter(({ numeric }) => numeric)
    .map(({ name, label }) => ({ metric: name, name: label ?? metricTitleOf(name, language.value), synonyms: name }));
  const [match] = matchNames(metrics, text);
  const query = { metric: [match?.metric ?? ''], limit: MAX_DEVICES };
  const latest = useApi(latestReadingsApi.list, { query, enabled: match !== undefined });
  if (text === '') return { results: [], state: 'complete' };

  const awaited = match === undefined ? scope : latest;
  if (awaited.error.value !== undefined) return { results: [], state: 'failed' };
  if (awaited.current() === undefined) return { results: [], state: 'loading' };
  const devices = latest.current()?.items.map(({ device }) => device) ?? [];
  if (match === undefined || devices.length === 0) return { results: [], state: 'complete' };
  const href = withQuery('/compare', { devices: devices.join(','), metric: match.metric });
  const detail = searchTexts.value.chartOf(devices.length);
  return { results: [{ href, icon: 'next', name: match.name, detail }], state: 'complete' };
}

/** Devices and metrics come last, because they arrive last and must not move the selection. */
export function useSearchResults(text: string): SearchResults {
  const loaded = [useSiteResults(text), useDeviceResults(text), useMetricResults(text)];
  const incomplete = loaded.find(({ state }) => state !== 'complete');
  return {
    results: [...findPages(text), ...loaded.flatMap(({ results }) => results)],
    state: incomplete?.state ?? 'complete',
  };
}
