/** Decides the unit of a logger's series from its heading, its cells and the options. */
import { compatibleUnits } from '../../../../core/telemetry/unit-conversion.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import { quoteArgument, type Decisions } from './decisions.ts';
import { unitOfHeading, wordsOf, type HeadingUnit } from './headings.ts';
import { assignedTo, matchesName, type ReadingsFileOptions } from './options.ts';
import type { Series } from './split-series.ts';
import { convertsTo, isTemperature, parseUnit, parseUnitFor, type FileUnit } from './unit-names.ts';

/** The argument of `--unit` for values that are to be compared as they are written. */
const NO_UNIT = 'none';
const MAX_EXAMPLE_UNITS = 8;

export interface SeriesInFile {
  readonly series: Series;
  readonly metric: string;
  readonly ruleUnit: string | undefined;
  /** The units that stand in or beside its cells. The empty text is for values without one. */
  readonly spellings: ReadonlySet<string>;
}

/** The unit of a series' values, by the spelling that comes with them. Undefined leaves a value as it is. */
export type SeriesUnits = ReadonlyMap<string, FileUnit | undefined>;

export function checkChosenUnits(options: ReadingsFileOptions): void {
  const unknown = options.unit?.find(({ value }) => value !== NO_UNIT && parseUnit(value) === undefined);
  if (unknown === undefined) return;
  throw new CommandFailure(
    `--unit: "${unknown.value}" is not a known unit. Give one such as degF, ft or kW, or convert the values in the file`,
  );
}

/** Refuses a `--unit` that would have no effect. */
export function checkUnitTargets(names: readonly string[], options: ReadingsFileOptions): void {
  const idle = options.unit?.find((each) => !names.some((name) => matchesName(each.name, name)));
  if (idle !== undefined) throw new CommandFailure(`--unit: "${idle.name}" is neither a rule's metric nor a column`);
}

export function decideUnits(found: SeriesInFile, options: ReadingsFileOptions, decisions: Decisions): SeriesUnits {
  const { series, metric, ruleUnit, spellings } = found;
  const chosen = assignedTo(options.unit, metric, series.name, series.heading);
  const heading = unitOfSeries(found);
  refuseAbbreviatedNumbers(found);
  if (chosen !== undefined) return withChosenUnit(found, chosen, heading, decisions);
  const units = new Map<string, FileUnit | undefined>();
  for (const spelling of spellings) {
    const own = spelling === '' ? heading : unitOfCell(spelling, ruleUnit);
    if (own.kind === 'unclear') reportUnclear(found, own.text, decisions);
    units.set(spelling, own.kind === 'stated' ? own.unit : undefined);
  }
  refuseConflicts(found, units, heading);
  if (ruleUnit === undefined && [...units.values()].some(isPerCent) && !wordsOf(metric).includes('humidity')) {
    const option = `--unit ${quoteArgument(`${metric}=/100`)}`;
    decisions.warn(
      `"${series.name}" is in %, but the rule has no unit, so 40 % is compared as 40. If the rule's limits are fractions, add ${option}`,
    );
  }
  return units;
}

/** Grafana shortens 1250 to `1.25 K`, which loses digits and looks like kelvin. */
function refuseAbbreviatedNumbers({ series, metric, ruleUnit, spellings }: SeriesInFile): void {
  const suffix = ['K', 'Mil', 'Bil'].find((each) => spellings.has(each));
  if (suffix === undefined || isTemperature(ruleUnit) || wordsOf(metric).includes('temperature')) return;
  throw new CommandFailure(
    `"${series.name}" has numbers that are shortened with "${suffix}": export them from Grafana with "Formatted data" off`,
  );
}

const isPerCent = (unit: FileUnit | undefined): boolean => unit?.unit === '%';

/**
 * The option replaces a unit that the whole series has. Of several, those of its quantity stay, as when 800 W is followed
 * by 4.4 kW. The others get no unit, so that their values are refused.
 */
