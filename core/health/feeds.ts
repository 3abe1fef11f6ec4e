/** Outages of the SeedLink feeds from which a gateway gets public stations. */
import type { DeviceStates } from './device-states.ts';
import { decideLostAtMs } from './sensor-areas.ts';

/** One or two silent stations can be independent failures, so they do not indicate a feed outage. */
const MIN_STATIONS_TO_BLAME_FEED = 3;

export interface GatewayFeeds {
  /** The adopted, enabled stations of all the gateway's feeds. */
  readonly stations: readonly { readonly device: string; readonly delayS: number | undefined }[];
  /** The first feed that is disconnected. */
  readonly down: { readonly address: string; readonly error: string | null } | undefined;
}

/**
 * The stations that a feed's outage has silenced, by the deadline of the residents' page. A gateway does not report
 * which feed carries a station, so those that still send are taken to have another. A connected feed is out if every
 * station is silent, as when it hangs or has only just reconnected.
 */
export function findStationsLostWithFeed(
  feeds: GatewayFeeds | undefined,
  states: DeviceStates,
  nowMs: number,
): readonly string[] {
  if (feeds === undefined) return [];
  const stations = feeds.stations.filter(({ device }) => !states.isInMaintenance(device));
  const lost = stations.filter((station) => lostAtMs(station, states) <= nowMs).map(({ device }) => device);
  if (feeds.down !== undefined) return lost;
  const haveSent = lost.filter((device) => states.lastSeenMs(device) !== undefined);
  return lost.length === stations.length && haveSent.length >= MIN_STATIONS_TO_BLAME_FEED ? lost : [];
}

function lostAtMs({ device, delayS }: GatewayFeeds['stations'][number], states: DeviceStates): number {
  const heardMs = states.lastSeenMs(device);
  if (heardMs === undefined) return 0;
  const untilUs = (states.newestReadingMs?.(device) ?? heardMs) * 1000;
  const periodUs = (states.reportIntervalS(device) ?? 0) * 1e6;
  return decideLostAtMs({ atUs: heardMs * 1000, untilUs, periodUs }, { delayS });
}
