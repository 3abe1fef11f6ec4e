/** Decides which of a logger's series stands for each metric of the rules, and as which device it is tested. */
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { slugifyName } from '../../../../core/text/slugify-name.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { quoteArgument } from './decisions.ts';
import { unitOfHeading, wordsOf } from './headings.ts';
import { assignedTo, COLUMN_ROLES, matchesName, type ReadingsFileOptions, type WantedMetrics } from './options.ts';
import type { ReadingContext } from './reading-context.ts';
import type { Series } from './split-series.ts';
import { isTemperature } from './unit-names.ts';

export const DEFAULT_DEVICE = 'logger';

/** Words of a column that accompanies a measurement, but is not one. */
const COMPANION_WORD =
  /^(?:dew\w*|heat(?:index)?|min(?:imum)?|max(?:imum)?|abs\w*|set\w*|sp|target|soll\w*|consign[ae]|panel|ptemp|alarm\w*|limit\w*|batt\w*|signal|rssi|status|offset|calibration|std)$/;
const EXTREME_IN_BRACKETS = /\((?:min|max)imum\)/i;
const DEGREE_SIGN = /^°\s?[CF]$/;
const AVERAGE_WORD = /^(?:avg|average)$/;

/** How well a series fits a metric, best first. */
const FITS = [
  'chosen',
  'same name',
  'contains name',
  'average with name',
  'temperature',
  'average temperature',
] as const;
type Fit = (typeof FITS)[number];

/** @param spellings the units in or beside the series' cells */
export function isProbe(series: Series, spellings: Iterable<string>): boolean {
  if (wordsOf(series.name).some((word) => COMPANION_WORD.test(word))) return false;
  const inHeadings = series.unitSources.map((text) => unitOfHeading(text, 'Cel'));
  return (
    inHeadings.some((found) => found.kind === 'stated' && isTemperature(found.unit.unit)) ||
    [...spellings].some((spelling) => DEGREE_SIGN.test(spelling))
  );
}

/** Whether `--column` selects or excludes the series for this metric. Undefined if it does neither. */
function chosenFitOf(series: Series, metric: string, options: ReadingsFileOptions): Fit | 'excluded' | undefined {
  const chosen = assignedTo(options.column, series.name, series.heading);
  if (chosen === metric) return 'chosen';
  return chosen !== undefined || options.column?.some(({ value }) => value === metric) ? 'excluded' : undefined;
}

function fitByName(
  series: Series,
  metric: string,
  ruleUnit: string | undefined,
  isInDegrees: boolean,
): Fit | undefined {
  if (EXTREME_IN_BRACKETS.test(series.name)) return undefined;
  const words = wordsOf(series.name);
  const metricWords = wordsOf(metric);
  if (words.join(' ') === metricWords.join(' ')) return 'same name';
  const otherWords = words.filter((word) => !metricWords.includes(word));
  if (otherWords.some((word) => COMPANION_WORD.test(word))) return undefined;
  const isAverage = otherWords.some((word) => AVERAGE_WORD.test(word));
  if (` ${words.join(' ')} `.includes(` ${metricWords.join(' ')} `)) {
    return isAverage ? 'average with name' : 'contains name';
  }
  if (!wantsTemperature(metric, ruleUnit) || !isInDegrees) return undefined;
  return isAverage ? 'average temperature' : 'temperature';
}

const wantsTemperature = (metric: string, ruleUnit: string | undefined): boolean =>
  isTemperature(ruleUnit) || wordsOf(metric).includes('temperature');

export interface FoundSeries {
  readonly all: readonly Series[];
  /** Series with at least one value. The rest hold only text: remarks, or a sensor that failed throughout. */
  readonly withValues: ReadonlySet<Series>;
  /** Those that `isProbe` accepts. */
  readonly probes: ReadonlySet<Series>;
}

/** The metric of each series that a rule reads. Each sensor has one series for a metric, unless more were chosen. */
export function matchMetrics(
  { all, withValues, probes }: FoundSeries,
  { wanted, formulaInputs, options }: ReadingContext,
) {
  const metrics = new Map<Series, string>();
  // Only a name can tell which of a formula's temperatures a probe has measured.
  const temperatures = [...formulaInputs].filter((metric) => wantsTemperature(metric, wanted.get(metric)));
  const needsName = (metric: string): boolean => temperatures.length > 1 && temperatures.includes(metric);
  for (const ofSensor of Map.groupBy(selectSensor(all, options.sensor), sensorKeyOf).values()) {
    const open = new Map(wanted);
    for (const fit of FITS) {
      for (const [metric, ruleUnit] of open) {
        const fitOf = (each: Series) =>
          chosenFitOf(each, metric, options) ??
          fitByName(each, metric, ruleUnit, probes.has(each) && !needsName(metric));
        const candidates = ofSensor.filter((each) => !metrics.has(each) && fitOf(each) === fit);
        const fitting = fit === 'chosen' ? candidates : onlyOne(candidates, withValues, metric);
        for (const series of fitting) metrics.set(series, metric);
        if (fitting.length > 0) open.delete(metric);
      }
    }
  }
  return metrics;
}

const sensorKeyOf = ({ sensor }: Series): string => JSON.stringify([...sensor.values()]);

