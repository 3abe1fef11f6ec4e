/** rtl_433's InfluxDB output. Each line is an event, with the model as its measurement. */
import type { Point } from './line-protocol.ts';
import { explainIgnoredType, readEvent } from './rtl-433.ts';
import type { DeviceReport, SourceContext } from './source.ts';

const TAGS = new Set(['type', 'subtype', 'id', 'channel', 'mic']);
/** Every built-in model has a capital. That tells it from the measurement of a sender that lacks its device tag. */
const MODEL = /[A-Z]/;
/** As over MQTT. Lines have a sixth decimal, which shows the error of a 32-bit float: 23.700001. */
const DECIMALS = 5;

export function isRtl433Point({ measurement, tags }: Point): boolean {
  const isModel = MODEL.test(measurement) && (tags.size > 0 || measurement.includes('-'));
  return isModel && [...tags.keys()].every((tag) => TAGS.has(tag));
}

export const explainIgnoredPoint = (point: Point): string | undefined =>
  isRtl433Point(point) ? explainIgnoredType(point.tags.get('type')) : undefined;

/** As in any live event, the receiver's clock is not used. */
export function readRtl433Point({ measurement, tags, fields }: Point, context: SourceContext): DeviceReport {
  const given = [...fields].map(([field, value]) => ({ field, value: round(value) }));
  const event = Object.fromEntries([...given.map(({ field, value }) => [field, value] as const), ...tags]);
  const report = readEvent(measurement, event, context);
  const claimed = new Set([...(report.values ?? []), ...(report.skipped ?? [])].map(({ field }) => field));
  return { ...report, unclaimed: given.filter(({ field }) => !claimed.has(field)) };
}

const round = (value: unknown): unknown => (typeof value === 'number' ? Number(value.toFixed(DECIMALS)) : value);
