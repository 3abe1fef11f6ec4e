import type { FormulaOutcome } from '../detection/formula/outcome.ts';
import type { FormulaRule, QuorumRule } from '../detection/rules/rule.ts';
import type { ReadingSkipReason } from '../sensor-health/skipped-readings.ts';
import type { Misfit } from './limit-fit.ts';

/** By limit and device. `misfits` is absent until the history is loaded. */
export type LimitMisfits = ReadonlyMap<string, ReadonlyMap<string, { readonly misfits?: readonly Misfit[] }>>;

/** The detection states that keep a rule from alerting for a device. */
export interface RuleStates {
  /** By rule: the devices whose alert was cancelled while its condition still holds. */
  readonly suppressed: ReadonlyMap<string, ReadonlySet<string>>;
  /** The active alerts, as `<rule>|<device>`. */
  readonly active?: ReadonlySet<string>;
  /** Where in the log the other alerts ended, by the same key. */
  readonly ends?: ReadonlyMap<string, { readonly entryMs: number }>;
  /** Whether an absence rule times the device's silence, or a worker is about to start that timer. */
  countsSilence(rule: string, device: string): boolean;
}

/** An outcome with an unknown input or result, or `old-worker` if the device's worker cannot evaluate formulas. */
export type FormulaFault = FormulaOutcome | 'old-worker';

/** By rule object and device, so that an edited rule does not inherit the faults of its previous version. */
export interface FormulaFaults {
  get(rule: FormulaRule): ReadonlyMap<string, FormulaFault> | undefined;
}

export interface GatewayDeviceState {
  readonly gateway: string;
  readonly sensor: string;
  /** Why ingest refuses what the gateway sends for the device, as an error code. */
  readonly refusal: string | undefined;
  /** Why the gateway discards all that the sensor is still sending. */
  readonly discardReason?: string | undefined;
  /** The metrics whose latest value the gateway dropped. */
  readonly dropped: readonly {
    readonly metric: string;
    readonly reason: string;
    readonly ongoing?: boolean | undefined;
  }[];
}

/** Wildcard for a pack that could not be parsed, and so may have contained any metric. */
export const UNKNOWN_METRICS = '*';

export interface ContentRejection {
  readonly detail: string;
  readonly at_ms: number;
  /** By metric: when a pack with it was last rejected. */
  readonly metrics?: Readonly<Record<string, number>> | undefined;
}

/** The live state of devices, by id. */
export interface DeviceStates {
  /** `late`: the device is sending, but its readings are over a minute old. */
  connection(device: string): 'online' | 'late' | 'offline';
  /** Whether the device has not shown its interval yet, and may only be between two reports. */
  isTooNewToMiss?(device: string): boolean;
  /** Unix milliseconds; undefined if the device has never sent anything. */
  lastSeenMs(device: string): number | undefined;
  /** Time of the device's newest reading, Unix milliseconds by its own clock. */
  newestReadingMs?(device: string): number | undefined;
  /** Time between the device's messages; undefined while unknown, and for a device that sends only on/off changes. */
  reportIntervalS(device: string): number | undefined;
  /** Mean number of readings in the device's messages. */
  readingsPerReport(device: string): number;
  /** How far the device's clock is behind the platform's; undefined if not measured. */
  clockOffsetMs(device: string): number | undefined;
  /** Whether the device's triggers are being corrected for its clock offset. */
  isClockCorrected(device: string): boolean;
  /** Whether the device's sensor cannot measure ground motion, for example because it is stuck. */
  isFaulty(device: string): boolean;
  isInMaintenance(device: string): boolean;
  isQuarantined(rule: QuorumRule, device: string): boolean;
  /** The devices that send through a gateway. */
  readonly adopted?: ReadonlyMap<string, GatewayDeviceState> | undefined;
  /** Each device's rejections for invalid content, newest first. */
  readonly rejected?: ReadonlyMap<string, readonly ContentRejection[]>;
  readonly rules?: RuleStates | undefined;
  readonly formulaFaults?: FormulaFaults | undefined;
  readonly limitMisfits?: LimitMisfits | undefined;
  /** By device: metrics that it has stopped sending while it still sends others. */
  readonly overdue: ReadonlyMap<string, readonly { readonly metric: string; readonly isPeriodic: boolean }[]>;
  /** By device: the metrics whose last value was a boolean. Read only for `RuleCoverageAnalyser.possibleSwitches`. */
  readonly switches: ReadonlyMap<string, readonly string[]>;
  readonly lowBatteries: ReadonlySet<string>;
  readonly rebootLoops?: ReadonlySet<string> | undefined;
  /** By rule: the devices whose readings it repeatedly skips, and why. */
  readonly skipped: ReadonlyMap<string, ReadonlyMap<string, ReadingSkipReason>>;
}