function selectSensor(all: readonly Series[], pattern: string | undefined): readonly Series[] {
  if (pattern === undefined) return all;
  const selected = all.filter(({ sensor }) => [...sensor.values()].some((part) => matchesName(pattern, part)));
  if (selected.length > 0) return selected;
  const names = all.flatMap(({ sensor }) => [...sensor.values()]);
  throw new CommandFailure(`--sensor: the file has no sensor "${pattern}". It has ${listNames(names)}`);
}

function onlyOne(candidates: readonly Series[], withValues: ReadonlySet<Series>, metric: string): readonly Series[] {
  const [first, second] = candidates.filter((series) => withValues.has(series));
  if (first === undefined) return candidates.slice(0, 1);
  if (second === undefined) return [first];
  const one = quoteArgument(`${first.name}=${metric}`);
  throw new CommandFailure(
    `"${first.name}" and "${second.name}" both fit ${metric}: choose one with --column ${one}. ` +
      'To test several as separate devices, repeat the option, or put * for the part of the heading that differs',
  );
}

/** Refuses a `--column` that would have no effect. */
export function checkChosenColumns(
  names: readonly string[],
  wanted: WantedMetrics,
  options: ReadingsFileOptions,
): void {
  for (const { name, value } of options.column ?? []) {
    if (!COLUMN_ROLES.includes(value) && !wanted.has(value)) {
      const known = [...wanted.keys(), ...COLUMN_ROLES].join(', ');
      throw new CommandFailure(`--column: no rule reads the metric "${value}". Give one of ${known}`);
    }
    if (!names.some((each) => matchesName(name, each))) {
      throw new CommandFailure(`--column: the file has no column or series "${name}". It has ${listNames(names)}`);
    }
  }
}

const MAX_LISTED_NAMES = 20;

function listNames(names: readonly string[]): string {
  const distinct = [...new Set(names)].filter((name) => name !== '');
  const listed = distinct.slice(0, MAX_LISTED_NAMES).map((name) => `"${name}"`);
  const rest = distinct.length - listed.length;
  return `${listed.join(', ') || 'none'}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/** The device of each series. Several series of one metric become several devices, named by what tells them apart. */
export function nameDevices(metrics: ReadonlyMap<Series, string>, options: ReadingsFileOptions) {
  const devices = new Map<Series, string>();
  for (const [metric, group] of Map.groupBy(metrics.keys(), (series) => metrics.get(series) ?? '')) {
    const names = distinguishingNamesOf(group);
    const taken = new Set<string>();
    for (const [index, series] of group.entries()) {
      const own = deviceCellOf(series);
      if (group.length > 1 && own === undefined && options.device !== undefined) {
        throw new CommandFailure(
          `--device names one device, but the file has several for ${metric}: ${listNames(names)}. ` +
            `Leave it out, or choose one with ${series.sensor.size > 0 ? '--sensor' : '--column'}`,
        );
      }
      const name = group.length > 1 ? names[index] : (own ?? options.device);
      devices.set(series, uniqueDeviceId(name ?? DEFAULT_DEVICE, taken));
    }
  }
  return devices;
}

/** Puts the inputs that one sensor has measured on one device, even if the other sensors have only some of them. */
export function joinFormulaInputs(
  devices: Map<Series, string>,
  metrics: ReadonlyMap<Series, string>,
  formulaInputs: ReadonlySet<string>,
): void {
  const metricOf = (series: Series): string => metrics.get(series) ?? '';
  const inputs = [...metrics.keys()].filter((series) => formulaInputs.has(metricOf(series)));
  const byMetric = Map.groupBy(inputs, metricOf);
  const countOf = (series: Series): number => byMetric.get(metricOf(series))?.length ?? 0;
  for (const ofSensor of Map.groupBy(inputs, sensorKeyOf).values()) {
    // Several columns that were chosen for one metric are separate devices.
    if (new Set(ofSensor.map(metricOf)).size < ofSensor.length) continue;
    const [commonest] = ofSensor.toSorted((a, b) => countOf(b) - countOf(a));
    const device = commonest && devices.get(commonest);
    if (device !== undefined) for (const series of ofSensor) devices.set(series, device);
  }
}

function deviceCellOf({ sensor }: Series): string | undefined {
  return [...sensor].find(([heading, cell]) => heading.toLowerCase() === 'device' && cell !== '')?.[1];
}

function distinguishingNamesOf(group: readonly Series[]): readonly string[] {
  const areDistinct = (names: readonly (string | undefined)[]): names is readonly string[] =>
    new Set(names).size === group.length && names.every((name) => name !== undefined && name !== '');
  const devices = group.map(deviceCellOf);
  if (areDistinct(devices)) return devices;
  const headings = [...new Set(group.flatMap(({ sensor }) => [...sensor.keys()]))];
  const varying = headings.filter((key) => group.some(({ sensor }) => sensor.get(key) !== group[0]?.sensor.get(key)));
  const partsOf = ({ sensor }: Series) => varying.map((key) => sensor.get(key) ?? '').filter((part) => part !== '');
  const sensors = group.map((series) => partsOf(series).join('.'));
  return areDistinct(sensors) ? sensors : group.map((series) => [...partsOf(series), series.name].join('.'));
}

function uniqueDeviceId(name: string, taken: Set<string>): string {
  const base = parseDeviceId(name) ?? slugifyName(name);
  let id = base;
  for (let count = 2; taken.has(id); count += 1) id = `${base}-${count}`;
  taken.add(id);
  return id;
}