function withChosenUnit(found: SeriesInFile, choice: string, heading: HeadingUnit, decisions: Decisions): SeriesUnits {
  const { series, spellings, ruleUnit } = found;
  const chosen = choice === NO_UNIT ? undefined : parseUnitFor(ruleUnit, choice);
  const units = new Map<string, FileUnit | undefined>();
  for (const spelling of spellings) {
    const stated = spelling === '' ? heading : unitOfCell(spelling, ruleUnit);
    const own = stated.kind === 'stated' ? stated.unit : undefined;
    if (spelling === '' || spellings.size === 1) {
      units.set(spelling, chosen);
      if (own === undefined || own.name === chosen?.name || (isPerCent(own) && choice === '/100')) continue;
      decisions.warn(`"${series.name}" is in ${own.name} by the file, but is read as ${choice} (--unit)`);
    } else if (own !== undefined && chosen !== undefined && convertsTo(chosen.unit, own)) {
      units.set(spelling, own);
    }
  }
  return units;
}

function unitOfCell(spelling: string, ruleUnit: string | undefined): HeadingUnit {
  const unit = parseUnitFor(ruleUnit, spelling);
  return unit === undefined ? { kind: 'unclear', text: spelling } : { kind: 'stated', unit };
}

function unitOfSeries({ series, metric, ruleUnit }: SeriesInFile): HeadingUnit {
  // A device that sends `power_kw` without a unit has its limits in kW, so the name must convert nothing.
  if (ruleUnit === undefined && series.name.toLowerCase() === metric.toLowerCase()) return { kind: 'absent' };
  const found = series.unitSources.map((text) => unitOfHeading(text, ruleUnit));
  const stated = found.find((each) => each.kind !== 'absent');
  if (stated !== undefined) return stated;
  const quantityUnit = ruleUnit ?? (wordsOf(metric).includes('temperature') ? 'Cel' : undefined);
  const titleUnits = series.titleUnits.flatMap((spelling) => parseUnitFor(ruleUnit, spelling) ?? []);
  const unit = titleUnits.find((each) => quantityUnit !== undefined && convertsTo(quantityUnit, each));
  return unit === undefined ? { kind: 'absent' } : { kind: 'stated', unit };
}

/** A rule without a unit compares plain numbers, so they can still be tested. */
function reportUnclear(found: SeriesInFile, text: string, decisions: Decisions): void {
  const problem = `the unit of "${found.series.name}" is not clear from "${text}"`;
  if (found.ruleUnit !== undefined || found.spellings.size > 1) throw unitFailure(found, problem);
  decisions.warn(`${problem}: its values are compared as they are written. To convert them, add --unit`);
}

function refuseConflicts(found: SeriesInFile, units: SeriesUnits, heading: HeadingUnit): void {
  const { name } = found.series;
  const known = [...units.values()].filter((unit) => unit !== undefined);
  const [first] = known;
  if (first === undefined) return;
  if (known.length < units.size) throw unitFailure(found, `only some values of "${name}" have a unit, ${first.name}`);
  const other = known.find((unit) => !convertsTo(first.unit, unit));
  if (other !== undefined) throw unitFailure(found, `"${name}" has values in ${first.name} and in ${other.name}`);
  if (heading.kind !== 'stated' || known.some((unit) => unit.name === heading.unit.name)) return;
  throw unitFailure(found, `the heading of "${name}" says ${heading.unit.name}, but its rows say ${first.name}`);
}

function unitFailure({ metric, ruleUnit }: SeriesInFile, problem: string): CommandFailure {
  const option = `--unit ${quoteArgument(`${metric}=<unit>`)}`;
  const examples = ruleUnit === undefined ? [] : compatibleUnits(ruleUnit).slice(0, MAX_EXAMPLE_UNITS);
  const hint = examples.length > 0 ? `such as ${examples.join(', ')}` : `or ${NO_UNIT} for plain numbers`;
  return new CommandFailure(`${problem}: state the file's unit with ${option}, ${hint}`);
}
