import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import type { DiscoveredDevice, SourceName } from '../sources/decoder.ts';

/** These name their metrics themselves. The decoders of the other sources apply an adoption's `fields` to raw fields. */
const RENAMABLE_SOURCES: ReadonlySet<SourceName> = new Set(['home-assistant', 'tasmota', 'shelly']);

export const canRenameMetrics = ({ source }: DiscoveredDevice): boolean => RENAMABLE_SOURCES.has(source);

/** The name under which a metric is stored. A rename onto another of the sensor's metrics is ignored: it would mix two series. */
export function renameMetric(device: DiscoveredDevice, fields: FieldMapping, metric: string): string {
  const target = canRenameMetrics(device) && Object.hasOwn(fields, metric) ? fields[metric]?.[0] : undefined;
  if (target === undefined) return metric;
  return device.metrics.some(({ name }) => name === target && !Object.hasOwn(fields, name)) ? metric : target;
}
