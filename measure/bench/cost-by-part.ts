/** CPU time per unit of work in microseconds, by component. */
export type CpuCostByComponent = Readonly<Record<string, number>>;

/**
 * Starts measuring CPU time. The returned function gives the cost per unit since the start.
 * @param readMs cumulative CPU time by component, in milliseconds
 */
export function startCpuMeter(readMs: () => Readonly<Record<string, number>>): (units: number) => CpuCostByComponent {
  const before = readMs();
  const usEach = (ms: number, units: number): number => Number(((ms * 1000) / units).toPrecision(3));
  return (units) =>
    Object.fromEntries(Object.entries(readMs()).map(([part, ms]) => [part, usEach(ms - (before[part] ?? 0), units)]));
}

export function formatCpuCost(cost: CpuCostByComponent): string {
  return Object.entries(cost)
    .map(([part, us]) => `${part.replaceAll('_', ' ')} ${us}`)
    .join(', ');
}
