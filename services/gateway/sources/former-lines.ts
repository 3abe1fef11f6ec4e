/**
 * Up to release 0.6.0, every tag of a point was part of its metrics' names, and every number was a metric. An adopted sensor that
 * has such names keeps them, because rules and stored readings depend on them.
 */
import { withMainsPower } from './collector-lines.ts';
import type { DeviceMisreading } from './decoder.ts';
import { configuredFields } from './field-mapping.ts';
import { unitOfEntity } from './home-assistant-lines.ts';
import type { Point } from './line-protocol.ts';
import { describeField, nameFields, type FieldMeaning, type NamedPoint, type TagRole } from './line-series.ts';
import { toMappingEntry } from './mapping-entry.ts';
import { toMetricName, toPlainMetricName } from './names.ts';
import { USUAL_METRIC, type PlainField } from './plain-fields.ts';
import type { SourceContext } from './source.ts';
import { findStatedUnits } from './stated-units.ts';

export interface FormerPoint extends NamedPoint {
  readonly misreading?: DeviceMisreading | undefined;
}

/** The ways in which to read a point: under its current names, its former ones, or both for two adopted devices. */
export function chooseNames(
  point: Point,
  deviceTag: string,
  current: NamedPoint,
  context: SourceContext,
): FormerPoint[] {
  const hardwareId = point.tags.get(deviceTag) ?? '';
  const hasMetric = context.formerMetricsOf(hardwareId);
  if (hasMetric === undefined) return [current];
  const isSameDevice = hardwareId === current.hardwareId;
  const mapping = configuredFields(hardwareId, context) ?? {};
  const currentNames = new Set(isSameDevice ? current.fields.flatMap(readName) : []);
  const isEvidence = ({ field, metric, ignoredAs }: PlainField, index: number): boolean => {
    const now = isSameDevice ? current.fields[index] : undefined;
    if (field !== now?.field && Object.hasOwn(mapping, field)) return true;
    if (ignoredAs !== undefined || currentNames.has(metric) || !hasMetric(metric)) return false;
    // A thermostat that omits the room's temperature has still stored that, and not its target, under this name.
    return !(now !== undefined && USUAL_METRIC.test(metric) && readName(now).some(hasMetric));
  };
  const fields = nameFormerFields(point, deviceTag);
  const onMains = withMainsPower(point);
  const isFormer = fields.some(isEvidence) || (onMains && nameFormerFields(onMains, deviceTag).some(isEvidence));
  if (isFormer !== true) return [current];
  const former = { hardwareId, fields: withStatedUnits(fields, current) };
  if (isSameDevice) return [{ ...former, misreading: findWrongNames(point, former, current, hasMetric) }];
  // A disk that was adopted as a device has the right values, unless several computers have one of that name.
  if (current.hardwareId === point.tags.get('host')) return [{ ...former, sender: current.hardwareId }];
  if (context.isAdopted(current.hardwareId)) return [former, current];
  const metric = fields.find(({ ignoredAs }) => ignoredAs === undefined)?.metric ?? '';
  const detail = context.idOf(current.hardwareId);
  return [{ ...former, misreading: { kind: 'sensor', metric: toPlainMetricName(metric), detail } }];
}

const readName = ({ metric, ignoredAs }: PlainField): string[] => (ignoredAs === undefined ? [metric] : []);
const isWatchedName = (metric: string): boolean => USUAL_METRIC.test(metric) || metric === 'battery_low';

function nameFormerFields(point: Point, deviceTag: string): PlainField[] {
  const domain = point.tags.has('entity_id') ? point.tags.get('domain') : undefined;
  const roleOf = (tag: string): TagRole =>
    tag === deviceTag || (domain !== undefined && tag === 'domain') ? 'none' : 'name';
  const describe = (name: string, stem: string): FieldMeaning => {
    if (domain !== undefined && name.endsWith('_str')) return { metric: name, ignoredAs: 'metadata' };
    if (domain === undefined || name !== 'value') return describeField(name, stem);
    const deviceClass = point.fields.get('device_class_str');
    const metric = typeof deviceClass === 'string' ? deviceClass : 'value';
    return { metric, unit: unitOfEntity(point, metric) };
  };
  return nameFields(point, { stem: domain ?? point.measurement, roleOf, describe });
}

/** The stated units do not replace the stored ones, but show which of those are wrong. */
function withStatedUnits(former: readonly PlainField[], current: NamedPoint): PlainField[] {
  return former.map((each, index) => ({ ...each, unit: each.unit ?? current.fields[index]?.unit }));
}

/** Finds the values that lack a name which rules look for, or have one that belongs to another value. */
function findWrongNames(
  { tags }: Point,
  former: NamedPoint,
  current: NamedPoint,
  hasMetric: (name: string) => boolean,
): DeviceMisreading | undefined {
  const ownNames = new Set(former.fields.flatMap(readName));
  const { units } = findStatedUnits(current.fields, tags.get('unit'));
  const renames = former.fields.flatMap((before, index) => {
    const now = current.fields[index];
    if (now === undefined || now.ignoredAs !== undefined || now.metric === before.metric) return [];
    const isTaken = hasMetric(now.metric) && !ownNames.has(now.metric);
    if (isTaken || !(isWatchedName(now.metric) || isWatchedName(before.metric))) return [];
    const unit = now.unit ?? units.get(now) ?? now.guessedUnit;
    return [{ before, now, entry: toMappingEntry(before.field, now.metric, unit) }];
  });
  const main = renames.find(({ now }) => isWatchedName(now.metric)) ?? renames[0];
  if (main === undefined) return undefined;
  return {
    kind: 'name',
    metric: toPlainMetricName(main.before.metric),
    detail: toMetricName(main.now.metric),
    fields: Object.fromEntries(renames.map(({ entry }) => entry)),
  };
}
