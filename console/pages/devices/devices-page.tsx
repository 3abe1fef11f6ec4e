import { useEffect, useState } from 'preact/hooks';
import { deviceStateSchema, type DeviceState, type DeviceListResponse } from '../../../contracts/api/devices.ts';
import { deviceFilesApi } from '../../../contracts/api/endpoints/device-files.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { MAX_DEVICES_PER_ACTION } from '../../../contracts/operations/device-action.ts';
import { callApi, fetchApiText } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import type { QueryOf } from '../../api/url.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { downloadFile } from '../../components/files.ts';
import { Checkbox } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { NewSensorsNotice } from '../../components/new-sensors-notice.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { ZoneFilter } from '../../components/zone-fields.tsx';
import { erasureTexts } from '../../i18n/erasure.ts';
import { texts } from '../../i18n/texts.ts';
import { AddDeviceDrawer } from './add-device-drawer.tsx';
import { BulkActions } from './bulk-actions.tsx';
import { DeviceImportButton } from './device-import.tsx';
import { DeviceTable } from './device-table.tsx';
import { RetiredList } from './retired-list.tsx';
import { RolloutsPanel } from './rollouts-panel.tsx';
import { FirmwareFilter, firmwareQueryOf } from './firmware-filter.tsx';
import './devices.css';

const REFRESH_INTERVAL_MS = 5000;
const PAGE_SIZE = 100;
const SELECTION_PAGE_SIZE = 2000;

export function DevicesPage() {
  const t = texts.value.devices;
  const { searchParams: query, hash } = currentUrl.value;
  const text = query.get('text') ?? undefined;
  const zone = query.get('zone') ?? undefined;
  const state = deviceStateSchema.safeParse(query.get('state')).data;
  const pages = Number(query.get('pages') ?? 1);
  const maintenance = query.get('maintenance') === 'true' ? 'true' : undefined;
  const firmware = query.get('firmware');
  const isRetired = query.get('retired') === 'true';
  const filter = {
    retired: isRetired || undefined,
    text,
    zone,
    state,
    ...firmwareQueryOf(firmware),
    maintenance: maintenance ?? (state === 'silent' ? 'false' : undefined),
  };
  const filterKey = JSON.stringify(filter);
  const devices = useResource(filterKey, (signal) => loadPages(filter, pages, PAGE_SIZE, signal), REFRESH_INTERVAL_MS);
  // More pages extend the list, so it stays in view while they load.
  useEffect(() => (pages > 1 ? devices.reload() : undefined), [pages]);
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const clearSelection = (): void => setSelected(new Set());
  // An action must not apply to devices that a new filter hides.
  useEffect(clearSelection, [filterKey]);
  const select = (id: string, isSelected: boolean): void =>
    setSelected((before) => new Set(isSelected ? [...before, id] : [...before].filter((each) => each !== id)));
  const selectItems = ({ items }: DeviceListResponse): void => setSelected(new Set(items.map(({ id }) => id)));
  const selectMatching = async (): Promise<void> =>
    selectItems(
      await loadPages(
        filter,
        MAX_DEVICES_PER_ACTION / SELECTION_PAGE_SIZE,
        SELECTION_PAGE_SIZE,
        new AbortController().signal,
      ),
    );
  useDocumentTitle(t.title);
  const inService = maintenance ? 'maintenance' : state;
  const mayAdd = mayCall(devicesApi.add);
  const isAdding = mayAdd && hash === '#add';
  const found = devices.data.value;
  const countMatching = (): number => {
    if (found === undefined) return 0;
    if (maintenance) return found.in_maintenance ?? 0;
    return state ? countOf(found, state) : totalOf(found);
  };
  const matching = countMatching();
  return (
    <main id="main" class={`devices${isAdding ? ' adding' : ''}`} tabIndex={-1}>
      <div class="page">
        <header class="page-head">
          <h1>{t.title}</h1>
          {found !== undefined && !isRetired && (
            <span class="soft">{t.online(found.counts.online, totalOf(found))}</span>
          )}
          {mayAdd && (
            <a class="btn main end" href={`${location.pathname}${location.search}#add`}>
              <Icon name="plus" /> {t.add}
            </a>
          )}
        </header>
        <NewSensorsNotice />
        <RolloutsPanel />
        <div class="toolbar">
          <SearchFilter text={text ?? ''} label={t.search} hint={t.searchHint} />
          {found !== undefined && <StateFilter state={isRetired ? 'retired' : inService} devices={found} />}
          <ZoneFilter zone={zone} />
          {found?.firmware_in_use && <FirmwareFilter choice={firmware} inUse={found.firmware_in_use} />}
          <DeviceImportExport />
        </div>
        <section class="panel" aria-label={t.title}>
          {found !== undefined && !isRetired && Boolean(devices.current()?.items.length) && (
            <Checkbox
              class="select-all"
              label={texts.value.lifeCycle.selectAll}
              checked={found.items.every(({ id }) => selected.has(id))}
              onToggle={(isChecked) => (isChecked ? selectItems(found) : clearSelection())}
            />
          )}
          <AsyncList
            from={devices}
            empty={
              found && (
                <NoDevices
                  devices={found}
                  isRetired={isRetired}
                  isSearch={text !== undefined || zone !== undefined || firmware !== null}
                />
              )
            }
          >
            {(items) =>
              isRetired ? (
                <RetiredList devices={items} onRestored={devices.reload} />
              ) : (
                <DeviceTable devices={items} selected={selected} onSelect={select} />
              )
            }
          </AsyncList>
        </section>
        {typeof found?.next === 'string' && (
          <button class="btn" onClick={() => updateQueryParams({ pages: String(pages + 1) })}>
            {t.more}
          </button>
        )}
        {selected.size > 0 && (
          <BulkActions
            devices={[...selected]}
            matching={
              selected.size < matching && matching <= MAX_DEVICES_PER_ACTION
                ? { count: matching, select: selectMatching }
                : undefined
            }
            onChanged={devices.reload}
            onClear={clearSelection}
          />
        )}
      </div>
      {isAdding && <AddDeviceDrawer onAdded={devices.reload} />}
    </main>
  );
}

