import { randomInt } from 'node:crypto';
import { runMain } from '../../runtime/process/failure.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { printReport } from '../../testbed/report/report.ts';
import { parseFuzzOptions } from './fuzz-options.ts';
import { fuzzParsers } from './fuzz-parsers.ts';
import { formatFinding, buildFuzzReport } from './fuzz-report.ts';
import { FUZZ_TARGETS } from './targets.ts';

/** Fuzzes every parser. Only the result goes to stdout. */
await runMain(async () => {
  const names = FUZZ_TARGETS.map(({ name }) => name);
  const { cases, seed = randomInt(2 ** 31), only, json } = parseFuzzOptions(process.argv, names);
  const targets = FUZZ_TARGETS.filter(({ name }) => only === undefined || name === only);
  const stop = createShutdownSignal();
  const startedMs = performance.now();
  const onDone = (name: string, count: number, findings: number) => {
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    console.error(`${findings === 0 ? 'ok    ' : 'FAILED'} ${name} (${count} cases, ${seconds} s)`);
  };
  const result = await fuzzParsers(targets, { cases, seed, stop, onDone });
  for (const finding of result.findings) console.error(formatFinding(finding));
  const report = buildFuzzReport(result, seed, Math.ceil(process.resourceUsage().maxRSS / 1024));
  return printReport(report, json, stop);
});
