import { OFFLINE_TEMPLATE } from './offline-template.ts';

/** A set of example rules that work unchanged for devices with the expected metrics. */
export interface RuleTemplate {
  readonly id: string;
  readonly name: string;
  /** When to use the template. */
  readonly about: string;
  /** Id of the template that replaces this one, which remains for programs that use its id. */
  readonly superseded_by?: string;
  /** The rules to apply together, in this order. */
  readonly rules: readonly Readonly<Record<string, unknown>>[];
}

/** Part of every shipped earthquake rule. `doctor` recommends them for stored rules. */
export const RECOMMENDED_SHAKING_FIELDS = {
  intensity_levels: [
    { severity: 'Severe', intensity: 6 },
    { severity: 'Extreme', intensity: 7 },
  ],
  strong_motion: { intensity: 3 },
} as const;

const shaking = (changes: Readonly<Record<string, unknown>>) => ({
  kind: 'deviation',
  id: 'shaking',
  headline: 'Shaking at one device',
  scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] },
  severity: 'Unknown',
  emits: 'trigger',
  measure: 'sta_lta',
  short_s: 0.5,
  spike_s: 0.1,
  limit: 9,
  clear_limit: 2,
  clear_after_s: 2,
  ...changes,
});

const earthquake = (changes: Readonly<Record<string, unknown>>) => ({
  kind: 'quorum',
  id: 'earthquake',
  headline: 'Earthquake',
  triggers: ['shaking'],
  severity: 'Moderate',
  levels: [
    { severity: 'Severe', peak: 0.5 },
    { severity: 'Extreme', peak: 2 },
  ],
  ...RECOMMENDED_SHAKING_FIELDS,
  clear_after_s: 60,
  ...changes,
});

/** In °C. */
export interface TemperatureRange {
  readonly min: number;
  readonly max: number;
}

export const TEMPERATURE_RANGES = { fridge: { min: 2, max: 8 }, freezer: { min: -25, max: -15 } } as const;

export function temperatureRangeRule({ min, max }: TemperatureRange) {
  const hysteresis = Math.min(0.5, (max - min) / 4);
  const bound = (limit: number, inwards: number) => ({ limit, clear_limit: Number((limit + inwards).toFixed(9)) });
  return {
    kind: 'threshold',
    id: 'temperature-range',
    headline: 'Temperature out of range',
    scope: { metrics: ['temperature'] },
    unit: 'Cel',
    severity: 'Severe',
    duration_s: 600,
    when: 'above',
    ...bound(max, -hysteresis),
    or_below: bound(min, hysteresis),
    repeat_every_s: 3600,
  };
}

