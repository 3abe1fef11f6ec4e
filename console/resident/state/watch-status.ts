import { batch, computed, signal, type ReadonlySignal } from '@preact/signals';
import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { RECHECK_HEADER } from '../../../contracts/residents/recheck.ts';
import type { Stream } from '../live/stream.ts';
import { language, place, town } from './choices.ts';
import type { PageClock } from './clock.ts';
import { listAlerts, type EarthquakeLog } from './earthquake-log.ts';
import { localisePage } from './localise.ts';
import { decideNetwork, type Network, type Observation } from './network.ts';
import { decideLivePauseMs, POLL_MS } from './poll-pace.ts';
import { request } from './request.ts';
import { remember } from './storage.ts';

/** The server caches the page's data, so the first answer after a change may not have it yet. */
const FAST_AFTER_CHANGE_MS = 6000;
const DETECTING_MS = 30_000;

export interface Status {
  /** The last answer of `/v1/public`, however old: an earthquake can take the server down. */
  readonly page: ReadonlySignal<PublicStatusPage | undefined>;
  /** What only the polled data says about an earthquake, such as its towns. It arrives later than the stream. */
  detailsOf(id: string): PublicAlert | undefined;
  readonly network: ReadonlySignal<Network>;
  readonly ageMs: ReadonlySignal<number>;
  /** Neither the stream nor a poll would bring an update now. */
  readonly isCutOff: ReadonlySignal<boolean>;
  /** The server's clock, once a second. */
  readonly nowMs: ReadonlySignal<number>;
}

/** Polls `/v1/public` into the log while the page is in view, in alarm mode, or may have missed a transition. */
export function watchStatus(
  log: EarthquakeLog,
  clock: PageClock,
  stream?: Stream,
  isAlarmMode?: ReadonlySignal<boolean>,
): Status {
  const page = signal<PublicStatusPage | undefined>(undefined);
  const failure = signal<Observation['failure']>(undefined);
  const [tickMs, visibleAtMs, loadedAtMs] = [signal(Date.now()), signal(Date.now()), signal(0)];
  const nowMs = signal(clock.nowMs());
  let [requestedAtMs, changedAtMs, isLoading] = [0, 0, false];
  let livePauseMs = POLL_MS.live;

  async function load(): Promise<void> {
    [requestedAtMs, isLoading] = [Date.now(), true];
    const answer = await request<PublicStatusPage>('/v1/public');
    isLoading = false;
    batch(() => {
      failure.value = answer.ok ? undefined : answer.status === 404 ? 'off' : 'unavailable';
      if (failure.value === 'off') [page.value, log.earthquakes.value] = [undefined, []];
      if (!answer.ok) return;
      const { data, serverMs, headers } = answer;
      livePauseMs = decideLivePauseMs(Number(headers.get(RECHECK_HEADER)) || undefined, Math.random());
      clock.learnFromHeader(serverMs, requestedAtMs);
      nowMs.value = clock.nowMs();
      log.recordPage(data, nowMs.peek());
      [page.value, loadedAtMs.value] = [data, requestedAtMs];
      if (JSON.stringify(data.site ?? {}) !== JSON.stringify(town.value))
        remember('town', (town.value = data.site ?? {}));
    });
  }

  function tick(): void {
    const atMs = Date.now();
    batch(() => ([tickMs.value, nowMs.value] = [atMs, clock.nowMs()]));
    const hasChanged = atMs - changedAtMs <= FAST_AFTER_CHANGE_MS;
    const isCalm = stream?.isLive.peek() === true && !hasChanged;
    const isWanted = !document.hidden || hasChanged || isAlarmMode?.peek() === true;
    const isWell = failure.peek() === undefined && page.peek()?.detection !== 'unknown';
    const isOff = failure.peek() === 'off' && stream?.isLive.peek() !== true;
    const pauseMs = isCalm && isWell ? livePauseMs : POLL_MS.fast;
    // The absolute value survives a clock that is set back.
    if (!isLoading && isWanted && Math.abs(atMs - requestedAtMs) >= (isOff ? POLL_MS.off : pauseMs)) void load();
  }

  stream?.revision.subscribe(() => (changedAtMs = Date.now()));
  document.addEventListener('visibilitychange', () => {
    visibleAtMs.value = Date.now();
    tick();
  });
  setInterval(tick, 1000);
  tick();

  const ageMs = computed(() => Math.abs(tickMs.value - loadedAtMs.value));
  const network = computed(() =>
    decideNetwork({
      page: page.value,
      place: stream && place.value,
      isDetecting: log.earthquakes.value.some(
        ({ purpose, end, publishedMs }) =>
          purpose === 'actual' && end === undefined && nowMs.value - publishedMs < DETECTING_MS,
      ),
      failure: failure.value,
      ageMs: ageMs.value,
      visibleMs: tickMs.value - visibleAtMs.value,
      isLive: stream?.isLive.value,
    }),
  );
  const localised = computed(() => page.value && localisePage(page.value, language.value));
  const isCutOff = computed(() => network.value === 'unavailable' && stream?.isLive.value !== true);
  const detailsOf = (id: string) => listAlerts(localised.value).find((alert) => alert.id === id);
  return { page: localised, detailsOf, network, ageMs, isCutOff, nowMs };
}
