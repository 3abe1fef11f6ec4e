import type { Report } from '../../../testbed/report/report.ts';
import { median, round } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { startBenchApi } from '../bench-api.ts';
import { measureCrowd, type CrowdResult } from './crowd.ts';

/** The p99 of a single crowd varies too much for a limit. */
const STARTS = 5;

/** The crowd just after a start, and the next one. */
type Start = Readonly<Record<'first' | 'again', CrowdResult>>;

/** Starts this build and a release in turn, and compares the medians of their crowds' p99. */
export async function compareCrowdLatency(
  stack: Stack,
  releaseTree: string,
): Promise<Partial<Report> & { readonly failures: readonly string[] }> {
  const own: Start[] = [];
  const release: Start[] = [];
  for (let count = 0; count < STARTS; count += 1) {
    own.push(await measureStart(stack, `api-${count}`));
    release.push(await measureStart(stack, `api-release-${count}`, releaseTree));
  }
  const compare = (crowd: keyof Start) => {
    const ownMs = own.map((start) => Math.round(start[crowd].p99Ms));
    const releaseMs = release.map((start) => Math.round(start[crowd].p99Ms));
    return {
      ratio: round(median(ownMs) / median(releaseMs), 2),
      text: `p99 ${ownMs.join(', ')} ms; earlier release ${releaseMs.join(', ')} ms`,
    };
  };
  const first = compare('first');
  const again = compare('again');
  return {
    fields: { p99_ratio_to_release: first.ratio, again_p99_ratio_to_release: again.ratio },
    lines: [`after a start   ${first.text}`, `  again         ${again.text}`],
    failures: [...own, ...release].flatMap((start) => [...start.first.failures, ...start.again.failures]),
  };
}

async function measureStart(stack: Stack, name: string, tree?: string): Promise<Start> {
  await using api = await startBenchApi(stack, { name, tree });
  const first = await measureCrowd(api);
  return { first, again: await measureCrowd(api) };
}
