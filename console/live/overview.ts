import { computed, signal } from '@preact/signals';
import { overviewApi } from '../../contracts/api/endpoints/overview.ts';
import type { Overview } from '../../contracts/api/overview.ts';
import { callApi } from '../api/api.ts';

export type OverviewView = 'map' | 'traces' | 'sensors';

const ALL_VIEWS: readonly OverviewView[] = ['map', 'traces', 'sensors'];
/** The views of the last visit, so that the page opens at once, and also while the database is down. */
const STORAGE_KEY = 'telltale-overview-views';
const NOT_SEISMIC_KEY = 'telltale-not-seismic';

export const overview = signal<Overview | undefined>(undefined);

/** What the installation is used for; undefined until an admin has chosen it. */
export const monitors = computed(() => overview.value?.monitors);

/**
 * Whether pages offer earthquake features and use their terms. An earthquake network of the user's own always does.
 * Until an admin has chosen what is monitored, so do the demo's network and an installation without sensors.
 */
export const showsSeismic = computed((): boolean => {
  if (overview.value === undefined) return localStorage.getItem(NOT_SEISMIC_KEY) !== 'true';
  const { stations, sensors, detects_earthquakes: detects, only_demo_network: isDemoNetwork } = overview.value;
  const hasNetwork = stations > 0 || detects;
  if (monitors.value === undefined) return hasNetwork || sensors === 0;
  return monitors.value === 'earthquakes' || (hasNetwork && isDemoNetwork !== true);
});

/** The views that fit the fleet, the default first; undefined until the fleet is known. */
export const fleetViews = computed((): readonly OverviewView[] | undefined => {
  if (overview.value !== undefined) return viewsOf(overview.value);
  const saved = localStorage.getItem(STORAGE_KEY)?.split(' ') ?? [];
  const views = ALL_VIEWS.filter((view) => saved.includes(view));
  return views.length === 0 ? undefined : views;
});

function viewsOf(fleet: Overview): readonly OverviewView[] {
  const isSeismic = fleet.stations > 0 || fleet.detects_earthquakes;
  // The demo's sensors come after its stations and go before its rules, and the first page must not change meanwhile.
  const hasSensors = fleet.sensors > 0 || fleet.only_demo_network === true;
  const fits = { map: isSeismic || fleet.mobile > 0, traces: isSeismic, sensors: hasSensors || !isSeismic };
  return ALL_VIEWS.filter((view) => fits[view]);
}

export async function loadOverview(abort: AbortSignal): Promise<void> {
  overview.value = await callApi(overviewApi.get, { signal: abort });
  localStorage.setItem(STORAGE_KEY, viewsOf(overview.value).join(' '));
  localStorage.setItem(NOT_SEISMIC_KEY, String(!showsSeismic.value));
}
