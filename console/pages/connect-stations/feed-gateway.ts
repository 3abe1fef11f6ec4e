/** Which gateway serves the plan's stations, and how far it is from doing so. */
import type { Gateway, GatewayDetails } from '../../../contracts/api/gateways.ts';
import { stationsOf, type Feed } from './feeds.ts';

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

export type StationState = 'missing' | 'found' | 'adopted' | 'suspended' | 'disabled';

export interface FeedProgress {
  readonly stations: readonly { readonly id: string; readonly state: StationState }[];
  readonly toAdopt: readonly string[];
  /** Stations that can vote once they are adopted and trusted. */
  readonly usable: number;
  /** Inputs and sensors that trust would cover although they are not in the plan. */
  readonly others: readonly string[];
}

type ReportedGateway = Pick<GatewayDetails, 'status' | 'sensors' | 'adopted'>;

export function assessFeedGateway(gateway: ReportedGateway, feeds: readonly Feed[]): FeedProgress {
  const stations = stationsOf(feeds).map((id) => ({ id, state: stateOf(gateway, id) }));
  return {
    stations,
    toAdopt: stations.filter(({ state }) => state === 'found').map(({ id }) => id),
    usable: stations.filter(({ state }) => state === 'found' || state === 'adopted').length,
    others: findOthers(gateway, feeds),
  };
}

function stateOf({ sensors, adopted }: ReportedGateway, id: string): StationState {
  const station = sensors.find(({ sensor }) => sensor === id)?.station;
  const adoption = adopted.find(({ sensor }) => sensor === id);
  if (station === undefined) return 'missing';
  if (station.suspended !== null) return 'suspended';
  if (adoption === undefined) return 'found';
  return adoption.disabled ? 'disabled' : 'adopted';
}

/** Stations that the gateway only offers are not listed: it sends nothing of them. */
function findOthers({ status, sensors, adopted }: ReportedGateway, feeds: readonly Feed[]): string[] {
  const chosen = stationsOf(feeds);
  const inputs = (status?.inputs ?? [])
    .filter(({ kind, address }) => kind !== 'seedlink' || !feeds.some(({ centre }) => centre.seedlink === address))
    .map(({ kind, address }) => `${kind.toUpperCase()} ${address}`);
  // A sensor without a source is one of a revoked gateway, which this one has not heard.
  const heard = sensors.filter(({ station, source }) => station === undefined && source !== '');
  const unplanned = adopted.filter(({ sensor }) => !chosen.includes(sensor));
  return [...new Set([...inputs, ...[...heard, ...unplanned].map(({ sensor }) => sensor)])];
}
