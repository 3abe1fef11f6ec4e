import { inspect } from 'node:util';
import { checkFigures, type FigureClasses } from '../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../testbed/report/report.ts';

const LINE_LENGTH = 120;

type Path<Name extends string> = Name | `${Name}.${string}`;

/** Judges a report's fields, of which nested ones are named by their path, and prints the undeclared ones too. */
export function reportFields<Name extends string>(
  report: Partial<Report> & { readonly fields: Readonly<Record<Name, unknown>> },
  classes: FigureClasses<NoInfer<Path<Name>>>,
  skipped?: readonly string[],
): Report {
  const judged = checkFigures<string>(Object.fromEntries(listNumbers(report.fields)), classes, skipped);
  const declared = new Set(judged.declared?.map(({ name }) => name));
  const lines = Object.entries(report.fields)
    .filter(([name, value]) => value !== null && !declared.has(name))
    .map(([name, value]) => `${name}: ${inspect(value, { breakLength: LINE_LENGTH })}`);
  return mergeReports([{ lines }, report, judged]);
}

/** Every number within a value, by its path with dots. */
export function listNumbers(value: unknown, path: readonly string[] = []): [path: string, value: number][] {
  if (typeof value === 'number') return [[path.join('.'), value]];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => listNumbers(inner, [...path, name]));
}
