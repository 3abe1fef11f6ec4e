import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';

/** The demo's rules as release 38b2dba stores them, at every start and without a record. An upgrade recognises them by these values. */
export const RELEASED_DEMO_RULES: readonly Rule[] = [
  {
    ...{ kind: 'deviation', id: 'demo-shaking', scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] } },
    ...{ severity: 'Unknown', status: 'Exercise', headline: 'Shaking at one device', emits: 'trigger' },
    ...{ measure: 'sta_lta', short_s: 0.5, long_s: 10, highpass_hz: 0.5, noise_floor: 0.0015, spike_s: 0.1 },
    ...{ limit: 9, clear_limit: 2, clear_after_s: 2 },
  },
  {
    ...{
      kind: 'quorum',
      id: 'demo-earthquake',
      headline: 'Earthquake',
      status: 'Exercise',
      triggers: ['demo-shaking'],
    },
    ...{ k: 4, fraction: 0.7, within_m: 40_000, window_s: 0.5, clock_uncertainty_s: 0.1, clear_after_s: 20 },
    wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000, 10_000, 15_000] },
    severity: 'Moderate',
    levels: [
      { severity: 'Severe', peak: 0.5 },
      { severity: 'Extreme', peak: 2 },
    ],
    cap: { category: 'Geo', event: 'Earthquake', response_type: 'Shelter' },
  },
].map((rule) => ruleSchema.parse({ ...rule, version: 1 }));
