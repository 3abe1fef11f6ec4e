/** Links the alerts of one rule and device into a recurrence, and passes its acknowledgement on. */
import { z } from 'zod';
import { BOOLEAN_LIMIT } from '../detection/rules/plan-limits.ts';
import { isSeverityAtLeast } from '../notifications/route-match.ts';
import { severitySchema, type CapStatus, type Evidence, type Severity } from './alert.ts';
import type { IncidentFields } from './incident.ts';
import { FIRST_GROUPED_CROSSING, recurrenceAcknowledgementSchema, type RecurrenceFields } from './recurrence.ts';

export const DEFAULT_RECURRENCE_WINDOW_S = 1800;
/** A door that is opened every few minutes gives separate alerts. */
const ON_OFF_WINDOW_S = 60;

export const recurrenceStateSchema = z.object({
  id: z.string(),
  crossing: z.int(),
  first_us: z.int(),
  window_s: z.number(),
  /** The highest so far. */
  severity: severitySchema,
  /** What all crossings share: status, side and metric. */
  condition: z.string(),
  /** When the newest crossing has lasted a window, by the clock of `decided_us`. */
  lasts_us: z.int(),
  acknowledged: recurrenceAcknowledgementSchema.optional(),
});
export type RecurrenceState = z.infer<typeof recurrenceStateSchema>;

export interface Crossing extends IncidentFields {
  readonly rule_kind: string;
  readonly kind: string;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly at_us: number;
  readonly evidence: Evidence;
}

interface CrossingContext {
  readonly alertId: string;
  /** Event time of the alert's raise. */
  readonly beganUs: number;
  /** Absent after an end that no crossing may follow. */
  readonly before: RecurrenceState | undefined;
  readonly previous: { readonly at_us: number; readonly decided_us: number } | undefined;
  readonly windowS: number;
  readonly nowUs: number;
  /** When the device last got new hardware. */
  readonly replacedUs?: number | undefined;
}

/** Detection reads true and false as 1 and 0, so only the rule's form and the readings together identify them. */
const isOnOff = ({ limit, unit, readings }: Evidence): boolean =>
  limit === BOOLEAN_LIMIT && unit === undefined && readings.every(({ value }) => value === 0 || value === 1);

/** Durations must be within the window by both clocks, because a backlog replays hours in a second. */
export function decideRecurrence(
  crossing: Crossing,
  context: CrossingContext,
): { readonly state?: RecurrenceState; readonly fields?: RecurrenceFields } {
  if (crossing.rule_kind === 'quorum' || crossing.severity === 'Extreme') return {};
  const { alertId, beganUs, before, nowUs } = context;
  let state = crossing.kind === 'raised' ? linkRaise(crossing, context) : before;
  if (state === undefined) return {};
  if (!isSeverityAtLeast(state.severity, crossing.severity)) {
    const { severity } = crossing;
    state = { ...state, id: alertId, crossing: 1, first_us: beganUs, severity, acknowledged: undefined };
  }
  if (crossing.kind === 'raised' || crossing.kind === 'updated') return { state, fields: fieldsOf(state, nowUs) };
  const hasLasted = nowUs >= state.lasts_us || crossing.at_us - beganUs >= state.window_s * 1e6;
  if (hasLasted || crossing.end_reason !== 'recovered') return { fields: fieldsOf(state, nowUs) };
  return { state, fields: fieldsOf(state, nowUs, nowUs + state.window_s * 1e6) };
}

function linkRaise(raise: Crossing, context: CrossingContext): RecurrenceState {
  const { alertId, before, previous, windowS, nowUs, replacedUs = -Infinity } = context;
  const { severity, status, evidence, at_us: atUs } = raise;
  const condition = [status, evidence.side, evidence.peak?.metric].join('|');
  if (before?.condition === condition && previous !== undefined && raise.follows === undefined) {
    const windowUs = before.window_s * 1e6;
    const gapUs = Math.max(nowUs - previous.decided_us, atUs - previous.at_us);
    const isSameHardware = before.first_us >= replacedUs || atUs < replacedUs;
    if (gapUs <= windowUs && isSameHardware)
      return { ...before, crossing: before.crossing + 1, lasts_us: nowUs + windowUs };
  }
  const ownS = isOnOff(evidence) ? Math.min(windowS, ON_OFF_WINDOW_S) : windowS;
  return {
    id: alertId,
    crossing: 1,
    first_us: atUs,
    window_s: ownS,
    severity,
    condition,
    lasts_us: nowUs + ownS * 1e6,
  };
}

/** @param settlesUs undefined unless the recurrence is between crossings */
function fieldsOf(state: RecurrenceState, nowUs: number, settlesUs?: number): RecurrenceFields {
  const { id, crossing, acknowledged } = state;
  if (crossing === 1) return {};
  const untilUs = Math.min(acknowledged?.until_us ?? Infinity, settlesUs === undefined ? state.lasts_us : Infinity);
  const passedOn = acknowledged && { ...acknowledged, ...(untilUs < Infinity && { until_us: untilUs }) };
  return {
    recurrence: id,
    crossing,
    first_crossing_us: state.first_us,
    recurrence_window_s: state.window_s,
    ...(settlesUs !== undefined && { settles_us: settlesUs }),
    ...(passedOn && nowUs < untilUs && { incident_acknowledged: passedOn }),
  };
}

/**
 * Applies an operator's answer to a recurrence and to its latest transition. Before the crossings are grouped, each
 * needs its own acknowledgement.
 *
 * @param until Unix microseconds, or `released` to withdraw the acknowledgement
 */
export function answerRecurrence<Latest extends RecurrenceFields>(
  before: RecurrenceState | undefined,
  latest: Latest,
  { name, until }: { readonly name: string; readonly until?: number | 'released' | undefined },
  nowUs: number,
): { readonly state: RecurrenceState | undefined; readonly transition: Latest } {
  if (before === undefined || before.crossing < FIRST_GROUPED_CROSSING) return { state: before, transition: latest };
  const acknowledged = until === 'released' ? undefined : { by: name, at_us: nowUs, until_us: until };
  const state = { ...before, acknowledged };
  const { incident_acknowledged: passedOn } = fieldsOf(state, nowUs, latest.settles_us);
  return { state, transition: { ...latest, incident_acknowledged: passedOn } };
}
