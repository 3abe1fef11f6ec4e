import { signal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { nowInMinutes, serverNowMs } from '../../api/clock.ts';
import { frontPage } from '../../app/front-page.ts';
import { lazy } from '../../app/lazy.tsx';
import { currentUrl } from '../../app/router.ts';
import { Loading } from '../../components/async-content.tsx';
import { roundDuration } from '../../format/times.ts';
import { texts, type Texts } from '../../i18n/texts.ts';
import { health } from '../../live/health.ts';
import { Attention, type FrontPageProps } from './attention.tsx';
import { MapDeviceList } from './map-device-list.tsx';
import { ViewTabs } from './view-tabs.tsx';

/** How much of the map the bottom sheet covers on a phone. */
type Sheet = 'half' | 'all' | 'no';
const sheet = signal<Sheet>('half');
const NEXT_SHEET: Readonly<Record<Sheet, Sheet>> = { half: 'all', all: 'no', no: 'half' };

/** MapLibre is the largest bundle, so load it lazily: the alert list must not wait for it. */
const LiveMap = lazy(
  async () => (await import('./live-map.tsx')).LiveMap,
  () => <section class="map" aria-label={texts.value.now.map} aria-busy="true" />,
);
if (frontPage.peek() === 'map') LiveMap.preload();

const LiveTraces = lazy(async () => (await import('./live-traces.tsx')).LiveTraces, Loading);

interface Props extends FrontPageProps {
  readonly devices: readonly MapDevice[] | undefined;
  readonly places: readonly Place[] | undefined;
}

/** The list of alerts and problems, beside the map or the live traces. */
export function MapPage({ active, platform, devices, places, onSetupChange }: Props) {
  const all = texts.value;
  const t = all.now;
  const view = currentUrl.value.hash === '#traces' ? 'traces' : 'map';
  useEffect(() => {
    sheet.value = 'half';
  }, [view]);
  const counts = platform && { devices: platform.devices.total, online: platform.devices.online, maintenance: 0 };
  const findings = health.value?.findings;
  // Recomputed every minute because the notes contain relative times.
  const notes = useMemo(
    () => deviceProblemNotes(devices ?? [], findings ?? [], all),
    [devices, findings, all, nowInMinutes.value],
  );
  return (
    <main id="main" class="now" data-view={view} tabIndex={-1}>
      <section class="attention" aria-label={t.title} data-open={sheet.value}>
        <button class="handle" aria-label={t.toggleList} onClick={() => (sheet.value = NEXT_SHEET[sheet.value])} />
        <div class="attention-list">
          <Attention {...{ active, platform, onSetupChange }} counts={active.isStale ? undefined : counts} />
        </div>
        <MapDeviceList devices={active.isStale ? undefined : devices} />
      </section>
      <div class="stage">
        <ViewTabs view={view} />
        {view === 'traces' ? (
          <LiveTraces />
        ) : (
          <LiveMap
            {...{ devices, places, notes }}
            alerts={active.alerts}
            demo={platform?.demo ?? null}
            sheet={sheet.value}
          />
        )}
      </div>
    </main>
  );
}

/** Map label notes by device id: how long a device has been offline, or how far its clock is off. */
function deviceProblemNotes(
  devices: readonly MapDevice[],
  findings: readonly HealthFinding[],
  t: Texts,
): ReadonlyMap<string, string> {
  const notes = new Map<string, string>();
  for (const { id, state, heard_at: lastSeenAt } of devices) {
    if (state !== 'silent') continue;
    const offlineS = lastSeenAt === null ? undefined : (serverNowMs() - Date.parse(lastSeenAt)) / 1000;
    notes.set(id, offlineS === undefined ? t.devices.neverSeen : t.now.offlineFor(t.span(roundDuration(offlineS))));
  }
  for (const { details } of findings) {
    if (details?.kind !== 'clocks-off') continue;
    for (const { id, behind_ms: ms } of details.devices) {
      notes.set(id, t.now.clockIs(t.clockOffset(t.span(roundDuration(Math.abs(ms) / 1000)), ms > 0)));
    }
  }
  return notes;
}
