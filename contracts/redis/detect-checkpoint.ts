import { z } from 'zod';
import { severitySchema, capStatusSchema, evidenceSchema, transitionKindSchema } from '../../core/alerts/alert.ts';
import type { ConditionRuleState, RuleState } from '../../core/detection/kinds/rule-state.ts';
import type { SavedRuleState } from '../../core/detection/engine/rule-state-store.ts';
import type { SenderClock } from '../../core/detection/engine/sender-clock.ts';
import type { DeviceSeries } from '../../core/detection/series/series-store.ts';
import type { GeophoneState } from '../../core/detection/signal/geophone.ts';
import type { MotionMonitorState } from '../../core/seismology/motion-monitor.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { motionMonitorStateSchema, stepFilterStateSchema } from './motion.ts';
import { parseDeviceSeries, peakSchema, serialiseDeviceSeries, SERIES_PREFIX } from './series-checkpoint.ts';

/** Optional fields of a rule's state in the detection checkpoint: queued axes, late readings, its limits, and its alert's status. */

const transitionSchema = z.object({
  kind: transitionKindSchema,
  atUs: z.int(),
  severity: severitySchema,
  evidence: evidenceSchema,
  pausedUs: z.number().optional(),
  position: z.object({ lat: z.number(), lon: z.number() }).optional(),
});
const excursion = z.object({ sinceUs: z.number(), peak: transitionSchema, current: transitionSchema }).optional();
const pairs = z.array(z.tuple([z.number(), z.number()]));
const untilUs = z.number();
const gapSchema = z.object({ metric: z.string(), fromUs: z.number(), toUs: z.number(), value: z.number() });

const limitsSchema = z.object({
  severity: severitySchema.optional(),
  version: z.int(),
  when: z.enum(['above', 'below', 'beyond', 'inside', 'outside']).optional(),
  limit: z.number().optional(),
  or_below: z.object({ limit: z.number(), clear_limit: z.number() }).optional(),
  zone: z.string().optional(),
});

const catchUpSchema = z.object({
  untilUs,
  timeUs: z.number(),
  arrivedUs: z.number(),
  liveFromUs: z.number().optional(),
  excursion,
});

/**
 * Schema of the fields that were added to a rule's state after release 0.2.0.
 * @param thresholdState schema of a threshold rule's state
 */
function ruleStateExtensionsSchema(thresholdState: z.ZodType<ConditionRuleState>) {
  const backfillSchema = z.object({
    state: thresholdState,
    fromUs: z.number(),
    newestUs: z.number(),
    untilUs,
    excursion,
    isClosed: z.boolean().optional(),
  });
  return z.object({
    raisedAs: capStatusSchema.optional(),
    limits: limitsSchema.optional(),
    axes: z.record(z.string(), z.object({ unit: z.string().optional(), samples: pairs })).optional(),
    late: z
      .object({
        catchUp: catchUpSchema.optional(),
        backfill: backfillSchema.optional(),
        reported: z.object({ spans: pairs, activeSinceUs: z.number().optional() }),
        gaps: z.array(gapSchema).optional(),
      })
      .optional(),
  });
}

/**
 * Fields of a shard's checkpoint hash: `position` is the last evaluated entry, `state:<rule>|<device>` a rule's state,
 * `motion:<rule>|<device>` its ground-motion monitor, `geophone:<device>` the last velocity samples, and
 * `clock:<device>` the key, nonce and creation time of the device's newest envelope. See series-checkpoint.ts for the rest.
 *
 * Workers of different versions share these fields, so new JSON fields must be optional and omitted when unused.
 */
export const CHECKPOINT_CURSOR_FIELD = 'position';
const STATE_PREFIX = 'state:';
const CLOCK_PREFIX = 'clock:';
const MOTION_PREFIX = 'motion:';
const GEOPHONE_PREFIX = 'geophone:';

/** The checkpoint field of a rule state, by `<rule>|<device>`. */
export const ruleStateField = (key: string): string => `${STATE_PREFIX}${key}`;

/** The fields of one device, other than its series. States and monitors are given by `<rule>|<device>`. */
export function deviceCheckpointFields(
  device: string,
  { states, monitors }: { readonly states: readonly string[]; readonly monitors: readonly string[] },
): readonly string[] {
  return [
    `${CLOCK_PREFIX}${device}`,
    `${GEOPHONE_PREFIX}${device}`,
    ...states.map(ruleStateField),
    ...monitors.map((key) => `${MOTION_PREFIX}${key}`),
  ];
}

