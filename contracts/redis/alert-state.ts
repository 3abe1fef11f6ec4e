import { z } from 'zod';
import { severitySchema } from '../../core/alerts/alert.ts';
import type { AlertState } from '../../core/alerts/alert-state.ts';
import { pausedAlertSchema } from '../../core/alerts/continuation.ts';

/** JSON value in the `redisKeys.alertState` hash. */
const alertStateSchema = z
  .object({
    alert_id: z.string(),
    version: z.int(),
    active: z.boolean(),
    cancelled: z.boolean().optional(),
    cancelled_severity: severitySchema.optional(),
    paused: pausedAlertSchema.optional(),
    began_us: z.number().optional(),
    cause: z.tuple([z.int(), z.int(), z.int()]),
  })
  .transform(
    ({
      alert_id: alertId,
      version,
      active,
      cancelled,
      cancelled_severity: cancelledSeverity,
      paused,
      began_us: beganUs,
      cause: [entryMs, entrySeq, index],
    }): AlertState => ({
      alertId,
      version,
      active,
      ...(cancelled === true && { cancelled }),
      ...(cancelledSeverity !== undefined && { cancelledSeverity }),
      ...(paused && { paused }),
      ...(beganUs !== undefined && { beganUs }),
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
  paused,
  beganUs,
  cause,
}: AlertState): string {
  return JSON.stringify({
    alert_id: alertId,
    version,
    active,
    cancelled,
    cancelled_severity: cancelledSeverity,
    paused,
    began_us: beganUs,
    cause: [cause.entryMs, cause.entrySeq, cause.index],
  });
}
