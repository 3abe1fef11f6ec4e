/** The hierarchy and the wording that StationXML and its text format share. */
import { TEST_NETWORK, type Epoch, type SeismicChannel, type StationPosition } from './channel.ts';

export type InventoryLevel = 'network' | 'station' | 'channel' | 'response';

/** One epoch of a station. */
export interface StationNode extends Epoch, Pick<SeismicChannel, 'device' | 'isTest' | 'isMobile'> {
  readonly code: string;
  readonly siteName: string;
  readonly position: StationPosition;
  readonly channels: SeismicChannel[];
}

export interface NetworkNode {
  readonly code: string;
  readonly description: string;
  readonly stations: StationNode[];
}

export const STATIONXML_UNITS = { 'm/s2': 'm/s**2', 'm/s': 'm/s' } as const;
export const SENSOR_DESCRIPTIONS = { accelerometer: 'Accelerometer', geophone: 'Geophone' } as const;

/** Frequency at which the sensitivity holds: below the Nyquist frequency and, for a geophone, in its passband. */
export const sensitivityFrequencyOf = ({ sensor, rateHz }: SeismicChannel): number =>
  Math.min(sensor === 'geophone' ? 5 : 1, rateHz / 4);

/** Leaves out channels without a position. @param channels ordered by network, station and station epoch */
export function groupByStation(channels: readonly SeismicChannel[]): NetworkNode[] {
  const networks: NetworkNode[] = [];
  for (const channel of channels) {
    const { network: code, position, stationEpoch, device, isTest, isMobile } = channel;
    if (position === null) continue;
    let network = networks.at(-1);
    if (network?.code !== code) {
      network = {
        code,
        description: code === TEST_NETWORK ? 'Telltale (unregistered network)' : 'Telltale',
        stations: [],
      };
      networks.push(network);
    }
    const station = network.stations.at(-1);
    if (station?.code === channel.station && station.startMs === stationEpoch.startMs) {
      station.channels.push(channel);
      continue;
    }
    const siteName = `${isTest ? '[TEST] ' : ''}${channel.deviceName ?? device}`;
    network.stations.push({
      code: channel.station,
      siteName,
      position,
      device,
      isTest,
      isMobile,
      ...stationEpoch,
      channels: [channel],
    });
  }
  return networks;
}

/** Start and number of the selected stations. */
export function summariseNetwork({ stations }: NetworkNode): { readonly startMs: number; readonly count: number } {
  return {
    startMs: stations.reduce((first, { startMs }) => Math.min(first, startMs), Infinity),
    count: new Set(stations.map(({ code }) => code)).size,
  };
}
