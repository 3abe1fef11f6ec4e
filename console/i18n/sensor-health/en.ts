import type { SensorFault } from '../../../core/sensor-health/sensor-problems.ts';
import type { ReadingSkipReason } from '../../../core/sensor-health/skipped-readings.ts';

interface ProblemTexts {
  readonly label: string;
  /** Describes the problem. `value` and `limit` are formatted absolute values. */
  readonly cause: (value: string, limit: string, isNegative: boolean, metric: string) => string;
  readonly fix: string;
}

const problems: Readonly<Record<SensorFault['kind'], ProblemTexts>> = {
  overdue: {
    label: 'Metric overdue',
    cause: (value, limit, _, metric) => `No ${metric} for ${value} s; it usually arrives every ${limit} s.`,
    fix: 'Check the sensor and its wiring.',
  },
  stuck: {
    label: 'Stuck sensor',
    cause: (value) => `Values have not changed for ${value} s, so the sensor is excluded from earthquake detection.`,
    fix: 'Restart the device and check the sensor wiring. If the firmware rounds values, send more digits.',
  },
  scale: {
    label: 'Implausible scale',
    cause: (value) => `The sensor reads ${value} m/s² at rest; expected 9.81, or 0 with gravity removed.`,
    fix: 'Convert to m/s² in the firmware, and check the range setting of the sensor.',
  },
  clock: {
    label: 'Clock offset',
    cause: (value, limit, isAhead) =>
      `The clock is ${value} s ${isAhead ? 'ahead' : 'behind, or messages take that long'}; the tolerance is ${limit} s.`,
    fix: 'Synchronise the clock with NTP or GNSS.',
  },
  low_rate: {
    label: 'Low sample rate',
    cause: (value, limit) => `${value} samples per second; detection needs at least ${limit}.`,
    fix: 'Raise the sample rate, and send every sample.',
  },
  noisy: {
    label: 'High noise',
    cause: (value, limit) => `Noise at rest is ${value} m/s², above ${limit} m/s², so weak shaking is missed.`,
    fix: 'Fix the sensor to a wall or floor away from machines, and check that values are in m/s².',
  },
  gaps: {
    label: 'Gaps in data',
    cause: (value) => `Samples are missing for ${value} % of the time.`,
    fix: 'Check power, network and rejected messages, and keep sampling while a message is sent.',
  },
  dropped: {
    label: 'Readings lost',
    cause: (value) => `The queue overflowed in the last 24 hours. Readings lost since start-up: ${value}.`,
    fix: 'Check the network, or give the device a queue that outlasts an outage.',
  },
  clipping: {
    label: 'Clipping',
    cause: (value) =>
      `The signal was cut off at ${value} m/s² in the last 24 hours, so strong shaking is underestimated.`,
    fix: 'Set the sensor to a wider range, at least ±2 g.',
  },
  battery: {
    label: 'Low battery',
    cause: (value, limit) =>
      limit === '0' ? 'The device reports a low battery.' : `The battery is at ${value} %, below ${limit} %.`,
    fix: 'Replace or charge the battery.',
  },
  tilt: {
    label: 'Tilt changed',
    cause: (value) => `The sensor has tilted by ${value}°.`,
    fix: 'Check that it is still firmly mounted. The new orientation is accepted after 24 hours.',
  },
};

const skips: Readonly<Record<ReadingSkipReason, readonly [cause: string, fix: string]>> = {
  late: [
    'Arrived too late',
    'This is normal after an outage. Otherwise, send readings within a minute and check the clock of the device.',
  ],
  out_of_order: [
    'Arrived after newer readings',
    'Send readings in order and only once, or set lateness_s on the rule.',
  ],
  same_time: ['Same time as an earlier reading', 'Give each reading its own time, with fractions of a second.'],
  wrong_unit: [
    'Unit does not match the rule',
    'Change the unit of the rule (in a formula, of the input), or correct the metric with "telltale devices correct-unit".',
  ],
  not_a_number: ['Not a number or boolean', 'Send a number (v) or a boolean (vb), not text such as "ON".'],
  missing_axis: [
    'Another metric of the rule is missing',
    'Send every metric of the rule for each sample, at most 50 ms apart, or remove the missing one from the rule.',
  ],
};

export const sensorHealth = {
  title: 'Sensor health',
  healthy: 'No problems in the stored readings',
  problems,
  skips,
  skipping: 'A rule cannot use its readings',
  skipped: (cause: string) => `A rule cannot use these readings: ${cause.toLowerCase()}`,
  skippedBy: (metric: string) => `These readings of ${metric} are stored, but raise no alert under the rule`,
  problemEnded: 'No longer occurring.',
  noise: 'Noise',
  rate: 'Sample rate',
  atRest: 'Acceleration at rest',
  tilt: 'Tilt',
  gaps: 'Recent gaps',
  interval: 'Reporting interval',
  learnedInterval: (span: string) => `${span} (automatic)`,
  offlineAfter: 'Offline after',
  afterIntervals: 'Three intervals without a message',
  afterUnknownInterval: 'Up to a day without a message, until its reporting interval is learned or set',
  intervalField: 'Reporting interval (seconds)',
  intervalHint: 'The device is offline after three intervals. If empty, it is learned from its messages.',
  pastAlert: 'Past alert',
  pastAlertBegan: (severity: string) => `Alert condition met; peak severity: ${severity}`,
  pastAlertFound: 'Found in late readings',
  pastEventFound: 'Found in the backlog',
  pastEventHint:
    'The event was found too late for a warning: its readings arrived late, or detection was down or behind. The alert was not sent to alert streams, CAP or machine webhooks.',
  pastAlertHint:
    'The readings arrived after the condition had ended. They were checked against the rule as it was on their arrival; its limits may have differed when they were measured. The alert was not sent to alert streams, CAP or machine webhooks.',
};
