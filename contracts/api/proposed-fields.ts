import { proposeUnit } from '../../core/telemetry/proposed-unit.ts';
import { parseMetricName } from '../../core/telemetry/reading.ts';
import type { FieldMapping } from '../protocol/gateway.ts';
import type { DiscoveredSensor } from './gateways.ts';

/** Proposes units for the numbers that a new sensor sends without one, and for those that are stored only if mapped. */
export function proposeFields(sensor: DiscoveredSensor): FieldMapping {
  // A resumed device has stored its units. A sensor with suggested names announces its own.
  if (sensor.resumes !== null || sensor.suggested_names !== undefined) return {};
  const unitless = sensor.values.filter(({ unit, unit_source: source }) => unit === null && source === undefined);
  const unmapped = (sensor.not_understood ?? [])
    .filter(({ field, code }) => code === 'unmapped' && parseMetricName(field) !== undefined)
    .filter(({ field }) => !sensor.values.some(({ metric }) => metric === field))
    .map(({ field, value }) => ({ field, metric: field, value }));
  return Object.fromEntries(
    [...unitless, ...unmapped].flatMap(({ field, metric, value }) => {
      const unit = proposeUnit(metric, value);
      return field === undefined || unit === undefined ? [] : [[field, [metric, unit]]];
    }),
  );
}
