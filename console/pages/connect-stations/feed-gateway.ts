/** Which gateway serves the plan's stations, and how far it is from doing so. */
import type { DataCentre } from '../../../contracts/api/data-centres.ts';
import type { AdoptedSensor, Gateway, GatewayDetails } from '../../../contracts/api/gateways.ts';
import { STATION_CODE, stationsOf, type Feed } from './feeds.ts';
import type { RetiredStations } from './retired-stations.ts';

const BASE_ID = 'public-stations';
const FEED_GATEWAY_ID = new RegExp(`^${BASE_ID}(?:-(\\d{1,6}))?$`);

type ListedGateway = Pick<Gateway, 'id' | 'state'>;

/** 0 for a gateway that is not the plan's. */
function numberOf({ id }: ListedGateway): number {
  const match = FEED_GATEWAY_ID.exec(id);
  return match === null ? 0 : Number(match[1] ?? 1);
}

/** The name identifies it, so that the setup can be resumed in any browser. */
export function findFeedGateway<Listed extends ListedGateway>(gateways: readonly Listed[]): Listed | undefined {
  const candidates = gateways.filter((each) => numberOf(each) > 0 && each.state !== 'revoked');
  return candidates.sort((a, b) => numberOf(b) - numberOf(a))[0];
}

/** The name of a revoked gateway cannot be used again. */
export function nextFeedGatewayId(gateways: readonly ListedGateway[]): string {
  const last = Math.max(0, ...gateways.map(numberOf));
  return last === 0 ? BASE_ID : `${BASE_ID}-${last + 1}`;
}

export type StationState = 'missing' | 'found' | 'adopted' | 'suspended' | 'disabled' | 'retired';

export interface FeedProgress {
  readonly stations: readonly { readonly id: string; readonly state: StationState }[];
  readonly toAdopt: readonly string[];
  /** Stations that can vote once they are adopted and trusted. */
  readonly usable: number;
  /** Adopted stations that are not in the plan. */
  readonly unticked: readonly AdoptedSensor[];
  /** Other inputs and sensors that trust would cover although they are not in the plan. */
  readonly others: readonly string[];
}

type ReportedGateway = Pick<GatewayDetails, 'status' | 'sensors' | 'adopted'>;

export function assessFeedGateway(
  gateway: ReportedGateway,
  feeds: readonly Feed[],
  retired: RetiredStations,
): FeedProgress {
  const chosen = stationsOf(feeds);
  const stations = chosen.map((id) => ({ id, state: stateOf(gateway, id, retired) }));
  return {
    stations,
    toAdopt: stations.filter(({ state }) => state === 'found').map(({ id }) => id),
    usable: stations.filter(({ state }) => state === 'found' || state === 'adopted').length,
    unticked: gateway.adopted.filter((each) => isStation(each) && !chosen.includes(each.sensor)),
    others: findOthers(gateway, feeds),
  };
}

const isStation = ({ sensor }: AdoptedSensor): boolean => STATION_CODE.test(sensor);

/** The feeds that the gateway already serves. It does not report which server has a station, so each feed lists all. */
export function findConnectedFeeds({ status, adopted }: ReportedGateway, centres: readonly DataCentre[]): Feed[] {
  const stations = adopted.filter(isStation).map(({ sensor }) => sensor);
  if (stations.length === 0) return [];
  return centres
    .filter(({ seedlink }) => status?.inputs.some(({ kind, address }) => kind === 'seedlink' && address === seedlink))
    .map((centre) => ({ centre, stations }));
}

/** Whether the gateway is online and connected to all its feeds. An offline gateway's status is out of date. */
export const isReceiving = ({ state, status }: Pick<Gateway, 'state' | 'status'>): boolean =>
  state === 'online' && status !== null && status.inputs.every(({ connected }) => connected);

function stateOf({ sensors, adopted }: ReportedGateway, id: string, retired: RetiredStations): StationState {
  const { station, resumes } = sensors.find(({ sensor }) => sensor === id) ?? {};
  const adoption = adopted.find(({ sensor }) => sensor === id);
  if (adoption === undefined && !resumes && retired.has(id)) return 'retired';
  if (station === undefined) return 'missing';
  if (station.suspended !== null) return 'suspended';
  if (adoption === undefined) return 'found';
  return adoption.disabled ? 'disabled' : 'adopted';
}

/** Stations that the gateway only offers are not listed: it sends nothing of them. */
function findOthers({ status, sensors, adopted }: ReportedGateway, feeds: readonly Feed[]): string[] {
  const inputs = (status?.inputs ?? [])
    .filter(({ kind, address }) => kind !== 'seedlink' || !feeds.some(({ centre }) => centre.seedlink === address))
    .map(({ kind, address }) => `${kind.toUpperCase()} ${address}`);
  // A sensor without a source is one of a revoked gateway, which this one has not heard.
  const heard = sensors.filter(({ station, source }) => station === undefined && source !== '');
  const unplanned = adopted.filter((each) => !isStation(each));
  return [...new Set([...inputs, ...[...heard, ...unplanned].map(({ sensor }) => sensor)])];
}
