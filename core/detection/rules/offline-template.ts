import { ANY_METRIC } from './rule-parts.ts';

/** The offline switch for all devices. */
export const OFFLINE_TEMPLATE = {
  id: 'offline',
  name: 'Offline',
  about: 'Any device has gone offline, or goes on without a value that another rule watches.',
  rules: [
    {
      kind: 'absence',
      id: 'limit-offline',
      headline: 'Sensor silent',
      limit_for: 'all',
      scope: { metrics: [ANY_METRIC] },
      severity: 'Severe',
      absent_s: 300,
      per_metric: true,
    },
  ],
};
