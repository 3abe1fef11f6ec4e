import type { Position } from '../../../core/geo/position.ts';
import { findBouts, intensitiesOf, type Bout } from './bouts.ts';
import { apartKm, earliestArrivalS } from './flat-earth.ts';
import { mixTraces } from './mix-traces.ts';
import { sampleCountOf, type Hypocentre, type Shock, type Trace } from './shock.ts';

export interface Part<Source = Shock> {
  readonly shock: Source;
  /** Its origin, in seconds after the first. */
  readonly atS: number;
  /** Multiplies its samples. */
  readonly gain: number;
}

export interface Layout {
  /** This many sites are scored, and the first `stations` of them make the network. */
  readonly sites: number;
  readonly stations: number;
  /** Takes the sites in the order of their traces, instead of the nearest first. */
  readonly isOrdered?: true;
  /** The sequence ends this long after its last origin. */
  readonly afterS: number;
  /** Each shock ends this long after its own origin. */
  readonly keepS?: number;
}

export interface TimedShock extends Hypocentre {
  readonly atS: number;
  /** The earliest time at which its P wave can have reached a station. */
  readonly seenS: number;
}

export interface Site extends Position {
  readonly intensities: Float32Array;
  readonly bouts: readonly Bout[];
}

export interface Station extends Omit<Trace, 'fromS'> {
  readonly device: string;
  readonly position: Position;
}

/** Times are seconds after the first origin. Samples and intensities begin `LEAD_S` before it. */
export interface Sequence {
  readonly shocks: readonly TimedShock[];
  readonly sites: readonly Site[];
  readonly stations: readonly Station[];
}

const DEFAULT_KEEP_S = 150;
/** Allows for errors of the catalogue and of clocks. */
const ARRIVAL_MARGIN_S = 2;
const MIN_NOISE_S = 4;
const MIN_TRACE_S = 30;

export function buildSequence(parts: readonly Part[], layout: Layout): Sequence {
  const untilS = Math.max(...parts.map(({ atS }) => atS)) + layout.afterS;
  const mixed = chooseSites(parts, layout).map(({ device, position, layers }) => ({
    device,
    position,
    ...mixTraces(layers, untilS, layout.keepS ?? DEFAULT_KEEP_S),
  }));
  const stations = mixed.slice(0, layout.stations);
  const sites = mixed.map(({ position, rateHz, axes, alone }) => {
    const intensities = intensitiesOf(axes, rateHz);
    const ofEachShock = alone.map((own) => intensitiesOf(own, rateHz));
    return { ...position, intensities, bouts: findBouts(intensities, ofEachShock) };
  });
  const shocks = parts.map(({ shock, atS, gain }) => ({
    lat: shock.lat,
    lon: shock.lon,
    depthKm: shock.depthKm,
    magnitude: shock.magnitude + Math.log10(gain),
    atS,
    seenS: atS + Math.min(...stations.map(({ position }) => earliestArrivalS(shock, position))),
  }));
  return { shocks, sites, stations };
}

/** Chooses among the sites that have a usable trace of every shock. */
function chooseSites(parts: readonly Part[], { sites, isOrdered }: Layout) {
  const usable = [...(parts[0]?.shock.traces ?? [])]
    .map(([device, { lat, lon }]) => ({
      device,
      position: { lat, lon },
      awayKm: Math.min(...parts.map(({ shock }) => apartKm(shock, { lat, lon }))),
      layers: parts.flatMap((part) => usableLayerOf(part, device) ?? []),
    }))
    .filter(({ layers }) => layers.length === parts.length);
  return (isOrdered ? usable : usable.sort((a, b) => a.awayKm - b.awayKm)).slice(0, sites);
}

function usableLayerOf({ shock, atS, gain }: Part, device: string) {
  const trace = shock.traces.get(device);
  if (trace === undefined) return undefined;
  const quietUntilS = earliestArrivalS(shock, trace) - ARRIVAL_MARGIN_S;
  const isUsable = quietUntilS - trace.fromS > MIN_NOISE_S && sampleCountOf(trace) / trace.rateHz > MIN_TRACE_S;
  return isUsable ? { trace, quietUntilS, atS, gain } : undefined;
}