async function loadPages(
  filter: QueryOf<typeof devicesApi.list>,
  pages: number,
  limit: number,
  signal: AbortSignal,
): Promise<DeviceListResponse> {
  const load = (after: string | undefined): Promise<DeviceListResponse> =>
    callApi(devicesApi.list, { query: { ...filter, limit, after }, signal });
  let found = await load(undefined);
  for (let page = 1; page < pages && found.next !== null; page++) {
    const next = await load(found.next);
    found = { ...next, items: [...found.items, ...next.items] };
  }
  return found;
}

function totalOf({ counts }: DeviceListResponse): number {
  return counts.online + counts.late + counts.silent + counts.disabled;
}

/** A device that is switched off for maintenance is not listed as offline. */
function countOf({ counts, silent_in_maintenance: expected = 0 }: DeviceListResponse, state: DeviceState): number {
  return counts[state] - (state === 'silent' ? expected : 0);
}

const ORDER: readonly DeviceState[] = ['silent', 'late', 'online', 'disabled'];

function StateFilter({
  state,
  devices,
}: {
  readonly state: DeviceState | 'maintenance' | 'retired' | undefined;
  readonly devices: DeviceListResponse;
}) {
  const t = texts.value;
  // A list of retired devices does not count the others.
  const shown = (count: number): number | undefined => (state === 'retired' ? undefined : count);
  return (
    <SegmentedControl
      label={t.devices.state}
      className="states"
      value={state ?? 'all'}
      choices={[
        { value: 'all' as const, text: t.devices.all, count: shown(totalOf(devices)) },
        ...ORDER.map((value) => ({ value, text: t.state[value], count: shown(countOf(devices, value)) })),
        ...(devices.in_maintenance !== undefined || state === 'maintenance'
          ? [
              {
                value: 'maintenance' as const,
                text: t.lifeCycle.maintenance,
                count: shown(devices.in_maintenance ?? 0),
              },
            ]
          : []),
        { value: 'retired' as const, text: erasureTexts.value.retired },
      ]}
      onChange={(value) =>
        updateQueryParams({
          state: deviceStateSchema.safeParse(value).data,
          maintenance: value === 'maintenance' ? 'true' : undefined,
          retired: value === 'retired' ? 'true' : undefined,
          pages: undefined,
        })
      }
    />
  );
}

interface NoDevicesProps {
  readonly devices: DeviceListResponse;
  readonly isRetired: boolean;
  readonly isSearch: boolean;
}

function NoDevices({ devices, isRetired, isSearch }: NoDevicesProps) {
  const t = texts.value.devices;
  const total = totalOf(devices);
  if (isRetired && !isSearch) return <EmptyState title={erasureTexts.value.noRetired} />;
  if (total === 0 && !isSearch) {
    return (
      <EmptyState title={t.empty} hint={t.emptyHint}>
        {mayCall(devicesApi.add) && (
          <a class="btn main" href="/devices#add">
            {t.add}
          </a>
        )}
      </EmptyState>
    );
  }
  return (
    <EmptyState title={total === 0 ? t.noMatches : t.noneInState} hint={total === 0 ? t.noMatchesHint : undefined}>
      <a class="btn" href="/devices">
        {t.showAll}
      </a>
    </EmptyState>
  );
}

function DeviceImportExport() {
  const t = texts.value.jobs;
  const save = async (): Promise<void> =>
    downloadFile('devices.csv', 'text/csv', await fetchApiText(deviceFilesApi.export, {}));
  return (
    <span class="end">
      {mayCall(devicesApi.add) && <DeviceImportButton />}{' '}
      <button class="btn" onClick={() => void save().catch(showErrorToast)}>
        {t.export}
      </button>
    </span>
  );
}
