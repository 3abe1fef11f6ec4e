/**
 * The points of Home Assistant's InfluxDB integration. Each has an entity's state, and every attribute as a number or, under a name
 * that ends in `_str`, as a text. Users may add tags, or turn attributes into tags.
 */
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { guessControlUnit } from './home-assistant-controls.ts';
import { CHIP_TEMPERATURE, usualNameOfClass } from './home-assistant-names.ts';
import type { Point } from './line-protocol.ts';
import { nameFields, type FieldMeaning, type NamedPoint } from './line-series.ts';

/** Its unit is fixed, named by another attribute, or that of the whole installation, which no point states. */
interface Attribute {
  readonly metric: string;
  readonly unit?: string;
  readonly unitAttribute?: string;
  readonly isTemperature?: true;
}

const HUMIDITY_CONTROL = {
  current_humidity: { metric: 'humidity', unit: '%RH' },
  humidity: { metric: 'target_humidity', unit: '%RH' },
} as const;
const TEMPERATURE_CONTROL = {
  current_temperature: { metric: 'temperature', isTemperature: true },
  temperature: { metric: 'target_temperature', isTemperature: true },
  target_temp_low: { metric: 'target_temperature_low', isTemperature: true },
  target_temp_high: { metric: 'target_temperature_high', isTemperature: true },
} as const;
const POSITION = { current_position: { metric: 'position', unit: '%' } } as const;
const BATTERY = { battery_level: { metric: 'battery', unit: '%' } } as const;

/** The attributes that are measurements or targets, by domain. */
const ATTRIBUTES: ReadonlyMap<string, Readonly<Record<string, Attribute>>> = new Map(
  Object.entries<Readonly<Record<string, Attribute>>>({
    climate: { ...TEMPERATURE_CONTROL, ...HUMIDITY_CONTROL },
    water_heater: TEMPERATURE_CONTROL,
    humidifier: HUMIDITY_CONTROL,
    cover: POSITION,
    valve: POSITION,
    vacuum: BATTERY,
    device_tracker: BATTERY,
    weather: {
      temperature: { metric: 'temperature', unitAttribute: 'temperature_unit', isTemperature: true },
      apparent_temperature: { metric: 'apparent_temperature', unitAttribute: 'temperature_unit', isTemperature: true },
      dew_point: { metric: 'dew_point', unitAttribute: 'temperature_unit', isTemperature: true },
      humidity: { metric: 'humidity', unit: '%RH' },
      pressure: { metric: 'pressure', unitAttribute: 'pressure_unit' },
      wind_speed: { metric: 'wind_speed', unitAttribute: 'wind_speed_unit' },
      wind_gust_speed: { metric: 'wind_gust_speed', unitAttribute: 'wind_speed_unit' },
      wind_bearing: { metric: 'wind_bearing', unit: 'deg' },
      visibility: { metric: 'visibility', unitAttribute: 'visibility_unit' },
      cloud_coverage: { metric: 'cloud_coverage', unit: '%' },
      uv_index: { metric: 'uv_index' },
    },
  }),
);
/** The state is a mode, of which only `off` comes with a `value`. */
const MODE_DOMAINS: ReadonlySet<string> = new Set(['climate', 'water_heater', 'weather', 'vacuum', 'media_player']);
/** The state is a measurement, so a text in its place is a loss. */
const SENSOR_DOMAINS: ReadonlySet<string> = new Set(['sensor', 'binary_sensor']);
/** The state is a number that a person sets. */
const SETTING_DOMAINS: ReadonlySet<string> = new Set(['number', 'input_number']);
const TIME_CLASSES: ReadonlySet<string> = new Set(['date', 'timestamp']);
const GUESSED_UNITS: ReadonlyMap<string, string> = new Map([
  ['temperature', 'Cel'],
  ['humidity', '%RH'],
]);

