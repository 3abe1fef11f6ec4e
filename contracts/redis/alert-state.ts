import { z } from 'zod';
import { evidenceSchema, severitySchema } from '../../core/alerts/alert.ts';
import type { AlertState } from '../../core/alerts/alert-state.ts';
import { pausedAlertSchema } from '../../core/alerts/continuation.ts';
import { recurrenceStateSchema } from '../../core/alerts/decide-recurrence.ts';

/** JSON value in the `redisKeys.alertState` hash. */
const alertStateSchema = z
  .object({
    alert_id: z.string(),
    version: z.int(),
    active: z.boolean(),
    cancelled: z.boolean().optional(),
    cancelled_severity: severitySchema.optional(),
    cancelled_start: evidenceSchema.pick({ since_us: true, side: true }).optional(),
    paused: pausedAlertSchema.optional(),
    began_us: z.number().optional(),
    incident: z.string().optional(),
    recurrence: recurrenceStateSchema.optional(),
    cause: z.tuple([z.int(), z.int(), z.int()]),
  })
  .transform(
    ({
      alert_id: alertId,
      version,
      active,
      cancelled,
      cancelled_severity: cancelledSeverity,
      cancelled_start: cancelledStart,
      paused,
      began_us: beganUs,
      incident,
      recurrence,
      cause: [entryMs, entrySeq, index],
    }): AlertState => ({
      alertId,
      version,
      active,
      ...(cancelled === true && { cancelled }),
      ...(cancelledSeverity !== undefined && { cancelledSeverity }),
      ...(cancelledStart && { cancelledStart }),
      ...(paused && { paused }),
      ...(beganUs !== undefined && { beganUs }),
      ...(incident !== undefined && { incident }),
      ...(recurrence && { recurrence }),
      cause: { entryMs, entrySeq, index },
    }),
  );

export function parseAlertState(json: string): AlertState {
  return alertStateSchema.parse(JSON.parse(json));
}

export function serialiseAlertState({
  alertId,
  version,
  active,
  cancelled,
  cancelledSeverity,
  cancelledStart,
  paused,
  beganUs,
  incident,
  recurrence,
  cause,
}: AlertState): string {
  return JSON.stringify({
    alert_id: alertId,
    version,
    active,
    cancelled,
    cancelled_severity: cancelledSeverity,
    cancelled_start: cancelledStart,
    paused,
    began_us: beganUs,
    incident,
    recurrence,
    cause: [cause.entryMs, cause.entrySeq, cause.index],
  });
}
