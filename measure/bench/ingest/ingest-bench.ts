import { availableParallelism } from 'node:os';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { INGEST_WARM_UP_MS } from '../../../testbed/load/closed-loop.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { loadBenchIngestConfig, openRedisStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { combineWindows, startIngest, type LoadWindow } from './benched-ingest.ts';
import { buildIngestBenchReport } from './ingest-report.ts';
import { SignatureVerifyBenchmark } from './signature-verify-benchmark.ts';

const CONNECTIONS = 64;
const DEVICES = 1000;
/**
 * A shared machine's speed varies by a third from minute to minute, so the configurations are measured in interleaved
 * rounds.
 */
const ROUNDS = 6;
const WINDOW_MS = 2000;
/** Time for the connections to open and desynchronise. */
const LATER_WARM_UP_MS = 500;
const VERIFY_SAMPLE_MS = 500;
/**
 * Cap on pre-signed requests per second (600 bytes each). One event loop reaches 42,000 per second without
 * verification.
 */
const MAX_PER_EVENT_LOOP = 45_000;

export async function runIngestBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const config = loadBenchIngestConfig();
  const devices = createBenchFleet(DEVICES);
  const verifyRate = new SignatureVerifyBenchmark();
  verifyRate.sample(VERIFY_SAMPLE_MS);
  await using everysecStack = await openRedisStack(context, { fsync: 'everysec' });
  const everysec = { ingest: await startIngest(everysecStack, devices, stop), windows: new Array<LoadWindow>() };
  await using alwaysStack = await openRedisStack(context, { fsync: 'always' });
  const always = { ingest: await startIngest(alwaysStack, devices, stop), windows: new Array<LoadWindow>() };
  for (let round = 1; round <= ROUNDS; round += 1) {
    progress(
      `round ${round} of ${ROUNDS}: verifying on one core, then appendfsync everysec and always, ${WINDOW_MS / 1000} s each`,
    );
    for (const { ingest, windows } of round % 2 === 0 ? [always, everysec] : [everysec, always]) {
      const warmUpMs = round === 1 ? INGEST_WARM_UP_MS : LATER_WARM_UP_MS;
      const maxPerS = Math.min(MAX_PER_EVENT_LOOP, verifyRate.highestPerS * config.verify.threads);
      const requests = await ingest.sign(CONNECTIONS, (maxPerS * (warmUpMs + WINDOW_MS)) / 1000);
      stop.throwIfAborted();
      verifyRate.sample(VERIFY_SAMPLE_MS);
      windows.push(await ingest.saturate({ requests, warmUpMs, windowMs: WINDOW_MS }));
    }
  }
  return buildIngestBenchReport({
    always: combineWindows(always.windows, await always.ingest.countEntries()),
    everysec: combineWindows(everysec.windows, await everysec.ingest.countEntries()),
    verifyPerS: verifyRate.perS,
    signatureUs: verifyRate.usEach,
    cores: availableParallelism(),
  });
}
