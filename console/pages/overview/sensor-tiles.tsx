import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import type { SensorTile, SensorTilesQuery } from '../../../contracts/api/overview.ts';
import { hasRole } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts } from '../../i18n/texts.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import { PagingControls, usePaging } from './ranked-list.tsx';
import { SensorTileCard } from './sensor-tile.tsx';

type Grouping = SensorTilesQuery['group_by'];

const PAGE_SIZE = 48;
const POLL_INTERVAL_MS = 5000;
/** Delay of the reload after an alert changes: it lets the alert be stored, and merges a burst of changes. */
const ALERT_RELOAD_MS = 500;
const STORAGE_KEY = 'telltale-group-by';

const grouping = signal<Grouping>(localStorage.getItem(STORAGE_KEY) === 'tag' ? 'tag' : 'site');

function setGrouping(chosen: Grouping): void {
  localStorage.setItem(STORAGE_KEY, chosen);
  grouping.value = chosen;
}

export function SensorTiles() {
  const t = overviewTexts.value.tiles;
  const paging = usePaging(PAGE_SIZE);
  const { text, limit, offset } = paging;
  const tiles = useApi(overviewApi.listSensors, {
    query: { group_by: grouping.value, text, limit, offset },
    intervalMs: POLL_INTERVAL_MS,
  });
  const changes = alertChangeCount.value;
  useEffect(() => {
    const timer = changes > 0 ? setTimeout(tiles.refresh, ALERT_RELOAD_MS) : undefined;
    return () => clearTimeout(timer);
  }, [changes]);
  const total = tiles.data.value?.total;
  return (
    <section class="pane" aria-label={overviewTexts.value.views.sensors}>
      {(total !== 0 || text !== '') && (
        <div class="toolbar">
          <SegmentedControl
            label={t.groupBy}
            value={grouping.value}
            choices={(['site', 'tag'] as const).map((value) => ({ value, text: t.groups[value] }))}
            onChange={setGrouping}
          />
          <PagingControls paging={paging} total={total} />
        </div>
      )}
      {total !== undefined && tiles.error.value !== undefined && (
        <p class="flag warning" role="status">
          {t.stale}
        </p>
      )}
      <AsyncList from={tiles} empty={text === '' ? <NoDevices /> : <EmptyState title={overviewTexts.value.noMatch} />}>
        {(items) => (
          <div class="tile-groups">
            {[...groupTiles(items, grouping.value)].map(([name, members]) => (
              <div key={name} class="tile-group" style={{ '--tiles': members.length }}>
                <h2>{name === '' ? t.ungrouped[grouping.value] : name}</h2>
                <ul>
                  {members.map((tile) => (
                    <SensorTileCard key={tile.id} tile={tile} />
                  ))}
                </ul>
              </div>
            ))}
          </div>
        )}
      </AsyncList>
    </section>
  );
}

/** Keeps the order of the tiles, so the group with the worst device comes first. A device appears under each tag. */
function groupTiles(tiles: readonly SensorTile[], by: Grouping): ReadonlyMap<string, readonly SensorTile[]> {
  const groups = new Map<string, SensorTile[]>();
  for (const tile of tiles) {
    const names = by === 'site' ? [tile.site ?? ''] : tile.tags;
    for (const name of names.length === 0 ? [''] : names) groups.set(name, [...(groups.get(name) ?? []), tile]);
  }
  return groups;
}

function NoDevices() {
  const t = texts.value;
  const isZoneLimited = (currentUser.value?.zones?.length ?? 0) > 0;
  return (
    <EmptyState
      title={isZoneLimited ? t.now.noDeviceInZones : t.now.noDevice}
      hint={isZoneLimited ? t.now.noDeviceInZonesHint : t.now.noDeviceHint}
    >
      {hasRole('operator') && (
        <a class="btn main" href="/devices#add">
          {t.devices.add}
        </a>
      )}
    </EmptyState>
  );
}
