import type { ReportExcursion } from '../../../contracts/api/records.ts';
import { sideOf } from '../../../core/alerts/limit-side.ts';
import { directionOf } from '../../alerting/excursions/excursion.ts';

/** The part of an excursion that one alert covered. Times are Unix milliseconds. */
export interface AlertExcursion {
  readonly rule: string;
  readonly beganMs: number;
  /** When the alert ended, which can be after the recovery; Infinity while it is active. */
  readonly endedMs: number;
  /** The alert that maintenance cancelled and this one continues. */
  readonly continues?: string | undefined;
  /** The formula's alert that this one follows. Alerts about readings are joined by their series. */
  readonly follows?: string | undefined;
  readonly recoveryThreshold?: number | undefined;
  readonly excursion: ReportExcursion;
}

/** 1 above a limit, -1 below one. Undefined unless the alert compared a reading with a limit. */
export function signOf({ measure, metric, condition, threshold, value }: ReportExcursion): 1 | -1 | undefined {
  if ((measure !== 'value' && measure !== 'boolean') || metric === null || condition === null) return undefined;
  const { side } = sideOf({ when: directionOf(condition), limit: threshold ?? 0 }, value ?? 0);
  return side === 'below' ? -1 : 1;
}

/** Up to when the excursion is known to have lasted; Infinity if it is ongoing. */
export function knownUntilMs({ ended_at: endedAt, cancelled_at: cancelledAt }: ReportExcursion): number {
  const at = endedAt ?? cancelledAt;
  return at === null ? Infinity : Date.parse(at);
}
