/**
 * Checks a channel's description against itself, its other descriptions and its records. A channel with a conflict must not
 * vote: a wrong gain turns noise into an earthquake. Each result continues the sentence "the channel …".
 */
import { distanceM } from '../../core/geo/position.ts';
import { isSameRate } from '../../core/seismic-formats/sample-rate.ts';
import { parseGroundMotionUnit, type GroundMotionQuantity } from './ground-motion-unit.ts';
import type { ChannelEpoch } from './station-xml.ts';

interface Gain {
  readonly quantity: GroundMotionQuantity;
  /** Counts per m/s² or m/s, without the polarity. */
  readonly countsPerSi: number;
}

/** Smaller differences between epochs are corrections of the coordinates. */
export const MOVED_M = 100;
/** The sensors of an array or a borehole may share a station code, and lie some kilometres from its position. */
const MAX_FROM_STATION_KM = 20;
/** Up to this ratio, two sensitivities are the same one, rounded differently. */
const SAME_GAIN_RATIO = 1.01;
/** Stages may give their gain at another frequency, such as a sensor's corner (1.41). The usual mistake is a factor of 2. */
const STAGE_GAIN_RATIO = 1.5;
const COUNTS = /count|^(?:cnts?|cts?|du|lsb)$/i;

/** By SEED instrument code. Networks use L and G for both kinds of sensor. */
const INSTRUMENTS: Readonly<Record<string, { readonly name: string; readonly quantity: GroundMotionQuantity }>> = {
  N: { name: 'an accelerometer', quantity: 'acceleration' },
  H: { name: 'a seismometer', quantity: 'velocity' },
  P: { name: 'a geophone', quantity: 'velocity' },
};

/**
 * `minGain` is just under that of 10 bits for ±2 g, or 16 bits for ±1 m/s. A sensor's own gain in volts is lower still: up to
 * about 80 V/g, or 20,000 V per m/s. At `maxGain`, 32 bits would hold only 2 mg, or 20 µm/s.
 * `maxMotion` is above the strongest on record, about 4 g and 5 m/s.
 */
const PLAUSIBLE = {
  acceleration: { unit: 'm/s²', minGain: 20, maxGain: 1e11, maxMotion: 50 },
  velocity: { unit: 'm/s', minGain: 30_000, maxGain: 1e14, maxMotion: 10 },
} as const;
/** Fewer impossible samples in a record are a spike, which says nothing about the gain. */
const MIN_IMPOSSIBLE_SAMPLES = 10;

/** @param simultaneous the channel's epochs that are valid at the same time, which may include `epoch` */
export function findDescriptionConflict(
  epoch: ChannelEpoch,
  simultaneous: readonly ChannelEpoch[],
): string | undefined {
  for (const each of [epoch, ...simultaneous]) {
    const conflict = findEpochConflict(each);
    if (conflict !== undefined) return conflict;
  }
  const rival = simultaneous.find((other) => disagree(epoch, other));
  return rival && `has two descriptions for the same time: ${describe(epoch)}, and ${describe(rival)}`;
}

export function findRateConflict(
  { rateHz: listedHz, allowsOtherRates }: ChannelEpoch,
  rateHz: number,
): string | undefined {
  if (listedHz === undefined || allowsOtherRates === true || isSameRate(listedHz, rateHz)) return undefined;
  return describeRateConflict(listedHz, rateHz);
}

export const describeRateConflict = (listedHz: number, rateHz: number): string =>
  `sends ${Number(rateHz.toPrecision(6))} Hz, but is listed with ${listedHz} Hz`;

/** @param counts the samples of one record */
export function findSampleConflict(epoch: ChannelEpoch, counts: readonly number[]): string | undefined {
  const gain = gainOf(epoch);
  if (gain === undefined) return undefined;
  const { unit, minGain, maxMotion } = PLAUSIBLE[gain.quantity];
  if (gain.countsPerSi < minGain && counts.every(Number.isInteger) && counts.some((count) => count !== 0)) {
    return `has whole counts, but a sensitivity of ${describeGain(epoch)}, which fits only samples that are already in that unit`;
  }
  const maxCount = maxMotion * gain.countsPerSi;
  const impossible = counts.filter((count) => Math.abs(count) > maxCount);
  if (impossible.length < MIN_IMPOSSIBLE_SAMPLES) return undefined;
  return `reads over ${maxMotion} ${unit}, more than any earthquake: its sensitivity of ${describeGain(epoch)} or its data is wrong`;
}

function findEpochConflict(epoch: ChannelEpoch): string | undefined {
  const gain = gainOf(epoch);
  if (gain === undefined) return undefined;
  return (
    findPositionConflict(epoch) ??
    findOutputConflict(epoch) ??
    findInstrumentConflict(epoch, gain) ??
    findStageConflict(epoch, gain) ??
    findImplausibleGain(epoch, gain)
  );
}

