/** The start and the worst measure of a condition. The state machine tracks them, and transitions report them. */
import { excess, sideOf, type SidedLimits } from '../../alerts/limit-side.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';

/** The worst measure of a period, in the rule's unit. Of equal ones, it is the first. */
export interface Peak {
  readonly value: number;
  /** Unix microseconds, by the device's clock. */
  readonly timeUs: number;
}

/** Lasts while the condition is raised, whether or not its alert is suppressed. */
export interface Breach {
  /** Start of the run that raised the condition, by the device's clock. */
  readonly sinceUs: number;
  /** The name of the measure that has the peak. */
  readonly metric: string;
  readonly peak: Peak;
}

/** A value on the other side of a range is never worse. */
export function isWorse(limits: SidedLimits, value: number, peak: number): boolean {
  const condition = limits.or_below === undefined ? limits.when : sideOf(limits, peak).side;
  return excess(condition, value) > excess(condition, peak);
}

export function worsePeak(limits: SidedLimits, earlier: Peak | undefined, later: Peak | undefined): Peak | undefined {
  if (earlier === undefined || later === undefined) return earlier ?? later;
  return isWorse(limits, later.value, earlier.value) ? later : earlier;
}

/** Without two compatible units, the value is taken as it is. */
export function convertPeak(peak: Peak, from = '', to = ''): Peak {
  const converter = from === to ? undefined : converterBetween(from, to);
  return converter === undefined ? peak : { value: converter.convert(peak.value), timeUs: peak.timeUs };
}

/** The breach of an alert that continues an earlier one. */
export function continueBreach(limits: SidedLimits, earlier: Breach, later: Breach): Breach {
  const { metric, peak } = isWorse(limits, later.peak.value, earlier.peak.value) ? later : earlier;
  return { sinceUs: Math.min(earlier.sinceUs, later.sinceUs), metric, peak };
}
