/**
 * Maintenance cancels an alert, which switches off sirens and closes incidents. A second alert continues it: a live one if
 * the condition still holds at the end, or a past one if it ends before. Both keep the acknowledgement.
 */
import { z } from 'zod';
import { isSeverityAtLeast } from '../notifications/route-match.ts';
import { evidenceSchema, severitySchema, type Evidence, type Severity } from './alert.ts';
import { linkTo } from './incident.ts';

/** The last active version of an alert that maintenance cancelled. */
export const pausedAlertSchema = z.object({
  alert_id: z.string(),
  incident: z.string().optional(),
  severity: severitySchema,
  evidence: evidenceSchema,
  acknowledged_by: z.string().optional(),
  acknowledged_until_us: z.int().optional(),
});
export type PausedAlert = z.infer<typeof pausedAlertSchema>;

type Acknowledgement = Pick<PausedAlert, 'acknowledged_by' | 'acknowledged_until_us'>;

export function acknowledgementFields(by: string | undefined, untilUs: number | undefined): Acknowledgement {
  if (by === undefined) return {};
  return { acknowledged_by: by, ...(untilUs !== undefined && { acknowledged_until_us: untilUs }) };
}

/** The acknowledgement that a new alert keeps from an earlier one. A higher severity needs a new one. */
export function inheritAcknowledgement(
  earlier: Acknowledgement & Pick<PausedAlert, 'severity'>,
  severity: Severity,
  nowUs: number,
): Acknowledgement {
  const { acknowledged_by: by, acknowledged_until_us: untilUs } = earlier;
  const lasts = by !== undefined && nowUs < (untilUs ?? Infinity) && isSeverityAtLeast(earlier.severity, severity);
  return lasts ? { acknowledged_by: by, acknowledged_until_us: untilUs } : {};
}

/** Makes a transition part of the alert that continues `paused`. */
export function asContinuation<T extends { readonly severity: Severity; readonly evidence: Evidence }>(
  transition: T,
  paused: PausedAlert,
  nowUs: number,
  recovered = false,
): T {
  return {
    ...transition,
    ...linkTo(paused),
    evidence: { ...transition.evidence, continues: { alert: paused.alert_id, recovered } },
    ...inheritAcknowledgement(paused, transition.severity, nowUs),
  };
}

/** Whether this is the past alert of a recovery during maintenance, whose readings were not late. */
export const isRecoveryInMaintenance = ({ evidence }: { readonly evidence: Evidence }): boolean =>
  evidence.continues?.recovered === true;
