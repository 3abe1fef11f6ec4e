import { availableParallelism } from 'node:os';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { INGEST_WARM_UP_MS } from '../../../testbed/load/closed-loop.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { loadBenchIngestConfig } from '../bench-stack.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { IngestUnderTest, type IngestLoadOptions } from './benched-ingest.ts';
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

async function runIngestBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const config = loadBenchIngestConfig();
  const devices = createBenchFleet(DEVICES);
  const verifyRate = new SignatureVerifyBenchmark();
  verifyRate.sample(VERIFY_SAMPLE_MS);
  const plan: IngestLoadOptions = { devices, shardCount: config.shardCount, connections: CONNECTIONS };
  await using everysec = await IngestUnderTest.open('everysec', plan, context);
  await using always = await IngestUnderTest.open('always', plan, context);
  for (let round = 1; round <= ROUNDS; round += 1) {
    progress(
      `round ${round} of ${ROUNDS}: verifying on one core, then appendfsync everysec and always, ${WINDOW_MS / 1000} s each`,
    );
    for (const benched of round % 2 === 0 ? [always, everysec] : [everysec, always]) {
      const window = {
        warmUpMs: round === 1 ? INGEST_WARM_UP_MS : LATER_WARM_UP_MS,
        windowMs: WINDOW_MS,
        maxPerS: Math.min(MAX_PER_EVENT_LOOP, verifyRate.highestPerS * config.verify.threads),
      };
      const requests = await benched.sign(window);
      stop.throwIfAborted();
      verifyRate.sample(VERIFY_SAMPLE_MS);
      await benched.load(requests, window);
    }
  }
  return buildIngestBenchReport({
    always: await always.measurement(),
    everysec: await everysec.measurement(),
    verifyPerS: verifyRate.perS,
    signatureUs: verifyRate.usEach,
    cores: availableParallelism(),
  });
}

export const ingestBench: Bench = {
  name: 'ingest',
  description: 'signed readings from request to durable log, against the verify rate of one core',
  run: runIngestBench,
};
