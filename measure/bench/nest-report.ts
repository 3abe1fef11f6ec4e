import type { Report } from '../../testbed/report/report.ts';

/** The judgement of figures that lie under `path` in the JSON, with `label` before each message. It has no fields. */
export function nestReport({ lines, problems, warnings = [], declared = [] }: Report, path: string, label: string) {
  const addLabel = (message: string): string => `${label}: ${message}`;
  return {
    lines: lines.map(addLabel),
    problems: problems.map(addLabel),
    warnings: warnings.map(addLabel),
    declared: declared.map((figure) => ({ ...figure, name: `${path}.${figure.name}` })),
  };
}
