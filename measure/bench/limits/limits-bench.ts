import { randomBytes } from 'node:crypto';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { localAddressOf } from '../../../firmware-sim/transport/local-address.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { INGEST_WARM_UP_MS } from '../../../testbed/load/closed-loop.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { startThread } from '../../../testbed/load/thread.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, round } from '../../../testbed/report/statistics.ts';
import { atLeast } from '../../../testbed/report/thresholds.ts';
import { openRedisStack, loadBenchIngestConfig, readLongestFsyncMs } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { startCpuMeter } from '../cost-by-part.ts';
import { startIngest } from '../ingest/benched-ingest.ts';
import { readCpuMs, readMachineCpuMs } from '../process-cost.ts';
import { reportFields } from '../report-fields.ts';
import type { FloodCommands, FloodSender } from './flood-thread.ts';

const DEVICES = 1000;
const CONNECTIONS = 100;
const CAPACITY_WINDOW_MS = 5000;
/** Upper bound on the capacity of one event loop, which limits how many requests are pre-signed. */
const MAX_PER_S = 45_000;
const DURATION_S = 20;
const FLOOD_CONNECTIONS = 256;
/** Guessed API keys per flood connection. */
const GUESSES = 64;
const MIN_ACCEPTED_SHARE = 0.99;
const CLASSES = {
  correctness: { honest_accepted_share: {} },
  information: { honest_p99_signatures: { atMost: referenceSignatures(100) } },
};

/**
 * Four equal groups: bad signatures with a valid API key, and guessed API keys, each from addresses of their own and
 * from those of the legitimate devices. An address with legitimate devices is never blocked as a whole.
 */
function createFloodSender(valid: Buffer, index: number): FloodSender {
  const badSignature = `Signature: sig1=:${Buffer.alloc(64, 7).toString('base64')}:`;
  const forged = valid.toString('latin1').replace(/Signature: sig1=:[^:]*:/, badSignature);
  const guess = (): string => forged.replace(/X-API-Key: \S+/, `X-API-Key: ${createApiKey(randomBytes).text}`);
  const requests = index % 2 === 0 ? [forged] : Array.from({ length: GUESSES }, guess);
  return {
    localAddress: localAddressOf(index % 4 < 2 ? CONNECTIONS + index : index % CONNECTIONS),
    requests: requests.map((text) => Buffer.from(text, 'latin1')),
  };
}

export async function runLimitsBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  const config = loadBenchIngestConfig();
  const [compromised, ...devices] = createBenchFleet(DEVICES + 1);
  if (compromised === undefined) throw new Error('a fleet without a device');
  await using stack = await openRedisStack(context);
  const ingest = await startIngest(stack, [compromised, ...devices], stop);
  const { port, pids } = ingest;
  const sign = (requests: number) => ingest.sign(CONNECTIONS, requests, devices);

  progress('measuring the capacity without a flood');
  const maxPerS = Math.min(MAX_PER_S, config.verify.threads * calibration.toSignatures(1000));
  const { acceptedPerS: capacityPerS } = await ingest.saturate({
    warmUpMs: INGEST_WARM_UP_MS,
    windowMs: CAPACITY_WINDOW_MS,
    requests: await sign((maxPerS * (INGEST_WARM_UP_MS + CAPACITY_WINDOW_MS)) / 1000),
  });

  const perS = Math.round(capacityPerS / 2);
  progress(`${perS} legitimate requests a second for ${DURATION_S} s, and a flood on ${FLOOD_CONNECTIONS} connections`);
  const requests = await sign(perS * DURATION_S);
  const [valid = []] = await ingest.sign(1, FLOOD_CONNECTIONS, [compromised]);
  const senders = valid.map(createFloodSender);
  await using flood = await startThread<FloodCommands>('flood-thread', import.meta.url, { port, senders });
  const startMs = performance.now();
  const readUsPer = startCpuMeter(() => ({
    machine: readMachineCpuMs(),
    ...mapValues({ ...pids, generator: process.pid }, readCpuMs),
  }));
  // Ingest is warm already, so the start of the flood counts towards the latency.
  const load = await runPacedLoad({ connect: overHttp(port), requests, perS, stop });
  const cores = readUsPer((performance.now() - startMs) * 1000);
  const flooded = await flood.call('stop');

  const elsewhere = Math.max(0, cores.machine - cores.ingest - cores.redis - cores.generator);
  const share = load.accepted / load.due;
  const p99Ms = load.sinceDue.percentileMs(99);
  const statuses = [...flooded.statuses].map(([status, count]) => `${status}: ${count}`).join(', ');
  const fields = {
    capacity_per_s: Math.round(capacityPerS),
    honest_per_s: perS,
    honest_accepted_share: round(share, 4),
    honest_p99_ms: round(p99Ms, 3),
    honest_p99_signatures: calibration.toSignatures(p99Ms),
    ...calibration.fields,
    flood_per_s: Math.round(flooded.perS),
    cores_ingest: round(cores.ingest, 2),
    cores_flood_generator: round(flooded.cores, 2),
    cores_elsewhere: round(elsewhere, 2),
    fsync_longest_ms: await readLongestFsyncMs(stack.redis),
  };
  const lines = [
    `${load.accepted} of ${load.due} legitimate requests accepted; the flood got ${statuses}`,
    `cores of Redis: ${cores.redis.toFixed(2)}; of the legitimate load: ${(cores.generator - flooded.cores).toFixed(2)}`,
  ];
  const problems = [
    ...atLeast('honest_accepted_share', share, MIN_ACCEPTED_SHARE),
    ...(flooded.statuses.has(202) ? ['a request of the flood was accepted'] : []),
    ...[...load.rejected].map(([status, count]) =>
      status === 0 ? `${count} legitimate requests got no response` : `${count} legitimate requests got ${status}`,
    ),
  ];
  return reportFields({ fields, lines, problems }, CLASSES);
}
