/** Processor time of a unit of work, microseconds, by who needs it. */
export type CostByPart = Readonly<Record<string, number>>;

/**
 * Counts from now on; the answer says what each of so many units has cost since.
 *
 * @param readMs processor time of the parts so far, milliseconds
 */
export function beginCost(readMs: () => Readonly<Record<string, number>>): (units: number) => CostByPart {
  const before = readMs();
  const usEach = (ms: number, units: number): number => Number(((ms * 1000) / units).toPrecision(3));
  return (units) =>
    Object.fromEntries(Object.entries(readMs()).map(([part, ms]) => [part, usEach(ms - (before[part] ?? 0), units)]));
}

export function describeCost(cost: CostByPart): string {
  return Object.entries(cost)
    .map(([part, us]) => `${part.replaceAll('_', ' ')} ${us}`)
    .join(', ');
}
