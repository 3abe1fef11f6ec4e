import { hasGlobalRole, hasRole } from '../api/permissions.ts';
import { gatewayTexts } from '../i18n/gateways/texts.ts';
import { recordTexts } from '../i18n/records.ts';
import { texts as currentTexts, type Texts } from '../i18n/texts.ts';
import { overview, showsSeismic } from '../live/overview.ts';
import { hasMap } from './front-page.ts';
import { lazy, type LazyComponent } from './lazy.tsx';
import type { NamedPage, NavSection } from './named-page.ts';

export interface ConsolePage {
  /** URL pattern; an `:id` segment is passed to the page as its `id` prop. */
  readonly path: string;
  readonly section: NavSection;
  readonly Page: LazyComponent<{ readonly id: string }>;
  /** Label in the section's secondary navigation and in the search. Pages without one appear in neither. */
  readonly name?: (texts: Texts) => string;
  /** Whether the signed-in account may open the page; defaults to true. */
  readonly isAllowed?: () => boolean;
  /** Whether the secondary navigation lists the page; defaults to true. The search finds it in any case. */
  readonly isListed?: () => boolean;
}

const isSeismic = (): boolean => showsSeismic.value;

function hasSeveralDevices(): boolean {
  const { stations = 0, sensors = 0 } = overview.value ?? {};
  return stations + sensors > 1;
}

