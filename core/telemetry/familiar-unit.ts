const CONCENTRATION = /co2|voc|ppm|ch4|nh3|h2s|no2|so2|(?:^|[_.-])(?:co|o3|gas)(?:$|[_.-])/i;

/** The unit in which people read a value of this size that is stored in a primary SenML unit, such as hPa for Pa. */
export function familiarUnitOf(unit: string, size: number, metric: string, temperatureUnit?: string): string {
  switch (unit) {
    case 'Cel':
    case 'degF':
      return temperatureUnit ?? unit;
    case 'Pa':
      return size >= 10_000 ? 'hPa' : unit;
    case '/':
      return CONCENTRATION.test(metric) || (size > 0 && size < 0.005) ? 'ppm' : '/100';
    case 'kg/m3':
      return size < 1e-5 ? 'ug/m3' : size < 0.1 ? 'mg/l' : unit;
    case 'J':
      return size >= 360_000 ? 'kWh' : unit;
    case 'dBW':
      return 'dBm';
    default:
      return unit;
  }
}
