import {
  deviceListResponseSchema,
  deviceStateSchema,
  type DeviceState,
  type DeviceListResponse,
} from '../../../contracts/api/devices.ts';
import { jobSchema } from '../../../contracts/api/jobs.ts';
import { callApi, withQuery, fetchApiText } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams, navigate } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { FileButton } from '../../components/file-button.tsx';
import { readFileAsBase64, downloadFile } from '../../components/files.ts';
import { Icon } from '../../components/icon.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { SearchFilter } from '../../components/search.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { ZoneFilter } from '../../components/zone-filter.tsx';
import { texts } from '../../i18n/texts.ts';
import { AddDeviceDrawer } from './add-device-drawer.tsx';
import { DeviceTable } from './device-table.tsx';
import './devices.css';

const REFRESH_INTERVAL_MS = 5000;
const PAGE_SIZE = 100;

export function DevicesPage() {
  const t = texts.value.devices;
  const { searchParams: query, hash } = currentUrl.value;
  const text = query.get('text') ?? undefined;
  const zone = query.get('zone') ?? undefined;
  const state = deviceStateSchema.safeParse(query.get('state')).data;
  const pages = Number(query.get('pages') ?? 1);
  const key = JSON.stringify([text, zone, state, pages]);
  const devices = useResource(key, (signal) => loadPages({ text, zone, state }, pages, signal), REFRESH_INTERVAL_MS);
  useDocumentTitle(t.title);
  const mayAdd = currentUser.value?.role !== 'viewer';
  const isAdding = mayAdd && hash === '#add';
  const found = devices.data.value;
  return (
    <main id="main" class={`devices${isAdding ? ' adding' : ''}`} tabIndex={-1}>
      <div class="page">
        <header class="page-head">
          <h1>{t.title}</h1>
          {found !== undefined && <span class="soft">{t.online(found.counts.online, totalOf(found))}</span>}
          {mayAdd && (
            <a class="btn main end" href={`${location.pathname}${location.search}#add`}>
              <Icon name="plus" /> {t.add}
            </a>
          )}
        </header>
        <div class="toolbar">
          <SearchFilter text={text ?? ''} label={t.search} hint={t.searchHint} />
          {found !== undefined && <StateFilter state={state} devices={found} />}
          <ZoneFilter zone={zone} />
          <DeviceImportExport />
        </div>
        <section class="panel" aria-label={t.title}>
          <AsyncList
            from={devices}
            empty={found && <NoDevices devices={found} isSearch={text !== undefined || zone !== undefined} />}
          >
            {(items) => <DeviceTable devices={items} />}
          </AsyncList>
        </section>
        {typeof found?.next === 'string' && (
          <button class="btn" onClick={() => updateQueryParams({ pages: String(pages + 1) })}>
            {t.more}
          </button>
        )}
      </div>
      {isAdding && <AddDeviceDrawer />}
    </main>
  );
}

type Filter = Readonly<Record<'text' | 'zone' | 'state', string | undefined>>;

async function loadPages(filter: Filter, pages: number, signal: AbortSignal): Promise<DeviceListResponse> {
  const load = (after: string | undefined): Promise<DeviceListResponse> =>
    callApi(deviceListResponseSchema, withQuery('/v1/devices', { ...filter, limit: PAGE_SIZE, after }), { signal });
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

const ORDER: readonly DeviceState[] = ['silent', 'late', 'online', 'disabled'];

function StateFilter({
  state,
  devices,
}: {
  readonly state: DeviceState | undefined;
  readonly devices: DeviceListResponse;
}) {
  const t = texts.value;
  return (
    <SegmentedControl
      label={t.devices.state}
      className="states"
      value={state ?? 'all'}
      choices={[
        { value: 'all' as const, text: t.devices.all, count: totalOf(devices) },
        ...ORDER.map((value) => ({ value, text: t.state[value], count: devices.counts[value] })),
      ]}
      onChange={(value) => updateQueryParams({ state: value === 'all' ? undefined : value, pages: undefined })}
    />
  );
}

function NoDevices({ devices, isSearch }: { readonly devices: DeviceListResponse; readonly isSearch: boolean }) {
  const t = texts.value.devices;
  const total = totalOf(devices);
  if (total === 0 && !isSearch) {
    return (
      <EmptyState title={t.empty} hint={t.emptyHint}>
        {currentUser.value?.role !== 'viewer' && (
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
  const load = async (file: File): Promise<void> => {
    const body = { name: file.name, content: await readFileAsBase64(file) };
    const job = await callApi(jobSchema, '/v1/devices/imports', { method: 'POST', body });
    navigate(`/settings/jobs/${job.id}`);
  };
  const save = async (): Promise<void> =>
    downloadFile('devices.csv', 'text/csv', await fetchApiText('/v1/devices/export'));
  return (
    <span class="end">
      {currentUser.value?.role !== 'viewer' && (
        <FileButton
          text={t.import}
          accept=".csv,.tsv,.txt"
          onSelect={(file) => void load(file).catch(showErrorToast)}
        />
      )}{' '}
      <button class="btn" onClick={() => void save().catch(showErrorToast)}>
        {t.export}
      </button>
    </span>
  );
}
