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
