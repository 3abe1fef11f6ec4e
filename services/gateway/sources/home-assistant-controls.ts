/** The measurements and targets in the announcement of a thermostat, a water heater or a humidifier. */

type OptionName = readonly [long: string, short: string];

export interface ControlValue {
  /** The name that it has over InfluxDB's protocol. */
  readonly metric: string;
  readonly topic: OptionName;
  readonly template: OptionName;
}

const TEMPERATURES: readonly ControlValue[] = [
  {
    metric: 'temperature',
    topic: ['current_temperature_topic', 'curr_temp_t'],
    template: ['current_temperature_template', 'curr_temp_tpl'],
  },
  {
    metric: 'target_temperature',
    topic: ['temperature_state_topic', 'temp_stat_t'],
    template: ['temperature_state_template', 'temp_stat_tpl'],
  },
];
const TARGET_RANGE: readonly ControlValue[] = [
  {
    metric: 'target_temperature_low',
    topic: ['temperature_low_state_topic', 'temp_lo_stat_t'],
    template: ['temperature_low_state_template', 'temp_lo_stat_tpl'],
  },
  {
    metric: 'target_temperature_high',
    topic: ['temperature_high_state_topic', 'temp_hi_stat_t'],
    template: ['temperature_high_state_template', 'temp_hi_stat_tpl'],
  },
];
const HUMIDITIES: readonly ControlValue[] = [
  {
    metric: 'humidity',
    topic: ['current_humidity_topic', 'curr_hum_t'],
    template: ['current_humidity_template', 'curr_hum_tpl'],
  },
  {
    metric: 'target_humidity',
    topic: ['target_humidity_state_topic', 'hum_stat_t'],
    template: ['target_humidity_state_template', 'hum_state_tpl'],
  },
];

/** By component. */
export const CONTROL_VALUES: ReadonlyMap<string, readonly ControlValue[]> = new Map([
  ['climate', [...TEMPERATURES, ...TARGET_RANGE, ...HUMIDITIES]],
  ['water_heater', TEMPERATURES],
  ['humidifier', HUMIDITIES],
]);

/** A range of targets that starts at water's freezing point in °F, and ends above these, is not in °C. */
const FREEZING_F = 32;
const HIGHEST_ROOM_C = 70;
const HIGHEST_WATER_C = 100;

/** Guesses the unit of a control's temperatures from its range of targets. */
export function guessControlUnit(component: string, lowest: number, highest: number): string {
  if (component === 'water_heater') return lowest >= FREEZING_F && highest > HIGHEST_WATER_C ? 'degF' : 'Cel';
  // A sauna's range in °C goes beyond a room's in °F.
  return lowest >= FREEZING_F && highest > HIGHEST_ROOM_C && highest < HIGHEST_WATER_C ? 'degF' : 'Cel';
}
