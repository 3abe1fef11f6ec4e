import type { Alert, Excursion } from '../../../contracts/api/alerts.ts';
import type { EndReason, Evidence, Severity, TransitionKind } from '../../../core/alerts/alert.ts';
import type { FormulaResult } from '../../../core/alerts/formula-result.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import type { LanguageAndTimeZone } from './format.ts';

/** The evidence of a single-device alert. */
export interface DeviceAlertEvidence {
  /** The metric, if the device has several thermometers. */
  readonly probe?: string | undefined;
  readonly ruleKind: string;
  readonly device: string;
  /** The units and labels of the device's metrics, by name. */
  readonly metrics: {
    readonly units: ReadonlyMap<string, string | null>;
    readonly labels: ReadonlyMap<string, string> | undefined;
    readonly displayUnits?: ReadonlyMap<string, string> | undefined;
  };
  readonly evidence: Evidence;
  readonly reading: Alert['strongest'];
  /** Takes the place of `reading` for a formula. */
  readonly result?: FormulaResult | undefined;
  /** The newest stored reading, in the excursion's unit. */
  readonly latest?: { readonly value: number; readonly atMs: number } | undefined;
  /** The formula's result for the newest stored readings. */
  readonly latestResult?: { readonly result: FormulaResult; readonly atMs: number } | undefined;
  /** The most extreme stored reading or rate, in the excursion's unit. */
  readonly storedPeak?: number | undefined;
  /** Event time of the evidence, Unix milliseconds. */
  readonly atMs: number;
  /** The rule's comparison; undefined once the rule is deleted. */
  readonly when: 'above' | 'below' | 'beyond' | 'inside' | 'outside' | undefined;
  readonly zoneName: string | undefined;
  /** Whether a reading of the alert was corrected by a calibration. */
  readonly hasOffset?: boolean | undefined;
}

export interface LastValue {
  readonly metric: string;
  readonly unit: string | null;
  readonly value: number;
}

export interface AlertEndDetails {
  readonly reason: EndReason;
  /** A reading ended the alert, by the limits and calibrations of that time. */
  readonly isCleared: boolean;
  readonly isByOperator: boolean;
  /** The operator's reason. */
  readonly note: string | null;
  readonly change: 'rule-deleted' | 'rule-disabled' | 'device-disabled' | 'changed';
  readonly peakSeverity: Severity;
  /** True if the alert had already ended when its readings arrived. */
  readonly isPast?: boolean | undefined;
  /** The value left one side of a range for the other. */
  readonly isBeyondOtherLimit?: boolean | undefined;
  /** An outage has ended, but none of the recipient's devices has reported again. */
  readonly isNoneBack?: boolean;
}

export type ExcursionTimes = Pick<Excursion, 'started_at' | 'ended_after' | 'duration_s'>;

/** What a message says beyond the API's view of an alert, already limited to what its recipient may see. */
export interface NotificationDetails {
  /** How the alert ended; undefined while it is active. */
  readonly end: AlertEndDetails | undefined;
  /** The current measurement; for an ended alert, the one at its peak severity. */
  readonly measurement?: DeviceAlertEvidence | undefined;
  /** The formula's result that resolved the alert. */
  readonly endingResult?: FormulaResult | undefined;
  /** For an active single-device alert whose severity has fallen: the highest one, when it was reached, and its reading. */
  readonly earlierPeak?:
    | { readonly severity: Severity; readonly atMs: number; readonly reading: Alert['strongest'] }
    | undefined;
  readonly instruction: string | undefined;
  /** True if the alert took over that of another rule. */
  readonly isTakeover?: boolean | undefined;
  /** True if the condition may have begun before the start that is known. */
  readonly isStartUncertain?: boolean | undefined;
  /** Set if the device is outside the recipient's zones, as after a move. The API's view then has no excursion. */
  readonly hiddenDevice?: { readonly times: ExcursionTimes | undefined } | undefined;
  /** For the active alert of an offline device. */
  readonly lastValues?: readonly LastValue[] | undefined;
  /** For an active absence alert: the device's gateway, if that or its broker is offline. */
  readonly offlineGateway?: OfflineGateway | undefined;
}

export type OfflineGateway = Readonly<{ id: string; lastSeenMs: number; isBrokerDown: boolean }>;

export interface AlertContentContext extends LanguageAndTimeZone {
  readonly publicUrl: string;
  readonly kind: TransitionKind;
  readonly reason: NotificationReason;
  readonly nowMs: number;
  /** Zero for a message that is on time. */
  readonly lateByMs: number;
  /** Undefined for an alert that was raised on time. */
  readonly detectionDelayMs?: number | undefined;
  /** A program may match the text, so it keeps the wording of earlier releases. */
  readonly isMachine?: boolean;
}
