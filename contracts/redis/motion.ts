/** Ground motion as it is stored in Redis: reports in the trigger stream, and the monitors in a shard's checkpoint. */
import { z } from 'zod';
import type { StationMotion } from '../../core/detection/quorum/trigger.ts';
import type { MotionMonitorState } from '../../core/seismology/motion-monitor.ts';

const peakFields = { acceleration: z.number(), velocity: z.number(), displacement: z.number() };
export const peakGroundMotionSchema = z.object(peakFields);

const arrivalSchema = z.object({
  onsetUs: z.int(),
  isSharp: z.boolean(),
  peak: peakGroundMotionSchema,
  background: peakGroundMotionSchema,
});

const arrivalFields = {
  ...arrivalSchema.shape,
  whole: arrivalSchema,
  isPick: z.boolean(),
  recent: peakGroundMotionSchema,
  intensity: z.number(),
  strong: z
    .object({ sinceUs: z.int(), intensity: z.number(), peakIntensity: z.number(), hasGrown: z.boolean() })
    .optional(),
  fault: z.enum(['knock', 'tilt']).optional(),
  resumedUs: z.number().optional(),
};

export const stationMotionSchema = z.object({
  ...arrivalFields,
  untilUs: z.int(),
  renewedUs: z.int().optional(),
  isFixed: z.boolean(),
  isLowerBound: z.literal(true).optional(),
}) satisfies z.ZodType<StationMotion>;

const n = z.number();

export const stepFilterStateSchema = z.tuple([n, n, n, n]).readonly();

export const motionMonitorStateSchema = z.object({
  axes: z.array(
    z.object({
      metric: z.string(),
      timeUs: n,
      settledUs: n,
      periodS: n,
      held: n,
      accepted: n,
      meanStep: n,
      offset: n,
      integrators: z.tuple([n, n, n, n, n, n]),
      partial: z.tuple([n, n, n, n, n]),
      input: z
        .object({
          steps: stepFilterStateSchema.optional(),
          offsetChange: n,
          timeUs: n,
          value: n,
          changedUs: n,
          changedShare: n,
          repeats: n,
          resumedUs: n,
        })
        .optional(),
    }),
  ),
  frames: z.array(z.object({ index: n, ...peakFields, energy: n, shift: n })),
  lowerBoundUs: n.optional(),
  tracker: z
    .object({
      disturbedUs: n,
      untilUs: n,
      shortEnergy: n,
      isArmed: z.boolean(),
      riseUs: n.optional(),
      tiltedUs: n.optional(),
      shakenUs: n.optional(),
      resumedUs: n.optional(),
      current: z.object({ ...peakFields, energy: n, logEnergy: n, shift: n, frames: n }),
      seconds: z.array(z.object({ ...peakFields, energy: n, continuity: n })),
      noise: z.object({ ...peakFields, energy: n }).optional(),
      envelope: z
        .object({ untilUs: n, latest: n, level: n, peak: n, trough: n, troughUs: n, renewedUs: n.optional() })
        .optional(),
      burst: z.object({ ...arrivalFields, firstVelocity: n, reportedUs: n, isOver: z.boolean() }).optional(),
    })
    .optional(),
}) satisfies z.ZodType<MotionMonitorState>;
