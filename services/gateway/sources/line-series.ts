/** Names the series of a point in line protocol after its measurement, tags and fields. */
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import type { Point } from './line-protocol.ts';
import { fingerprint, toMetricName } from './names.ts';
import { suggestMetric, USUAL_METRIC, type PlainField } from './plain-fields.ts';

export const DEVICE_TAGS = ['device', 'host', 'entity_id'];
const MAX_FIELD_LENGTH = 100;
/** Bounds the text that is repeated in the name of each of a line's fields. */
const MAX_SERIES_LENGTH = 64;
/** Ampere and byte, but more often the label of a machine. */
const LABEL = /^[AB]$/;
/** The units of Telegraf's inputs, which state none. Each pattern matches `<measurement>/<field>`. */
const GUESSED_UNITS = [
  { pattern: /_percent$/, unit: '%' },
  { pattern: /^cpu\/usage_[a-z_]+$/, unit: '%' },
  { pattern: /^sensors\/temp\d*_input$/, unit: 'Cel' },
] as const;

export interface NamedPoint {
  readonly hardwareId: string;
  /** What its sender calls the device. */
  readonly name?: string | undefined;
  /** In the order of the point's fields. */
  readonly fields: readonly PlainField[];
  /** Set if the device id does not rule out that several senders have this series. */
  readonly sender?: string | undefined;
}

/**
 * `name`: its value is part of each metric's name. `series`: it keeps series apart, and only a second series gets a suffix.
 * `unit`: the same, except that all units of one quantity are one series. `none`: it says nothing about what is measured.
 */
export type TagRole = 'name' | 'series' | 'unit' | 'none';
export type FieldMeaning = Omit<PlainField, 'field' | 'value' | 'series' | 'family'> & { readonly value?: boolean };

export interface SeriesNaming {
  /** The measurement, or what stands for it. */
  readonly stem: string;
  readonly roleOf: (tag: string, value: string) => TagRole;
  readonly describe: (field: string, stem: string) => FieldMeaning;
  /** The suffix of a second series. By default, the stem and a hash of the tags. */
  readonly series?: string;
}

/** Names a point of a sender that is known only by the tag that names its device. */
export function nameAnyPoint(point: Point, deviceTag: string): NamedPoint {
  const roleOf = (tag: string, value: string): TagRole => {
    if (tag === deviceTag) return 'none';
    return tag === 'unit' && isUnitTag(value) ? 'unit' : 'name';
  };
  return {
    hardwareId: point.tags.get(deviceTag) ?? '',
    fields: nameFields(point, { stem: point.measurement, roleOf, describe: describeField }),
  };
}

export function nameFields({ tags, fields }: Point, naming: SeriesNaming): PlainField[] {
  const stem = shorten(naming.stem, MAX_SERIES_LENGTH);
  const identity: (readonly [tag: string, value: string])[] = [];
  let path = stem;
  let suffix = '';
  for (const [tag, value] of [...tags].sort(([one], [other]) => (one < other ? -1 : 1))) {
    const role = naming.roleOf(tag, value);
    if (role === 'none') continue;
    path += `/${tag}:${value}`;
    if (role === 'name') suffix += `_${value}`;
    identity.push([tag, role === 'unit' ? (parseSourceUnit(value)?.unit ?? value) : value]);
  }
  const prefix = shorten(path, MAX_SERIES_LENGTH);
  const ending = shorten(suffix, MAX_SERIES_LENGTH);
  const tagsHash = identity.length === 0 ? '' : `_${fingerprint(JSON.stringify(identity)).slice(0, 6)}`;
  const series = shorten(naming.series ?? '', MAX_SERIES_LENGTH) || `${stem}${tagsHash}`;
  return [...fields].map(([name, given]) => {
    const { metric, unit, guessedUnit, ignoredAs, value = given } = naming.describe(name, stem);
    const field = shorten(`${prefix}/${name}`, MAX_FIELD_LENGTH);
    return {
      field,
      value,
      metric: `${metric}${ending}`,
      unit,
      guessedUnit,
      ignoredAs,
      series,
      family: `${stem}/${name}`,
    };
  });
}

export function describeField(name: string, measurement: string): FieldMeaning {
  if (name === 'value') return suggestMetric(measurement);
  const { metric, unit, guessedUnit = guessTelegrafUnit(`${measurement}/${name}`) } = suggestMetric(name);
  return { metric: USUAL_METRIC.test(metric) ? metric : `${measurement}_${metric}`, unit, guessedUnit };
}

const guessTelegrafUnit = (path: string): string | undefined =>
  GUESSED_UNITS.find(({ pattern }) => pattern.test(path))?.unit;

const isUnitTag = (value: string): boolean => !LABEL.test(value) && parseSourceUnit(value) !== undefined;

/** A name that is too long gets a hash, so that it stays distinct. */
function shorten(name: string, maxLength: number): string {
  return name.length <= maxLength ? name : toMetricName(name);
}
