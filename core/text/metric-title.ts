const ABBREVIATION_OR_INITIAL = /^(?:(?:co2?|t?voc|pm[\d.]+|rssi|snr|ups|uv)\b|.)/i;

const SPANISH_TITLES = new Map([
  ['Temperature', 'Temperatura'],
  ['Humidity', 'Humedad'],
  ['Battery', 'Batería'],
  ['Door', 'Puerta'],
  ['Window', 'Ventana'],
  ['Level', 'Nivel'],
  ['Power', 'Potencia'],
  ['Pressure', 'Presión'],
  ['Voltage', 'Tensión'],
  ['Flow', 'Caudal'],
  ['Light', 'Luz'],
  ['Motion', 'Movimiento'],
  ['Vibration', 'Vibración'],
  ['Battery low', 'Batería baja'],
  ['Status', 'Estado'],
  ['Soil moisture', 'Humedad del suelo'],
  ['Energy', 'Energía'],
  ['Energy total', 'Energía total'],
  ['Water', 'Agua'],
  ['Water total', 'Agua total'],
  ['Water leak', 'Fuga de agua'],
  ['Leak', 'Fuga'],
  ['Smoke', 'Humo'],
  ['Contact', 'Contacto'],
  ['Occupancy', 'Ocupación'],
  ['Current', 'Corriente'],
  ['Illuminance', 'Iluminancia'],
  ['Moisture', 'Humedad'],
  ['Fill level', 'Nivel de llenado'],
  ['Rain', 'Lluvia'],
  ['Wind speed', 'Velocidad del viento'],
]);

/** A metric's name as people write it: `Soil moisture`, `CO2`. Only common names are translated. */
export function metricTitleOf(metric: string, language: string): string {
  const english = metric.replaceAll('_', ' ').replace(ABBREVIATION_OR_INITIAL, (start) => start.toUpperCase());
  if (language !== 'es') return english;
  const meter = withoutMeterUnit(metric);
  // The unit stays, as in English: it may be all that tells two meters apart.
  if (meter !== metric) return `${metricTitleOf(meter, language)} ${metric.slice(meter.length + 1)}`;
  return SPANISH_TITLES.get(english) ?? english;
}

const CAPITALISED_WORD = /^\p{Lu}(?=\p{Ll})/u;

/** The title as it is written inside a sentence: `soil moisture`, `CO2`. */
export const metricPhraseOf = (metric: string, language: string): string =>
  metricTitleOf(metric, language).replace(CAPITALISED_WORD, (initial) => initial.toLowerCase());

/** A metric may be named like a property of every object, such as `constructor`. */
export const findLabel = (labels: Readonly<Record<string, string>> | undefined, metric: string): string | undefined =>
  labels !== undefined && Object.hasOwn(labels, metric) ? labels[metric] : undefined;

const METER_UNIT_SUFFIX = /_(?:[km]?wh|m3|l|lit(?:re|er)s|gal)$/i;

/** A meter's name for a sentence that has an amount with its unit: `water` for `water_l`. */
export const withoutMeterUnit = (metric: string): string => metric.replace(METER_UNIT_SUFFIX, '');