export const RULE_TEMPLATES: readonly RuleTemplate[] = [
  {
    id: 'value',
    name: 'A value is too high or too low',
    about: 'Any measured value, such as a humidity, CO2 or a level: choose the metric and its limits.',
    rules: [
      {
        kind: 'threshold',
        id: 'value-out-of-range',
        headline: 'Value out of range',
        scope: { metrics: ['temperature'] },
        unit: 'Cel',
        severity: 'Severe',
        when: 'above',
        limit: 40,
        clear_limit: 39.5,
        or_below: { limit: 0, clear_limit: 0.5 },
      },
    ],
  },
  {
    id: 'earthquake',
    name: 'Earthquake',
    about: 'Accelerometers at any spacing: estimates the magnitude and warns the places that will shake.',
    rules: [
      shaking({ long_s: 20, highpass_hz: 0.3, noise_floor: 0.00133 }),
      earthquake({
        k: 3,
        fraction: 0.4,
        within_m: 300_000,
        window_s: 2,
        clock_uncertainty_s: 0.5,
        adaptive: true,
        wave: { fast_m_s: 6500, slow_m_s: 3700, depths_m: [10_000, 20_000, 35_000] },
      }),
    ],
  },
  {
    id: 'earthquake-sparse',
    superseded_by: 'earthquake',
    name: 'Earthquake, devices far apart',
    about: 'Accelerometers tens of kilometres apart: three stations must trigger.',
    rules: [
      shaking({ long_s: 20, highpass_hz: 0.3, noise_floor: 0.00133 }),
      earthquake({
        k: 3,
        fraction: 0.4,
        within_m: 150_000,
        window_s: 2,
        clock_uncertainty_s: 0.5,
        wave: { fast_m_s: 6500, slow_m_s: 3700, depths_m: [10_000, 20_000, 35_000] },
      }),
    ],
  },
  {
    id: 'earthquake-dense',
    superseded_by: 'earthquake',
    name: 'Earthquake, devices close together',
    about: 'Accelerometers a few kilometres apart, as in one city: four stations must trigger.',
    rules: [
      shaking({ long_s: 10, highpass_hz: 0.5, noise_floor: 0.0015 }),
      earthquake({
        k: 4,
        fraction: 0.7,
        within_m: 40_000,
        window_s: 0.5,
        clock_uncertainty_s: 0.1,
        wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000, 10_000, 15_000] },
      }),
    ],
  },
  {
    id: 'flood',
    name: 'Flood',
    about: 'River or tank gauges in metres: alerts when the level is high or rises by half a metre an hour.',
    rules: [
      {
        kind: 'threshold',
        id: 'water-high',
        headline: 'The water is high',
        scope: { metrics: ['level'] },
        unit: 'm',
        severity: 'Moderate',
        when: 'above',
        limit: 3,
        clear_limit: 2.8,
        duration_s: 300,
        levels: [{ severity: 'Severe', limit: 4, clear_limit: 3.8 }],
      },
      {
        kind: 'rate',
        id: 'water-rises',
        headline: 'The water rises fast',
        scope: { metrics: ['level'] },
        unit: 'm',
        severity: 'Severe',
        when: 'above',
        limit: 0.000139,
        clear_limit: 0.0000278,
        over_s: 3600,
      },
    ],
  },
  {
    id: 'water-leak',
    name: 'Water leak',
    about: 'Leak sensors that send water_leak as true or false: alerts as soon as one is wet.',
    rules: [
      {
        kind: 'threshold',
        id: 'water-leak',
        headline: 'Water leak',
        scope: { metrics: ['water_leak'] },
        severity: 'Severe',
        when: 'above',
        limit: 0.5,
        clear_limit: 0.5,
        repeat_every_s: 3600,
      },
    ],
  },
  {
    id: 'fire',
    name: 'Fire',
    about:
      'Smoke detectors that send true or false, and thermometers: smoke, or a room that warms by 8 °C a minute. A smoke alert ends after a minute without smoke.',
    rules: [
      {
        kind: 'threshold',
        id: 'smoke',
        headline: 'Smoke',
        scope: { metrics: ['smoke'] },
        severity: 'Extreme',
        when: 'above',
        limit: 0.5,
        clear_limit: 0.5,
        clear_after_s: 60,
        cap: { category: 'Fire', event: 'Fire', response_type: 'Evacuate' },
      },
      {
        kind: 'rate',
        id: 'warms-fast',
        headline: 'It gets hot fast',
        scope: { metrics: ['temperature'] },
        severity: 'Severe',
        when: 'above',
        limit: 0.133,
        clear_limit: 0.017,
        over_s: 60,
        cap: { category: 'Fire', event: 'Fire', response_type: 'Assess' },
      },
    ],
  },
  {
    id: 'cold-chain',
    name: 'Cold chain',
    about: 'Refrigerators for medicine or food: outside 2 to 8 °C for ten minutes.',
    rules: [temperatureRangeRule(TEMPERATURE_RANGES.fridge)],
  },
  {
    id: 'freezer',
    name: 'Freezer',
    about: 'Freezers for medicine or food: outside −25 to −15 °C for ten minutes.',
    rules: [{ ...temperatureRangeRule(TEMPERATURE_RANGES.freezer), id: 'freezer-range' }],
  },
  {
    id: 'door',
    name: 'Door left open',
    about: 'Contacts that send door as true or false: a door has been open for five minutes.',
    rules: [
      {
        kind: 'threshold',
        id: 'door-open',
        headline: 'Door left open',
        scope: { metrics: ['door'] },
        severity: 'Moderate',
        when: 'above',
        limit: 0.5,
        clear_limit: 0.5,
        duration_s: 300,
      },
    ],
  },
  {
    id: 'battery',
    name: 'Low battery',
    about: 'Devices that send battery in percent, or battery_low as true or false: the battery is below 15 %, or low.',
    rules: [
      {
        kind: 'threshold',
        id: 'battery-level',
        headline: 'Low battery',
        scope: { metrics: ['battery'] },
        unit: '%',
        severity: 'Moderate',
        when: 'below',
        limit: 15,
        clear_limit: 25,
      },
      {
        kind: 'threshold',
        id: 'battery-low',
        headline: 'Battery warning',
        scope: { metrics: ['battery_low'] },
        severity: 'Moderate',
        when: 'above',
        limit: 0.5,
        clear_limit: 0.5,
      },
    ],
  },
  OFFLINE_TEMPLATE,
  {
    id: 'silence',
    name: 'Silence',
    about:
      'A sensor has sent no temperature for ten minutes. Add other metrics if you need them: each is watched separately.',
    rules: [
      {
        kind: 'absence',
        id: 'silent',
        headline: 'No readings',
        scope: { metrics: ['temperature'] },
        severity: 'Moderate',
        absent_s: 600,
        per_metric: true,
        repeat_every_s: 86_400,
      },
    ],
  },
  {
    id: 'condensation',
    name: 'Condensation',
    about: 'A formula: a surface has been less than 2 °C above the dew point of the air for ten minutes.',
    rules: [
      {
        kind: 'formula',
        id: 'condensation',
        headline: 'Risk of condensation',
        inputs: {
          surface: { metric: 'surface_temperature', unit: 'Cel' },
          air: { metric: 'temperature', unit: 'Cel' },
          humidity: { metric: 'humidity', unit: '%RH' },
        },
        formula: 'surface - dew_point(air, humidity)',
        unit: '°C',
        severity: 'Moderate',
        when: 'below',
        limit: 2,
        clear_limit: 3,
        duration_s: 600,
      },
    ],
  },
  {
    id: 'temperature-difference',
    name: 'Temperature difference',
    about: 'A formula: supply minus return has been above 20 °C for ten minutes.',
    rules: [
      {
        kind: 'formula',
        id: 'temperature-difference',
        headline: 'Large temperature difference',
        inputs: {
          supply: { metric: 'supply_temperature', unit: 'Cel' },
          return: { metric: 'return_temperature', unit: 'Cel' },
        },
        formula: 'supply - return',
        unit: '°C',
        severity: 'Moderate',
        when: 'above',
        limit: 20,
        clear_limit: 18,
        duration_s: 600,
      },
    ],
  },
  {
    id: 'tank-volume',
    name: 'Tank volume',
    about:
      'A formula: less than 200 litres for five minutes, from the distance down to the liquid. Replace 1.8 with the sensor’s height above the bottom in metres, and 0.5 with the radius of your upright round tank. Keep the input in metres: a reading that is sent as cm is converted.',
    rules: [
      {
        kind: 'formula',
        id: 'tank-low',
        headline: 'The tank is low',
        inputs: { distance: { metric: 'distance', unit: 'm' } },
        formula: '(1.8 - distance) * pi * pow(0.5, 2) * 1000',
        unit: 'L',
        severity: 'Moderate',
        when: 'below',
        limit: 200,
        clear_limit: 250,
        duration_s: 300,
      },
    ],
  },
  {
    id: 'dry-running-pump',
    name: 'Dry-running pump',
    about: 'A formula: the pump has been on with no flow for two minutes.',
    rules: [
      {
        kind: 'formula',
        id: 'pump-dry',
        headline: 'Pump is running dry',
        inputs: { pump: { metric: 'pump' }, flow: { metric: 'flow', unit: 'l/min' } },
        // A flow meter at rest may not read exactly 0.
        formula: 'pump && flow < 0.1',
        severity: 'Severe',
        when: 'above',
        limit: 0.5,
        clear_limit: 0.5,
        duration_s: 120,
      },
    ],
  },
  {
    id: 'own-formula',
    name: 'Your own formula',
    about: 'A value or a condition that you compute from up to eight metrics of one device.',
    rules: [
      {
        kind: 'formula',
        id: 'formula',
        headline: 'Formula out of limits',
        inputs: { temperature: { metric: 'temperature', unit: 'Cel' } },
        formula: 'temperature',
        severity: 'Moderate',
        when: 'above',
        limit: 30,
        clear_limit: 30,
      },
    ],
  },
];
