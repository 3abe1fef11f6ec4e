import { createFleetDevice } from '../../../firmware-sim/fleet/create-device.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { Position } from '../../../core/geo/position.ts';

/** A network is a cluster of accelerometers far from all other clusters. */
export const SITES_PER_NETWORK = 10;

export interface PlacedSensor {
  readonly device: FleetDevice;
  readonly network: number;
  readonly site: number;
  /** Offset of this sensor's pack within each second of the run; can exceed one second. */
  readonly phaseS: number;
}

const ROWS = 16;
const COLUMNS = 24;
export const MAX_NETWORKS = ROWS * COLUMNS;
const GOLDEN = 0.618_034;
const KM_PER_DEGREE = 111.2;

/** A site's offset from its network's centre in km, on a golden-angle spiral. */
export function siteOffsetKm(site: number): readonly [north: number, east: number] {
  const turn = 2 * Math.PI * GOLDEN * site;
  const radius = 4 + 1.6 * site;
  return [radius * Math.cos(turn), radius * Math.sin(turn)];
}

export function offsetPosition({ lat, lon }: Position, [north, east]: readonly [number, number]): Position {
  return { lat: lat + north / KM_PER_DEGREE, lon: lon + east / KM_PER_DEGREE / Math.cos((lat * Math.PI) / 180) };
}

/** Network centres are hundreds of kilometres apart. */
function centreOf(network: number): Position {
  const row = network % ROWS;
  return { lat: -56 + 7 * row, lon: -175 + 15 * (Math.floor(network / ROWS) % COLUMNS) };
}

/** A network's offset within each second. The golden ratio spreads any number of networks evenly. */
export function networkSendOffset(network: number): number {
  return (network * GOLDEN) % 1;
}

/** Creates the sensors in the order in which the load activates them. */
export function placeSensors(networks: number): readonly PlacedSensor[] {
  return Array.from({ length: networks * SITES_PER_NETWORK }, (_, index) => {
    const network = Math.floor(index / SITES_PER_NETWORK);
    const site = index % SITES_PER_NETWORK;
    const id = `net-${network}-${site}`;
    const place = offsetPosition(centreOf(network), siteOffsetKm(site));
    return {
      device: createFleetDevice({ id, site: id, owner: id, ...place }),
      network,
      site,
      phaseS: networkSendOffset(network) + site / SITES_PER_NETWORK,
    };
  });
}
