import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isDeviceInRuleScope } from '../../../core/detection/engine/rule-index.ts';
import { allowedBand, selectBandRules, sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';

/**
 * Whether the device has left the alert's rule for a range that allows its last value, as after Set limits. A single limit
 * that remains, such as one for fire, does not count.
 */
export function hasMovedToWiderRange(
  { rule: ownId, latest: { evidence, status } }: TrackedAlert,
  device: DeviceRecord,
  rules: Iterable<{ readonly rule: Rule | undefined }>,
): boolean {
  const reading = evidence.readings.at(-1);
  if (reading === undefined) return false;
  const target = { device: device.id, zones: device.zones, tags: device.tags };
  const watching = [...rules].flatMap(({ rule }) =>
    rule?.kind === 'threshold' &&
    rule.enabled &&
    rule.scope.metrics.includes(reading.metric) &&
    isDeviceInRuleScope(rule, target)
      ? [rule]
      : [],
  );
  if (watching.some(({ id }) => id === ownId)) return false;
  const comparable = selectBandRules(watching).filter((rule) => rule.status === 'Actual' || status !== 'Actual');
  const band = allowedBand(comparable, evidence.unit ?? device.metrics.get(reading.metric) ?? null);
  return band !== null && band.min !== null && band.max !== null && sideOfBand(reading.value, band) === undefined;
}
