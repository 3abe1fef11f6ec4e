/** Each check returns a list of problems, empty on a pass, to spread into a report. NaN fails every threshold. */
export const unless = (passes: boolean, problem: string): string[] => (passes ? [] : [problem]);

const format = (value: number): number => (Number.isInteger(value) ? value : Number(value.toPrecision(4)));

export function atMost(name: string, value: number, limit: number): string[] {
  return unless(value <= limit, `${name} is ${format(value)}, above ${format(limit)}`);
}

export function atLeast(name: string, value: number, limit: number): string[] {
  return unless(value >= limit, `${name} is ${format(value)}, below ${format(limit)}`);
}

export function checkExactlyOnce({
  expected,
  delivered,
  doubled,
}: Record<'expected' | 'delivered' | 'doubled', number>) {
  const isComplete = expected > 0 && delivered === expected;
  return [...unless(isComplete, `${delivered} of ${expected} were delivered`), ...atMost('doubled', doubled, 0)];
}

/** Checks report fields against their maxima. A null field was not measured, and passes. */
export function checkMaxima<Name extends string>(
  fields: Readonly<Record<NoInfer<Name>, number | null>>,
  maxima: Readonly<Record<Name, number>>,
): string[] {
  return (Object.keys(maxima) as Name[]).flatMap((name) => atMost(name, fields[name] ?? 0, maxima[name]));
}