/** The route table. The navigation links to the first accessible page of each section. */
const PAGES: readonly ConsolePage[] = [
  {
    path: '/',
    section: 'home',
    Page: lazy(async () => (await import('../pages/overview/overview-page.tsx')).OverviewPage),
  },
  {
    path: '/alerts',
    section: 'alerts',
    name: (texts) => texts.frame.alerts,
    Page: lazy(async () => (await import('../pages/alerts/alerts-page.tsx')).AlertsPage),
  },
  {
    path: '/alerts/:id',
    section: 'alerts',
    Page: lazy(async () => (await import('../pages/alert/alert-page.tsx')).AlertPage),
  },
  {
    path: '/alerts/:id/report',
    section: 'alerts',
    isAllowed: () => hasGlobalRole('viewer'),
    Page: lazy(async () => (await import('../pages/track-record/report-page.tsx')).ReportPage),
  },
  {
    path: '/rules',
    section: 'alerts',
    name: (texts) => texts.frame.rules,
    Page: lazy(async () => (await import('../pages/rules/rules-page.tsx')).RulesPage),
  },
  {
    path: '/rules/:id',
    section: 'alerts',
    Page: lazy(async () => (await import('../pages/rule/rule-page.tsx')).RulePage),
  },
  {
    path: '/statistics',
    section: 'alerts',
    name: (texts) => texts.frame.statistics,
    Page: lazy(async () => (await import('../pages/statistics/statistics-page.tsx')).StatisticsPage),
  },
  {
    path: '/track-record',
    isListed: isSeismic,
    section: 'earthquakes',
    isAllowed: () => hasGlobalRole('viewer'),
    name: (texts) => texts.frame.trackRecord,
    Page: lazy(async () => (await import('../pages/track-record/track-record-page.tsx')).TrackRecordPage),
  },
  {
    path: '/devices/blind-spots',
    isListed: isSeismic,
    section: 'earthquakes',
    name: (texts) => texts.coverage.title,
    Page: lazy(async () => (await import('../pages/coverage/coverage-page.tsx')).CoveragePage),
  },
  {
    path: '/plan',
    isListed: isSeismic,
    section: 'earthquakes',
    name: () => 'Plan',
    Page: lazy(async () => (await import('../pages/plan/plan-page.tsx')).PlanPage),
  },
  {
    path: '/plan/connect',
    section: 'earthquakes',
    isAllowed: () => hasGlobalRole('operator'),
    Page: lazy(async () => (await import('../pages/connect-stations/connect-page.tsx')).ConnectPage),
  },
  {
    path: '/plan/earthquakes',
    section: 'earthquakes',
    isAllowed: () => hasGlobalRole('operator'),
    Page: lazy(async () => (await import('../pages/past-earthquakes/past-earthquakes-page.tsx')).PastEarthquakesPage),
  },
  {
    path: '/settings/places',
    isListed: isSeismic,
    section: 'earthquakes',
    name: (texts) => texts.places.title,
    Page: lazy(async () => (await import('../pages/places/places-page.tsx')).PlacesPage),
  },
  {
    path: '/settings/public-page',
    isListed: isSeismic,
    section: 'earthquakes',
    isAllowed: () => hasGlobalRole('admin'),
    name: (texts) => texts.frame.publicPage,
    Page: lazy(async () => (await import('../pages/public-settings/public-settings-page.tsx')).PublicSettingsPage),
  },
  {
    path: '/devices',
    section: 'devices',
    name: (texts) => texts.devices.title,
    Page: lazy(async () => (await import('../pages/devices/devices-page.tsx')).DevicesPage),
  },
  {
    path: '/gateways',
    section: 'devices',
    isAllowed: () => hasGlobalRole('viewer'),
    name: () => gatewayTexts.value.title,
    Page: lazy(async () => (await import('../pages/gateways/gateways-page.tsx')).GatewaysPage),
  },
  {
    path: '/gateways/:id',
    section: 'devices',
    isAllowed: () => hasGlobalRole('operator'),
    Page: lazy(async () => (await import('../pages/gateways/gateway-page.tsx')).GatewayPage),
  },
  {
    path: '/new-sensors',
    section: 'devices',
    isAllowed: () => hasGlobalRole('operator'),
    name: () => gatewayTexts.value.inbox.title,
    isListed: () => overview.value?.new_sensors !== undefined,
    Page: lazy(async () => (await import('../pages/gateways/inbox/inbox-page.tsx')).InboxPage),
  },
  {
    path: '/records',
    section: 'devices',
    name: () => recordTexts.value.title,
    Page: lazy(async () => (await import('../pages/records/records-page.tsx')).RecordsPage),
  },
  {
    path: '/devices/:id',
    section: 'devices',
    Page: lazy(async () => (await import('../pages/device/device-page.tsx')).DevicePage),
  },
  {
    path: '/compare',
    section: 'devices',
    name: (texts) => texts.frame.compare,
    isListed: hasSeveralDevices,
    Page: lazy(async () => (await import('../pages/compare/compare-page.tsx')).ComparePage),
  },
  {
    path: '/settings/channels',
    section: 'notifications',
    isAllowed: () => hasRole('operator'),
    name: (texts) => texts.channels.title,
    Page: lazy(async () => (await import('../pages/channels/channels-page.tsx')).ChannelsPage),
  },
  {
    path: '/drills',
    section: 'notifications',
    isAllowed: () => hasRole('operator'),
    name: (texts) => texts.drills.title,
    Page: lazy(async () => (await import('../pages/drills/drills-page.tsx')).DrillsPage),
  },
  {
    path: '/drills/:id',
    section: 'notifications',
    isAllowed: () => hasRole('operator'),
    Page: lazy(async () => (await import('../pages/drills/drill-page.tsx')).DrillPage),
  },
  {
    path: '/settings/people',
    section: 'settings',
    name: (texts) => (hasRole('admin') ? texts.people.title : texts.people.ownAccess),
    Page: lazy(async () => (await import('../pages/people/people-page.tsx')).PeoplePage),
  },
  {
    path: '/settings/profile',
    section: 'settings',
    name: (texts) => texts.profile.title,
    Page: lazy(async () => (await import('../pages/profile/profile-page.tsx')).ProfilePage),
  },
  {
    path: '/settings/zones',
    section: 'settings',
    name: (texts) => texts.zones.title,
    Page: lazy(async () => (await import('../pages/zones/zones-page.tsx')).ZonesPage),
  },
  {
    path: '/settings/zones/:id',
    section: 'settings',
    Page: lazy(async () => (await import('../pages/zone/zone-page.tsx')).ZonePage),
  },
  {
    path: '/settings/map',
    section: 'settings',
    isAllowed: () => hasGlobalRole('admin'),
    name: (texts) => texts.frame.streetMap,
    isListed: () => hasMap.value,
    Page: lazy(async () => (await import('../pages/map-settings/map-settings-page.tsx')).MapSettingsPage),
  },
  {
    path: '/settings/setup',
    section: 'settings',
    isAllowed: () => hasGlobalRole('admin'),
    name: (texts) => texts.frame.setup,
    Page: lazy(async () => (await import('../pages/setup/setup-page.tsx')).SetupPage),
  },
  {
    path: '/settings/jobs',
    section: 'settings',
    name: (texts) => texts.jobs.title,
    Page: lazy(async () => (await import('../pages/jobs/jobs-page.tsx')).JobsPage),
  },
  {
    path: '/settings/jobs/:id',
    section: 'settings',
    Page: lazy(async () => (await import('../pages/job/job-page.tsx')).JobPage),
  },
  {
    path: '/security',
    section: 'settings',
    isAllowed: () => hasGlobalRole('admin'),
    name: (texts) => texts.security.title,
    Page: lazy(async () => (await import('../pages/security/security-page.tsx')).SecurityPage),
  },
];

export const mayOpenPage = ({ isAllowed }: ConsolePage): boolean => isAllowed?.() ?? true;

/** The pages that have a name and that the signed-in account may open. */
export function namedPages(): readonly NamedPage[] {
  return PAGES.filter(mayOpenPage).flatMap(({ path, section, name, isListed }) =>
    name === undefined ? [] : { path, section, name: name(currentTexts.value), isListed: isListed?.() ?? true },
  );
}

export interface MatchedPage extends ConsolePage {
  readonly id: string;
}

/** Returns the page that matches a path, or undefined. */
export function findPage(pathname: string): MatchedPage | undefined {
  const parts = pathname.split('/');
  for (const page of PAGES) {
    const pattern = page.path.split('/');
    if (pattern.length !== parts.length) continue;
    if (!pattern.every((part, index) => part === parts[index] || (part === ':id' && parts[index] !== ''))) continue;
    return { ...page, id: decode(parts[pattern.indexOf(':id')] ?? '') };
  }
  return undefined;
}

/** Tolerates malformed percent-encoding in a hand-typed URL. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
