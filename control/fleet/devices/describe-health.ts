import type { SensorHealth, SensorProblemView } from '../../../contracts/api/sensor-health.ts';
import { explainProblem, explainSkip } from '../../../core/sensor-health/explain-problem.ts';
import { gapsOf, noiseOf } from '../../../core/sensor-health/motion-health.ts';
import { clockBehindMs, type SensorState } from '../../../core/sensor-health/sensor-monitor.ts';
import type { SensorProblem } from '../../../core/sensor-health/sensor-problems.ts';

const toIsoTime = (us: number): string => new Date(us / 1000).toISOString();

export function describeSensorProblems(problems: readonly SensorProblem[]): SensorProblemView[] {
  return problems.map((problem) => ({ ...problem, ...explainProblem(problem) }));
}

export function describeSensorHealth(state: SensorState): SensorHealth {
  const { atUs, motion, skipped } = state;
  return {
    measured_at: toIsoTime(atUs),
    accelerometer:
      motion === undefined
        ? null
        : {
            noise_m_s2: noiseOf(motion),
            sample_rate_hz: motion.rateHz,
            gaps: gapsOf(motion).count,
            at_rest_m_s2: motion.gravity ?? null,
            tilt_degrees: motion.tilt?.degrees ?? null,
          },
    clock_behind_ms: clockBehindMs(state) ?? null,
    skipped: skipped.map(({ rule, reason, metric, count, lastUs }) => ({
      ...{ rule, reason, metric, count, last_at: toIsoTime(lastUs) },
      ...explainSkip({ rule, reason, metric }),
    })),
  };
}
