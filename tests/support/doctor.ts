import assert from 'node:assert/strict';
import { z } from 'zod';
import { runTelltale, type CommandPlace } from './command-line.ts';
import { ManualClock } from './manual-clock.ts';
import type { ServiceSettings } from './process.ts';

const resultSchema = z.strictObject({
  ok: z.boolean(),
  checks: z.array(
    z.strictObject({
      check: z.string(),
      level: z.enum(['ok', 'warning', 'problem']),
      found: z.string(),
      fix: z.string().optional(),
    }),
  ),
});
export type Diagnosis = z.infer<typeof resultSchema>;

/**
 * What doctor says, whose exit code has to agree with it.
 *
 * @param place for a doctor that is a process of its own
 */
export async function diagnose(settings: ServiceSettings, place?: CommandPlace): Promise<Diagnosis> {
  const { code, stdout, stderr } = await runTelltale(['doctor', '--json'], settings, place);
  assert.equal(stderr, '');
  const diagnosis = resultSchema.parse(JSON.parse(stdout));
  assert.equal(code, diagnosis.ok ? 0 : 1, stdout);
  return diagnosis;
}

/** For stores on which no worker runs: fast-forwards the seconds for which doctor waits for one. */
export async function diagnoseWithoutWorker(settings: ServiceSettings): Promise<Diagnosis> {
  using clock = new ManualClock('performance.now');
  const timer = setInterval(() => clock.advance(10_000), 100);
  return await diagnose(settings).finally(() => clearInterval(timer));
}

/** The one finding of a check, with its fix. */
export function assertFinds(
  { checks }: Diagnosis,
  check: string,
  level: 'warning' | 'problem',
  { found, fix }: { readonly found: RegExp; readonly fix: RegExp },
): void {
  const findings = checks.filter((each) => each.check === check && each.level === level);
  const [finding] = findings.filter((each) => found.test(each.found));
  assert.ok(finding !== undefined, `${check} does not find ${found.source}: ${JSON.stringify(checks)}`);
  assert.match(finding.fix ?? '', fix);
}
