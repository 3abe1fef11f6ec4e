import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { formatFieldEntry } from '../../../core/health/misreadings.ts';
import { quoteForShell } from '../../../core/text/quote-for-shell.ts';

/** A new mapping replaces the old one. Names the entries that it leaves out, or leaves without their unit. */
export function warnOfRemovedEntries(before: FieldMapping, after: FieldMapping): string[] {
  const entries = new Map(Object.entries(after));
  return Object.entries(before).flatMap(([field, [metric, unit]]) => {
    const [newMetric, newUnit] = entries.get(field) ?? [];
    const keep = (name: string): string =>
      `to keep it, enter it again under Edit, or give --field ${quoteForShell(formatFieldEntry(field, [name, unit]))} together with the other fields`;
    const withUnit = unit === null ? '' : ` (${unit})`;
    if (newMetric === undefined) return `the mapping of ${field} to ${metric}${withUnit} was removed: ${keep(metric)}`;
    return unit !== null && newUnit === null ? `the unit ${unit} of ${field} was removed: ${keep(newMetric)}` : [];
  });
}
