import type { QuorumRule } from '../detection/rules/rule.ts';
import type { ReadingSkipReason } from '../sensor-health/skipped-readings.ts';

/** The detection states that keep a rule from alerting for a device. */
export interface RuleStates {
  /** By rule: the devices whose alert was cancelled while its condition still holds. */
  readonly suppressed: ReadonlyMap<string, ReadonlySet<string>>;
  /** Whether an absence rule has had a reading to count from. Read only for offline devices. */
  hasAbsenceTimer(rule: string, device: string): boolean;
}

/** The live state of devices, by id. */
export interface DeviceStates {
  /** `late`: the device is sending, but its readings are over a minute old. */
  connection(device: string): 'online' | 'late' | 'offline';
  /** Unix milliseconds; undefined if the device has never sent anything. */
  lastSeenMs(device: string): number | undefined;
  /** How far the device's clock is behind the platform's; undefined if not measured. */
  clockOffsetMs(device: string): number | undefined;
  /** Whether the device's triggers are being corrected for its clock offset. */
  isClockCorrected(device: string): boolean;
  /** Whether the device's sensor cannot measure ground motion, for example because it is stuck. */
  isFaulty(device: string): boolean;
  isInMaintenance(device: string): boolean;
  isQuarantined(rule: QuorumRule, device: string): boolean;
  readonly rules?: RuleStates | undefined;
  /** By device: metrics that it has stopped sending while it still sends others. */
  readonly overdue: ReadonlyMap<string, readonly { readonly metric: string; readonly isPeriodic: boolean }[]>;
  /** By device: the metrics whose last value was a boolean. Read only for `RuleCoverageAnalyser.possibleSwitches`. */
  readonly switches: ReadonlyMap<string, readonly string[]>;
  /** By rule: the devices whose readings it repeatedly skips. */
  readonly skipped: ReadonlyMap<string, readonly { readonly device: string; readonly reason: ReadingSkipReason }[]>;
}