const positionSchema = z.object({ lat: z.number(), lon: z.number() });
const inputSchema = z.object({ metric: z.string(), timeUs: z.int(), value: z.number(), unit: z.string().optional() });
const pendingSchema = z.object({
  arrivedUs: z.number(),
  dueUs: z.number(),
  rowFromUs: z.number().optional(),
  waiting: z.array(inputSchema.extend({ arrivedUs: z.number(), isLate: z.literal(true).optional() })).optional(),
  inputs: z.array(inputSchema).optional(),
});
const lastingSchema = z.object({
  timeUs: z.int(),
  countsUs: z.number(),
  value: z.number(),
  position: positionSchema.optional(),
  fromUs: z.int().optional(),
  dueFromUs: z.number().optional(),
  inputs: z.array(inputSchema).optional(),
  unknownFromUs: z.number().optional(),
});
const metricStateSchema = z.object({
  newestUs: z.int(),
  beyondSinceUs: z.int().optional(),
  peak: peakSchema.optional(),
  withinSinceUs: z.int().optional(),
  isWithinByEdit: z.literal(true).optional(),
  alarmed: z.boolean().optional(),
  isLower: z.boolean().optional(),
  lasting: lastingSchema.optional(),
});
const hysteresisFields = { raised: z.boolean(), metrics: z.record(z.string(), metricStateSchema) };
const publishedFields = {
  held: z.literal(true).optional(),
  pausedUs: z.number().optional(),
  levels: z.array(z.object(hysteresisFields)).optional(),
  raises: z.array(z.int()).optional(),
  toldUs: z.int().optional(),
  untoldUs: z.int().optional(),
  toldSeverity: severitySchema.optional(),
};
const waitingSchema = z.object({
  metric: z.string(),
  timeUs: z.int(),
  value: z.number(),
  unit: z.string().optional(),
  position: positionSchema.optional(),
});
const holdingFields = {
  ...hysteresisFields,
  ...publishedFields,
  breach: z.object({ sinceUs: z.int(), metric: z.string(), peak: peakSchema }).optional(),
  waiting: z.array(waitingSchema).optional(),
  watermarkUs: z.number().optional(),
  arrivedUs: z.int().optional(),
  unit: z.string().optional(),
  reachedUs: z.number().optional(),
};
const sampleSchema = z.union([
  z.tuple([z.int(), z.number()]).readonly(),
  z.tuple([z.int(), z.number(), z.int(), z.number()]).readonly(),
]);
const lastSeenFields = {
  lastSeenUs: z.number().optional(),
  last: z.object({ metric: z.string(), timeUs: z.int(), value: z.number() }).optional(),
};
const stateSchemas = {
  threshold: z.object({ kind: z.literal('threshold'), ...holdingFields }),
  geofence: z.object({ kind: z.literal('geofence'), ...holdingFields }),
  formula: z.object({
    kind: z.literal('formula'),
    ...holdingFields,
    pending: pendingSchema.optional(),
  }),
  absence: z.object({
    kind: z.literal('absence'),
    raised: z.boolean(),
    ...publishedFields,
    ...lastSeenFields,
    heardUs: z.int().optional(),
    probes: z
      .array(z.object({ ...lastSeenFields, metric: z.string(), heardUs: z.int(), isSilent: z.boolean().optional() }))
      .optional(),
    staleAfterUs: z.int().optional(),
    resumedUs: z.int().optional(),
    isOffline: z.boolean().optional(),
    delay: z
      .object({ usualUs: z.number(), backlog: z.object({ delayUs: z.number(), arrivedUs: z.number() }).optional() })
      .optional(),
  }),
  rate: z.object({
    kind: z.literal('rate'),
    ...holdingFields,
    samples: z.record(z.string(), z.array(sampleSchema)),
    newest: z.record(z.string(), sampleSchema).optional(),
  }),
  deviation: z.object({
    kind: z.literal('deviation'),
    ...holdingFields,
    gathered: z.object({ timeUs: z.int(), values: z.record(z.string(), z.number()) }).optional(),
    inputs: z.record(
      z.string(),
      z.object({
        value: z.number(),
        doubted: z.boolean().optional(),
        steps: stepFilterStateSchema.optional(),
        passed: z.tuple([z.number(), z.number(), z.number()]).readonly().optional(),
      }),
    ),
    baseline: z
      .object({
        measure: z.enum(['sta_lta', 'z_score']),
        sinceUs: z.int(),
        atUs: z.int(),
        settled: z.boolean().optional(),
        level: z.number(),
        spread: z.number(),
      })
      .optional(),
    burst: z.object({ onsetUs: z.int(), peak: z.number(), reported: z.number().optional() }).optional(),
  }),
} satisfies Record<RuleState['kind'], z.ZodType>;
const additionsSchema = ruleStateExtensionsSchema(stateSchemas.threshold);
/** States written by the first release have no `kind`: they are all thresholds. */
const kindSchema = z.object({ kind: z.string().default('threshold') });