/** Returns undefined for a point of another sender. */
export function nameEntityPoint(point: Point): NamedPoint | undefined {
  const domain = point.tags.get('domain');
  const entity = point.tags.get('entity_id');
  if (domain === undefined || entity === undefined) return undefined;
  const attributes = ATTRIBUTES.get(domain) ?? {};
  const stateField = findStateField(point, domain);
  const describe = (name: string): FieldMeaning => {
    if (name === stateField) return describeState(point, domain, entity);
    const attribute = Object.hasOwn(attributes, name) ? attributes[name] : undefined;
    if (attribute !== undefined) return describeAttribute(point, domain, attribute);
    return { metric: name, ignoredAs: name.endsWith('_str') ? 'metadata' : 'attribute' };
  };
  return {
    hardwareId: entity,
    name: textOfAttribute(point, 'friendly_name') || undefined,
    fields: nameFields(point, { stem: domain, roleOf: () => 'none', describe }),
  };
}

/** The measurement is the entity's unit, unless the integration is set to write that as an attribute. */
export function unitOfEntity(point: Point, deviceClass: string | undefined): string | undefined {
  const unit = textOfAttribute(point, 'unit_of_measurement') ?? point.measurement;
  if (deviceClass === 'humidity' && unit === '%') return '%RH';
  return parseSourceUnit(unit) === undefined ? undefined : unit;
}

function findStateField(point: Point, domain: string): string | undefined {
  if (MODE_DOMAINS.has(domain) || TIME_CLASSES.has(classOf(point, domain) ?? '')) return undefined;
  if (point.fields.has('value')) return 'value';
  return SENSOR_DOMAINS.has(domain) ? 'state' : undefined;
}

function describeState(point: Point, domain: string, entity: string): FieldMeaning {
  const deviceClass = classOf(point, domain);
  const value = point.fields.get('value');
  // A word such as `on`, `open` or `locked` comes with the value 1, and its opposite with 0.
  const isBinary = domain === 'binary_sensor' || (value !== undefined && point.fields.has('state'));
  if (isBinary) {
    const isClassed = SENSOR_DOMAINS.has(domain) || domain === 'cover';
    const fallback = SENSOR_DOMAINS.has(domain) ? 'value' : domain;
    const metric = isClassed && deviceClass ? (usualNameOfClass(deviceClass, true) ?? deviceClass) : fallback;
    return typeof value === 'number' ? { metric, value: value !== 0 } : { metric };
  }
  const unit = unitOfEntity(point, deviceClass);
  if (deviceClass === undefined) return { metric: 'value', unit };
  const name = usualNameOfClass(deviceClass, false) ?? deviceClass;
  const guessedUnit = unit === undefined ? GUESSED_UNITS.get(deviceClass) : undefined;
  if (SETTING_DOMAINS.has(domain)) return { metric: `target_${name}`, unit, guessedUnit };
  const isChip = name === 'temperature' && CHIP_TEMPERATURE.test(entity);
  return { metric: isChip ? 'device_temperature' : name, unit, guessedUnit };
}

function describeAttribute(point: Point, domain: string, attribute: Attribute): FieldMeaning {
  const { metric, unitAttribute, isTemperature } = attribute;
  const unit = unitAttribute === undefined ? attribute.unit : textOfAttribute(point, unitAttribute);
  return { metric, unit, guessedUnit: isTemperature && guessTemperatureUnit(point, domain) };
}

function guessTemperatureUnit({ fields }: Point, domain: string): string {
  return guessControlUnit(domain, Number(fields.get('min_temp')), Number(fields.get('max_temp')));
}

/** With `measurement_attr: domain__device_class`, only the measurement has the class. */
function classOf(point: Point, domain: string): string | undefined {
  const prefix = `${domain}__`;
  if (point.measurement.startsWith(prefix)) return point.measurement.slice(prefix.length);
  return textOfAttribute(point, 'device_class');
}

function textOfAttribute({ fields, tags }: Point, name: string): string | undefined {
  const text = fields.get(`${name}_str`);
  return typeof text === 'string' ? text : tags.get(name);
}
