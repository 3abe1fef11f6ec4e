import type { SensorFault, SensorProblem, SkippedReadingsProblem } from './sensor-problems.ts';

export interface SensorProblemExplanation {
  readonly cause: string;
  readonly fix: string;
}

export function explainSensorProblem(problem: SensorProblem): SensorProblemExplanation {
  return problem.kind === 'skipped' ? explainSkippedReadings(problem) : explainMeasured(problem);
}

export function explainSkippedReadings({
  rule,
  reason,
  metric,
}: Omit<SkippedReadingsProblem, 'kind'>): SensorProblemExplanation {
  const skips = `Rule ${rule} skips readings of ${metric}`;
  switch (reason) {
    case 'late':
      return {
        cause: `${skips} that arrive too late.`,
        fix: 'This is normal after an outage. Otherwise, send readings within a minute and check the clock of the device.',
      };
    case 'out_of_order':
      return {
        cause: `${skips} that arrive after newer ones.`,
        fix: 'Send readings in order and only once, or set lateness_s on the rule.',
      };
    case 'same_time':
      return {
        cause: `${skips} that repeat the time of an earlier reading.`,
        fix: 'Give each reading its own time, with fractions of a second.',
      };
    case 'wrong_unit':
      return {
        cause: `${skips} because their unit cannot be converted to the unit of the rule.`,
        fix: 'Change the unit of the rule (in a formula, of the input), or correct the metric with "telltale devices correct-unit".',
      };
    case 'not_a_number':
      return {
        cause: `${skips} that are neither numbers nor booleans.`,
        fix: 'Send a number (v) or a boolean (vb), not text such as "ON".',
      };
    case 'missing_axis':
      return {
        cause: `${skips} because another metric of the rule has no reading at the same time.`,
        fix: 'Send every metric of the rule for each sample, at most 50 ms apart, or remove the missing one from the rule.',
      };
  }
}

const rounded = (value: number): string => String(Number(value.toPrecision(3)));

function explainMeasured({ kind, value, limit = 0, metric = '', corrected }: SensorFault): SensorProblemExplanation {
  switch (kind) {
    case 'overdue':
      return {
        cause: `The device has sent no ${metric} for ${value} s; it usually does every ${rounded(limit)} s.`,
        fix: 'Check the probe and its wiring.',
      };
    case 'stuck':
      return {
        cause: `The accelerometer has repeated the same values for ${value} s.`,
        fix: 'Restart the device and check the sensor wiring. If the firmware rounds values, send more digits.',
      };
    case 'scale':
      return {
        cause: `The accelerometer reads ${rounded(value)} m/s² at rest; expected 9.81, or 0 with gravity removed.`,
        fix: 'Convert to m/s² in the firmware, and check the range setting of the sensor.',
      };
    case 'clock':
      return {
        cause: `The clock is ${rounded(Math.abs(value))} s ${value < 0 ? 'ahead' : 'behind, or messages take that long'}; the tolerance is ${rounded(limit)} s.${corrected === true ? ' Its triggers are being corrected, but not its stored readings.' : ''}`,
        fix: 'Synchronise the clock with NTP or GNSS.',
      };
    case 'low_rate':
      return {
        cause: `The accelerometer delivers ${rounded(value)} samples per second; detection needs at least ${limit}.`,
        fix: 'Raise the sample rate, and send every sample.',
      };
    case 'noisy':
      return {
        cause: `Noise at rest is ${rounded(value)} m/s², above ${limit} m/s², so weak shaking is missed.`,
        fix: 'Fix the sensor to a wall or floor away from machines, and check that values are in m/s².',
      };
    case 'gaps':
      return {
        cause: `Samples are missing for ${rounded(value)} % of the time.`,
        fix: 'Check power, network and rejected messages, and keep sampling while a message is sent.',
      };
    case 'dropped':
      return {
        cause: `The device's queue overflowed in the last 24 hours; it has lost ${value} readings since it started.`,
        fix: 'Check the network, or give the device a queue that outlasts an outage.',
      };
    case 'clipping':
      return {
        cause: `The signal was cut off at ${rounded(value)} m/s² in the last 24 hours, so strong shaking is underestimated.`,
        fix: 'Set the sensor to a wider range, at least ±2 g.',
      };
    case 'battery':
      return {
        cause:
          limit === 0
            ? 'The device reports a low battery.'
            : `The battery is at ${rounded(value)} %, below ${limit} %.`,
        fix: 'Replace or charge the battery.',
      };
    case 'tilt':
      return {
        cause: `The sensor has tilted by ${rounded(value)}°.`,
        fix: 'Check that it is still firmly mounted. The new orientation is accepted after 24 hours.',
      };
  }
}