export interface DetectionCheckpoint {
  /** Stream id of the last evaluated entry; `0` before the first. */
  readonly position: string;
  /** Keyed by `<rule>|<device>`. */
  readonly states: ReadonlyMap<string, SavedRuleState>;
  /** Keyed by device id. */
  readonly clocks?: ReadonlyMap<string, SenderClock> | undefined;
  /** Keyed by `<rule>|<device>`. */
  readonly monitors?: ReadonlyMap<string, MotionMonitorState> | undefined;
  /** Keyed by device id. */
  readonly geophones?: ReadonlyMap<string, GeophoneState> | undefined;
  /** Keyed by device id. Undefined stands for a record to delete. */
  readonly series?: ReadonlyMap<string, DeviceSeries | undefined> | undefined;
  /** Keys of corrupt states, which are skipped. */
  readonly unreadable?: readonly string[];
}

const geophoneSchema = z.object({
  sinceUs: z.number(),
  accelerometerUs: z.number().optional(),
  last: z.array(z.tuple([z.number(), z.number()]).nullable()),
});
const clockSchema = z.tuple([z.string(), z.int(), z.int()]).rest(z.unknown());

/** Skips states of rule kinds from later versions. The alert log still records which alerts are active. */
export function parseDetectionCheckpoint(hash: Readonly<Record<string, string>>): DetectionCheckpoint {
  const states = new Map<string, SavedRuleState>();
  const clocks = new Map<string, SenderClock>();
  const monitors = new Map<string, MotionMonitorState>();
  const geophones = new Map<string, GeophoneState>();
  const series = new Map<string, DeviceSeries | undefined>();
  const unreadable: string[] = [];
  for (const [field, json] of Object.entries(hash)) {
    if (field.startsWith(SERIES_PREFIX)) series.set(field.slice(SERIES_PREFIX.length), parseDeviceSeries(json));
    if (field.startsWith(CLOCK_PREFIX)) {
      const clock = parseClock(json);
      if (clock !== undefined) clocks.set(field.slice(CLOCK_PREFIX.length), clock);
    }
    if (field.startsWith(MOTION_PREFIX)) {
      const monitor = parseJsonWithSchema(motionMonitorStateSchema, json);
      if (monitor !== undefined) monitors.set(field.slice(MOTION_PREFIX.length), monitor);
    }
    if (field.startsWith(GEOPHONE_PREFIX)) {
      const geophone = parseJsonWithSchema(geophoneSchema, json);
      if (geophone !== undefined) geophones.set(field.slice(GEOPHONE_PREFIX.length), geophone);
    }
    if (!field.startsWith(STATE_PREFIX)) continue;
    const key = field.slice(STATE_PREFIX.length);
    try {
      const state = parseState(json);
      if (state !== undefined) states.set(key, state);
    } catch {
      unreadable.push(key);
    }
  }
  return {
    position: hash[CHECKPOINT_CURSOR_FIELD] ?? '0',
    states,
    clocks,
    unreadable,
    ...(monitors.size > 0 && { monitors }),
    ...(geophones.size > 0 && { geophones }),
    ...(series.size > 0 && { series }),
  };
}

/** Returns undefined for a corrupt value. The device's next envelope restores it. */
function parseClock(json: string): SenderClock | undefined {
  try {
    const [key, nonce, createdUs] = clockSchema.parse(JSON.parse(json));
    return { key, nonce, createdUs };
  } catch {
    return undefined;
  }
}

function parseState(json: string): SavedRuleState | undefined {
  const input: unknown = JSON.parse(json);
  const { kind } = kindSchema.parse(input);
  if (!isKnownKind(kind)) return undefined;
  return { ...stateSchemas[kind].parse({ ...Object(input), kind }), ...additionsSchema.parse(input) };
}

function isKnownKind(kind: string): kind is keyof typeof stateSchemas {
  return Object.hasOwn(stateSchemas, kind);
}

/** Formats the hash fields for a position and for the states that changed since the last checkpoint. */
export function serialiseDetectionCheckpoint({
  position,
  states,
  clocks = new Map(),
  monitors = new Map(),
  geophones = new Map(),
  series = new Map(),
}: DetectionCheckpoint): Record<string, string> {
  const fields: Record<string, string> = { [CHECKPOINT_CURSOR_FIELD]: position };
  for (const [key, state] of states) fields[ruleStateField(key)] = JSON.stringify(state);
  for (const [device, { key, nonce, createdUs }] of clocks) {
    fields[`${CLOCK_PREFIX}${device}`] = JSON.stringify([key, nonce, createdUs]);
  }
  for (const [key, monitor] of monitors) fields[`${MOTION_PREFIX}${key}`] = JSON.stringify(monitor);
  for (const [device, state] of geophones) fields[`${GEOPHONE_PREFIX}${device}`] = JSON.stringify(state);
  for (const [device, record] of series) fields[`${SERIES_PREFIX}${device}`] = serialiseDeviceSeries(record);
  return fields;
}