function findPositionConflict({ position, stationPosition: station }: ChannelEpoch): string | undefined {
  if (station === undefined) return undefined;
  const km = Math.round(distanceM(position, station) / 1000);
  if (km <= MAX_FROM_STATION_KM) return undefined;
  return `is at ${position.lat}, ${position.lon}, but its station is ${km} km away, at ${station.lat}, ${station.lon}`;
}

function findOutputConflict(epoch: ChannelEpoch): string | undefined {
  const { outputUnit, inputUnit, sensitivity } = epoch;
  if (isCounts(outputUnit)) return undefined;
  if (claimsPhysicalSamples(epoch) && outputUnit?.toLowerCase() === inputUnit.toLowerCase()) return undefined;
  return `has a sensitivity of ${sensitivity} ${outputUnit} per ${inputUnit}, but needs one in counts`;
}

function findInstrumentConflict({ channel, inputUnit }: ChannelEpoch, { quantity }: Gain): string | undefined {
  const code = channel.at(-2) ?? '';
  const instrument = INSTRUMENTS[code];
  if (instrument === undefined || instrument.quantity === quantity) return undefined;
  return `has the code of ${instrument.name} (${code}), but a sensitivity for ${quantity} (${inputUnit})`;
}

function findStageConflict(epoch: ChannelEpoch, gain: Gain): string | undefined {
  const { stages } = epoch;
  // Stages that end before the digitiser give only a part of the gain.
  if (stages === undefined || !isCounts(stages.outputUnit)) return undefined;
  const stageGain = gainOf(stages);
  if (stageGain === undefined || isSameGain(gain, stageGain, STAGE_GAIN_RATIO)) return undefined;
  return `has a sensitivity of ${describeGain(epoch)}, but its stages multiply to ${describeGain(stages)}`;
}

/** This also finds a sensitivity in volts where no output unit is given, as in the station service's text format. */
function findImplausibleGain(epoch: ChannelEpoch, { quantity, countsPerSi }: Gain): string | undefined {
  const { minGain, maxGain } = PLAUSIBLE[quantity];
  const problem = `has a sensitivity of ${describeGain(epoch)}`;
  if (countsPerSi > maxGain) return `${problem}, too high for any sensor: its unit may be wrong`;
  if (countsPerSi >= minGain || claimsPhysicalSamples(epoch)) return undefined;
  return `${problem}, too low for any digitiser: it may be in volts`;
}

/** 1 is right for samples that are already in the input unit, and also a common placeholder. Only the samples tell. */
const claimsPhysicalSamples = ({ sensitivity }: ChannelEpoch): boolean => sensitivity === 1;

const isCounts = (unit: string | undefined): boolean => unit === undefined || COUNTS.test(unit);

function disagree(a: ChannelEpoch, b: ChannelEpoch): boolean {
  if (distanceM(a.position, b.position) > MOVED_M) return true;
  if (a.rateHz !== undefined && b.rateHz !== undefined && !isSameRate(a.rateHz, b.rateHz)) return true;
  if (a.sensitivity === undefined || b.sensitivity === undefined) return false;
  const gainA = gainOf(a);
  const gainB = gainOf(b);
  return gainA === undefined || gainB === undefined || !isSameGain(gainA, gainB, SAME_GAIN_RATIO);
}

function isSameGain(a: Gain, b: Gain, maxRatio: number): boolean {
  const ratio = Math.max(a.countsPerSi / b.countsPerSi, b.countsPerSi / a.countsPerSi);
  return a.quantity === b.quantity && ratio <= maxRatio;
}

type Response = Pick<ChannelEpoch, 'sensitivity' | 'inputUnit'>;

function gainOf({ sensitivity, inputUnit }: Response): Gain | undefined {
  const unit = parseGroundMotionUnit(inputUnit);
  if (unit === undefined || sensitivity === undefined) return undefined;
  return { quantity: unit.quantity, countsPerSi: Math.abs(sensitivity) / unit.toSi };
}

function describeGain({ sensitivity, inputUnit }: Response): string {
  if (sensitivity === undefined) return 'no response';
  return `${Number(sensitivity.toPrecision(6))} ${sensitivity === 1 ? 'count' : 'counts'} per ${inputUnit}`;
}

function describe(epoch: ChannelEpoch): string {
  const { file, position, rateHz } = epoch;
  const rate = rateHz === undefined ? '' : ` and ${rateHz} Hz`;
  return `${file} gives ${describeGain(epoch)}${rate} at ${position.lat}, ${position.lon}`;
}
