import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import { hasRole } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { homePath } from '../../app/front-page.ts';
import { lazy } from '../../app/lazy.tsx';
import { currentUrl } from '../../app/router.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { formatTimeOfDay } from '../../format/times.ts';
import { homeTexts } from '../../i18n/home.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { overview, showsSeismic } from '../../live/overview.ts';
import { Attention, rankAlerts, type FrontPageProps } from '../overview/attention.tsx';
import { PagingControls, usePaging } from '../overview/ranked-list.tsx';
import { outdatedSince, POLL_INTERVAL_MS, useFreshness } from './freshness.ts';
import { FoldedSections, MAX_OPEN_DEVICES, OpenSections, valueEdits, type SensorFilter } from './sensor-sections.tsx';
import './home.css';

type Grouping = SensorFilter['group_by'];

const GROUPS_PER_PAGE = 100;
const GROUPING_KEY = 'telltale-group-by';

const grouping = signal<Grouping>(localStorage.getItem(GROUPING_KEY) === 'tag' ? 'tag' : 'site');

function setGrouping(chosen: Grouping): void {
  localStorage.setItem(GROUPING_KEY, chosen);
  grouping.value = chosen;
}

const ValuePanel = lazy(
  async () => (await import('../../components/value/value-panel.tsx')).ValuePanel,
  () => <></>,
);

export function HomePage({ active, platform, onSetupChange }: FrontPageProps) {
  const t = homeTexts.value;
  const paging = usePaging(GROUPS_PER_PAGE);
  const zone = currentUrl.value.searchParams.get('site') ?? undefined;
  const filter = { group_by: grouping.value, zone, text: paging.text };
  const groups = useApi(overviewApi.listGroups, {
    query: { ...filter, limit: paging.limit, offset: paging.offset },
    intervalMs: POLL_INTERVAL_MS,
  });
  useFreshness(groups);
  const outdatedSinceMs = outdatedSince.value;
  const isOutdated = outdatedSinceMs !== undefined;
  const [opened, setOpened] = useState<{ readonly deviceId: string; readonly metric: string }>();
  const context = {
    alerts: rankAlerts(active) ?? [],
    isOutdated,
    onOpen: (deviceId: string, metric: string) => setOpened({ deviceId, metric }),
  };
  const { all, total, has_tags: hasTags = false } = groups.data.value ?? {};
  const isLarge = (all?.devices ?? 0) > MAX_OPEN_DEVICES;
  const Sections = isLarge ? FoldedSections : OpenSections;
  return (
    <main id="main" class="page home" tabIndex={-1}>
      <Attention {...{ active, platform, onSetupChange }} counts={isOutdated ? undefined : all} isOnHome />
      {isOutdated && <OutdatedNotice sinceMs={outdatedSinceMs} />}
      <div class="toolbar">
        {zone !== undefined && (
          <p>
            {t.oneSite} <a href={homePath.value}>{t.allSites}</a>
          </p>
        )}
        <PagingControls paging={paging} total={total} offersSearch={isLarge} />
      </div>
      <div class="sites">
        <AsyncContent from={groups}>
          {(loaded) =>
            loaded.total === 0 ? <NoSensors filter={filter} /> : <Sections groups={loaded} {...{ filter, context }} />
          }
        </AsyncContent>
        {(hasTags || grouping.value === 'tag') && (
          <SegmentedControl
            label={t.groupBy}
            value={grouping.value}
            choices={(['site', 'tag'] as const).map((value) => ({ value, text: t.groups[value] }))}
            onChange={setGrouping}
          />
        )}
      </div>
      {opened && (
        <ValuePanel
          {...opened}
          onClose={() => setOpened(undefined)}
          onChange={() => {
            valueEdits.value += 1;
            onSetupChange();
          }}
        />
      )}
    </main>
  );
}

function OutdatedNotice({ sinceMs }: { readonly sinceMs: number }) {
  return (
    <p class="outdated" role="alert">
      <Icon name="silent" /> {homeTexts.value.outdated(formatTimeOfDay(sinceMs, userLocale.value))}
    </p>
  );
}

function NoSensors({ filter }: { readonly filter: SensorFilter }) {
  const t = texts.value;
  if (filter.text) return <EmptyState title={overviewTexts.value.noMatch} />;
  if (filter.zone !== undefined) return <EmptyState title={homeTexts.value.noSensorsHere} />;
  return (
    <EmptyState {...describeEmptyFleet()}>
      {hasRole('operator') && (
        <a class="btn main" href="/devices#add">
          {t.devices.add}
        </a>
      )}
    </EmptyState>
  );
}

function describeEmptyFleet(): { readonly title: string; readonly hint?: string } {
  const t = texts.value.now;
  if ((overview.value?.stations ?? 0) > 0) return { title: homeTexts.value.onlyStations };
  if ((currentUser.value?.zones ?? null) === null) {
    return { title: t.noDevice, ...(hasRole('operator') && { hint: t.noDeviceHint }) };
  }
  return { title: t.noDeviceInZones, ...(showsSeismic.value && { hint: t.noDeviceInZonesHint }) };
}
