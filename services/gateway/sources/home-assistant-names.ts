/** Names for Home Assistant's device classes, which are the same over MQTT and over InfluxDB's protocol. */

/** What rule templates, Zigbee2MQTT and Shelly call these classes. A `moisture` that is no binary sensor is soil moisture. */
const USUAL_NAMES: ReadonlyMap<string, string> = new Map([
  ['binary moisture', 'water_leak'],
  ['binary gas', 'gas'],
  ['binary carbon_monoxide', 'carbon_monoxide'],
  ['binary battery', 'battery_low'],
  ['numeric battery', 'battery'],
  ['numeric carbon_dioxide', 'co2'],
]);

/** Matches the id of an entity that measures its own electronics. */
export const CHIP_TEMPERATURE = /(?:^|[_-])(?:device|chip|cpu|mcu|relay)[_-]?temp/i;

export function usualNameOfClass(deviceClass: string, isBinary: boolean): string | undefined {
  return USUAL_NAMES.get(`${isBinary ? 'binary' : 'numeric'} ${deviceClass}`);
}

/** Whether a state class makes a value a counter. A `total` may also fall, and nobody consumes a device's uptime. */
export function counterOfClass(stateClass: string | undefined, deviceClass: string | undefined): boolean | undefined {
  if (stateClass === 'measurement') return false;
  return stateClass === 'total_increasing' && deviceClass !== 'duration' ? true : undefined;
}
