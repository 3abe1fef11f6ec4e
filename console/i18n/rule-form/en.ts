import { plural } from '../plural.ts';

export const en = {
  operators: {
    range: 'outside a range',
    above: 'above',
    below: 'below',
    beyond: 'absolute value above',
    isTrue: 'is true',
    isFalse: 'is false',
  },
  allDevices: 'All devices',
  anyTag: 'Any tag',
  metricUnit: (symbol: string) => (symbol === '' ? 'As stored' : `As stored (${symbol})`),
  ratio: 'ratio (0 to 1)',
  perMetric: 'Watch each metric separately (each must report regularly)',
  offlineSwitch:
    'Alerts when a device goes offline, or when a regular value that another rule watches is stale. It waits for three of their usual intervals, and for at least the time below.',
  offlineNoBacktest:
    'This rule cannot be backtested, because it depends on the intervals that Telltale learns and on what other rules watch.',
  sendsChanges: 'The sensor reports every change (no reading means no change)',
  skippedReadings: (count: number, isOwn: boolean, reason: string) =>
    `${isOwn ? 'This rule' : 'A trigger rule'} skipped ${count} ${plural(count, 'reading', 'readings')}: ${reason}.`,
  formulaUntested: (lacking: readonly string[]) =>
    lacking.length === 0
      ? 'The formula could not be tested: it had all its inputs, but no result. Look for a division by zero.'
      : `The formula could not be tested: no device had all its inputs. Missing, too old or in a wrong unit: ${lacking.join(', ')}.`,
  skipReasons: {
    late: 'arrived too late for this rule',
    out_of_order: 'arrived behind newer readings',
    same_time: 'same time as another reading',
    wrong_unit: 'wrong unit',
    not_a_number: 'not a number',
    missing_axis: 'an axis is missing',
    backlog_too_large: 'too many uploaded readings for one backtest; choose a shorter time range',
  },
  durationHint: 'Such as 90 s, 10 min or 1 h',
  matches: (count: number) => `Watches ${count} ${plural(count, 'device', 'devices')}.`,
  sending: (count: number) => `${count} ${plural(count, 'device has', 'devices have')} sent this metric.`,
  skips: (count: number) => `Skips ${count} ${plural(count, 'device', 'devices')}`,
  skipCauses: {
    wrong_unit: (metric: string, unit: string) =>
      `sends ${metric} in ${unit}, which cannot be converted to the rule’s unit.`,
    not_a_number: (metric: string) => `sends ${metric} as text, and rules compare only numbers.`,
  },
  metricChanged: {
    kept: (before: string, after: string) => `The limits are still those for ${before}. Check that they suit ${after}.`,
    cleared: (before: string, after: string) => `The limits for ${before} do not suit ${after}. Enter new ones.`,
  },
  cannotFireYet: 'With your present devices, this cannot raise an alert. If you enable it now, health reports that.',
  unmatchedPart: 'No device sends what it needs.',
  matchesNone: 'No device matches this rule, so it raises no alerts yet.',
  noneSending: (count: number) =>
    `${count} ${plural(count, 'device matches', 'devices match')}, but none has sent this metric yet.`,
  levels: 'Raise the severity (optional)',
  levelFrom: (severity: string, isBelow: boolean) => `${severity} ${isBelow ? 'below' : 'above'}`,
  errors: {
    required: 'Fill in this field.',
    number: 'Enter a number such as 8 or 2.5, without a thousands separator.',
    wholeNumber: 'Enter a whole number.',
    duration: 'Enter a duration such as 90 s, 10 min or 1 h.',
    atLeast: (bound: string) => `Must be at least ${bound}.`,
    moreThan: (bound: string) => `Must be more than ${bound}.`,
    atMost: (bound: string) => `Must be at most ${bound}.`,
    tooLong: (length: string) => `Use at most ${length} characters.`,
    lowerLimit: 'Must be less than the upper limit.',
    lowerRecovery: 'Must lie between the lower limit and the upper recovery threshold.',
    recoveryAtMost: 'Must not be above the threshold.',
    recoveryAtLeast: 'Must not be below the threshold.',
    levelAtLeast: 'Must not be below the rule’s threshold.',
    levelAtMost: 'Must not be above the rule’s threshold.',
    unit: 'This unit does not fit the metric. Choose another one.',
    longWindow: 'Must be longer than the short window.',
  },

  notSaved: 'Not saved yet',
  saveAndEnable: 'Save and enable',
  saveDisabled: 'Save without enabling',
  enableEarthquakes: 'Enable earthquake detection',
  enabledRules: (count: number) => (count === 1 ? 'The rule is enabled' : `${count} rules are enabled`),
  savedDisabled: 'Saved, but disabled: no alerts are raised',
  include: (headline: string) => `Create “${headline}”`,
  advanced: 'Advanced settings',
  createsRules: (count: number) => `Creates ${count} rules that work together. The default settings need no changes.`,
  exists: 'You already have such a rule. A second one would raise each alert twice:',
  checkFailed: 'The rule could not be checked. It is checked again when you save.',
  quorum: {
    checking: 'Checking the stations…',
    unknown: 'The state of the stations is not known at the moment.',
    reachable: (stations: number, required: number) =>
      `The network can reach the quorum: ${stations} stations, ${required} required.`,
    unreachable: 'The network cannot reach the quorum yet.',
  },
  enablesTriggers: (names: string) => `Enabling this rule also enables its trigger rules: ${names}.`,

  mute: {
    button: 'Mute…',
    named: (headline: string) => `Mute ${headline}`,
    title: (headline: string) => `Mute “${headline}”?`,
    hint: 'The rule raises no alerts and notifies nobody until then. A condition that still holds is reported afterwards.',
    confirm: 'Mute',
    length: 'Mute for',
    custom: 'Until a date and time',
    until: 'End time',
    past: 'Choose an end time in the future.',
    mutedUntil: (time: string) => `Muted until ${time}`,
    devicesMutedUntil: (count: number, time: string) =>
      `Muted for ${count} ${plural(count, 'device', 'devices')} until ${time}`,
    unmute: 'Unmute',
    unmuteNamed: (headline: string) => `Unmute ${headline}`,
  },
};

export type RuleFormTexts = typeof en;
