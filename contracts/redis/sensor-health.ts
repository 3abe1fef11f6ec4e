import { z } from 'zod';
import { findBatteryProblems } from '../../core/sensor-health/battery.ts';
import type { SensorHealthState } from '../../core/sensor-health/sensor-monitor.ts';
import { SENSOR_FAULT_KINDS, type SensorProblem } from '../../core/sensor-health/sensor-problems.ts';
import { READING_SKIP_REASONS } from '../../core/sensor-health/skipped-readings.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/**
 * Two hashes per shard, by device, written with the detection checkpoint: `sensors` has the state of every device, and
 * `sensorProblems` only the devices with problems, so that reading all problems is cheap in a large fleet.
 *
 * In `sensors`, a low battery is derived from the state's `battery`. In `sensorProblems`, release 0.6.0 and earlier store
 * it as a field of the first other problem, if there is one.
 */

const skip = { rule: z.string(), reason: z.enum(READING_SKIP_REASONS), metric: z.string() };
const batterySchema = z.object({ percent: z.number().optional(), isLow: z.boolean().optional() }).optional();
const problemsSchema = z.array(
  z.union([
    z.object({
      kind: z.enum(SENSOR_FAULT_KINDS),
      value: z.number(),
      limit: z.number().optional(),
      metric: z.string().optional(),
      periodic: z.boolean().optional(),
      corrected: z.boolean().optional(),
      battery: batterySchema,
    }),
    z.object({ kind: z.literal('skipped'), ...skip, battery: batterySchema }),
  ]),
);
const numbers = z.array(z.number());
const blockSchema = z.object({
  fromUs: z.number(),
  quietest: z.number(),
  gaps: z.int(),
  missingUs: z.number(),
  spanUs: z.number(),
});
const motionSchema = z.object({
  windows: z.int(),
  rateHz: z.number(),
  blocks: z.array(blockSchema).min(1),
  liveliness: z.int(),
  mean: numbers,
  gravity: z.number().optional(),
  mounting: numbers.optional(),
  tilt: z.object({ degrees: z.number(), sinceUs: z.number().optional() }).optional(),
  clipping: z.object({ level: z.number(), atUs: z.number() }).optional(),
});
const cadenceSchema = z.object({
  lastUs: z.number(),
  gapsUs: numbers,
  heartbeat: z.object({ intervalUs: z.number(), unseenUs: z.number() }).optional(),
  slower: z.object({ intervalUs: z.number(), fasterUs: z.number() }).optional(),
  progress: z.number().optional(),
});
const reportsSchema = cadenceSchema.extend({
  metric: z.string(),
  value: z.number(),
  repeatUs: z.number().optional(),
  longestUs: z.number(),
  missed: z.int(),
});
const stateSchema = z.object({
  atUs: z.number(),
  axes: z.array(z.tuple([z.number(), z.number(), z.number(), z.number()]).nullable()).optional(),
  motion: motionSchema.optional(),
  cadence: cadenceSchema.optional(),
  hasSwitch: z.boolean().optional(),
  switches: z.array(z.string()).optional(),
  reports: z.array(reportsSchema).optional(),
  dropped: z.object({ count: z.number(), atUs: z.number() }).optional(),
  battery: batterySchema,
  clockMs: numbers,
  clockCorrectionMs: z.number().optional(),
  skipped: z.array(z.object({ ...skip, count: z.int(), lastUs: z.number(), streak: z.int() })),
  problems: problemsSchema,
});

const storedStateSchema = stateSchema.transform((state) => ({
  ...state,
  problems: [...state.problems, ...findBatteryProblems(state.battery)],
}));
const storedProblemsSchema = problemsSchema.transform((problems) => [
  ...problems.map(({ battery: _battery, ...problem }) => problem),
  ...findBatteryProblems(problems[0]?.battery),
]);

const withoutBattery = ({ problems }: SensorHealthState) => problems.filter(({ kind }) => kind !== 'battery');

export const serialiseSensorState = (state: SensorHealthState): string =>
  JSON.stringify({ ...state, problems: withoutBattery(state) });

/** Returns an empty string when there are no problems, which deletes the hash field. */
export function serialiseSensorProblems({ problems }: SensorHealthState): string {
  return problems.length === 0 ? '' : JSON.stringify(problems);
}

/** Unreadable states are left out: those devices are measured again. */
export function parseSensorStates(hash: Readonly<Record<string, string>>): Map<string, SensorHealthState> {
  return parseFields(storedStateSchema, hash);
}

export function parseSensorProblems(hash: Readonly<Record<string, string>>): Map<string, readonly SensorProblem[]> {
  return parseFields(storedProblemsSchema, hash);
}

function parseFields<T>(schema: z.ZodType<T>, hash: Readonly<Record<string, string>>): Map<string, T> {
  const parsed = new Map<string, T>();
  for (const [device, json] of Object.entries(hash)) {
    const value = parseJsonWithSchema(schema, json);
    if (value !== undefined) parsed.set(device, value);
  }
  return parsed;
}
