import { metricPhraseOf, metricTitleOf } from '../../../core/text/metric-title.ts';

export const excursion = {
  zone: 'Zone',
  metricTitle: (metric: string) => metricTitleOf(metric, 'en'),
  metricPhrase: (metric: string) => metricPhraseOf(metric, 'en'),
  threshold: 'Limit',
  limitWhenRaised: 'Limit when raised',
  peak: 'Peak',
  peakRate: 'Peak rate',
  lowest: 'Lowest',
  soFar: (label: string) => `${label} so far`,
  whenRaised: {
    value: 'Value when raised',
    boolean: 'Value when raised',
    rate: 'Rate when raised',
    consumption: 'Consumption when raised',
    score: 'Deviation score when raised',
  },
  meterReading: 'meter reading',
  within: { hour: 'in an hour', day: 'in 24 hours' },
  formula: {
    whenRaised: 'When raised',
    lastKnown: 'Last known, before the result became unknown',
    whenEnded: 'When ended',
    untilLastUpdate: 'until the last update',
    lastUpdate: 'At the last update',
  },
  conditions: {
    above: (limit: string) => `above ${limit}`,
    below: (limit: string) => `below ${limit}`,
    beyond: (limit: string) => `outside ±${limit}`,
  },
  measured: (label: string, value: string, note?: string) =>
    `${label}: ${value}${note === undefined ? '' : ` (${note})`}.`,
  beyondBeforeRaise: (duration: string) =>
    `The value had already been beyond this limit for ${duration} when the alert was raised.`,
  thingInState: (thing: string, state: string) => `${thing} ${state}`,
  /** On and off, by the last word of the metric. */
  states: {
    door: ['Door open', 'Door closed'],
    window: ['Window open', 'Window closed'],
    open: ['Open', 'Closed'],
    leak: ['Leak detected', 'No leak detected'],
    smoke: ['Smoke detected', 'No smoke detected'],
  },
  batteryLow: 'The battery is low.',
  door: (state: string, duration: string, isActive: boolean) =>
    `${isActive ? 'Has been' : 'Was'} ${state} for ${duration}.`,
  silent: (limit: string) => `No readings for more than ${limit}.`,
  offline: (duration: string | undefined) =>
    duration === undefined ? 'The device is offline.' : `The device has been offline for ${duration}.`,
  wentOffline: 'The device went offline.',
  wentOfflineEvent: 'Offline',
  stopped: (metrics: string) => `The device still reports, but has stopped sending ${metrics}.`,
  inside: 'Reported a position inside the zone.',
  outside: 'Reported a position outside the zone.',
  lasted: (duration: string) => `Lasted ${duration}.`,
  endedByRuleChange: 'Ended because other limits applied; the value had not recovered.',
  endedBeyondOtherLimit: 'Ended because the value went beyond the other limit of the range.',
  atLeast: (duration: string) => `at least ${duration}`,
  uncertain: (duration: string) => `${duration} (uncertain)`,
  atMost: (duration: string) => `at most ${duration}`,
  causes: ['Door left open', 'Power failure', 'Equipment fault', 'Sensor fault', 'Maintenance'],
  noReadings: 'No readings are stored for this period',
  lastSeenEvent: 'Last reading received',
};
