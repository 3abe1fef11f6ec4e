import { median } from '../../testbed/report/statistics.ts';

/** The median time of each piece of work, which gets the number of its turn. The first `warmUp` turns do not count. */
export async function timeInTurns(
  works: readonly ((turn: number) => Promise<unknown>)[],
  { warmUp, rounds }: { readonly warmUp: number; readonly rounds: number },
): Promise<number[]> {
  const times = works.map((): number[] => []);
  for (let turn = 0; turn < warmUp + rounds; turn += 1) {
    for (const [index, work] of works.entries()) {
      const startedMs = performance.now();
      await work(turn);
      if (turn >= warmUp) times[index]?.push(performance.now() - startedMs);
    }
  }
  return times.map((each) => median(each));
}
