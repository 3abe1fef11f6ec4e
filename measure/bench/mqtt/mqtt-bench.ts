import { mqttTopics } from '../../../contracts/protocol/mqtt-topics.ts';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { JwsSigner } from '../../../firmware-sim/envelope/jws-signer.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createBenchFleet, createBenchPack } from '../../../testbed/load/bench-fleet.ts';
import { INGEST_WARM_UP_MS, runClosedLoop, type ClosedLoopOptions } from '../../../testbed/load/closed-loop.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { encodePublish, overMqtt } from '../../../testbed/load/mqtt-connection.ts';
import { countStreamEntries, initShardStreams, writeFleetProjection } from '../../../testbed/load/prepare-log.ts';
import {
  createSignedRequests,
  devicesOfConnection,
  presign,
  type SupplyOptions,
} from '../../../testbed/load/sign-requests.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openRedisStack, loadBenchIngestConfig } from '../bench-stack.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { readCpuMs } from '../process-cost.ts';
import { readIngestCpuMs, roundCpuCost, startCpuMeter, type CpuCostByComponent } from '../cost-by-part.ts';
import { reportFields } from '../report-fields.ts';

const DEVICES = 1000;
const HTTP_CONNECTIONS = 64;
const CLIENTS = 16;
/** In-flight messages per client; the total equals the HTTP load's concurrency. */
const MAX_IN_FLIGHT = 4;
const WINDOW_MS = 8000;
/** Upper bounds on throughput, used to pre-sign enough messages. */
const MAX_PER_S = { http: 15_000, mqtt: 7000 } as const;
const CLASSES = {
  regression: { 'us_per_message.event_loop': {}, 'us_per_message.verification': {} },
  // Equals 3,000 messages a second on the reference machine, where 4,000 are 0.53 of HTTP.
  information: { ratio: { atLeast: 0.4 } },
};

function signForMqtt(devices: readonly FleetDevice[], supply: SupplyOptions): Promise<Buffer[][]> {
  const createdS = Math.floor(Date.now() / 1000);
  return presign(devices, supply, (device) => {
    const signer = new JwsSigner(device);
    return (round, position) => {
      const pack = createBenchPack(device, 1, () => [0, createdS * 1e6 - round * 1000, 9.8]);
      // Start above the nonces of the HTTP load, which uses the same keys.
      const { content } = signer.sign(pack, createdS, firstNonceAfterBoot(createdS) + 2 ** 19 + round);
      return encodePublish(mqttTopics.telemetry(device.id), Buffer.from(content), position);
    };
  });
}

async function runMqttBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const config = loadBenchIngestConfig();
  const devices = createBenchFleet(DEVICES);
  await using stack = await openRedisStack(context, { broker: true });
  await initShardStreams(stack.redis, config.shardCount);
  await writeFleetProjection(stack.redis, devices);
  const ingest = await stack.start('ingest');
  const seconds = (INGEST_WARM_UP_MS + WINDOW_MS) / 1000;
  const pids = { ingest: ingest.pid, redis: stack.pidOf('redis') };

  // The requests are not kept, so that those for HTTP can be garbage-collected before the MQTT packs are signed.
  const measure = async (
    name: string,
    load: Pick<ClosedLoopOptions, 'connect' | 'requests' | 'mayRunOut'>,
    readMs: () => CpuCostByComponent,
  ) => {
    progress(`${name}: ${INGEST_WARM_UP_MS / 1000} s of warm-up, then ${WINDOW_MS / 1000} s`);
    const costOf = startCpuMeter(readMs);
    const result = await runClosedLoop({ ...load, warmUpMs: INGEST_WARM_UP_MS, windowMs: WINDOW_MS, stop });
    return { ...result, cost: roundCpuCost(costOf(result.accepted)) };
  };
  progress('signing requests for HTTP');
  const supply = { connections: HTTP_CONNECTIONS, requests: MAX_PER_S.http * seconds, port: ingest.port, stop };
  const http = await createSignedRequests(devices, supply).then((requests) =>
    measure('HTTP', { connect: overHttp(ingest.port), requests }, () => readIngestCpuMs(pids)),
  );
  const entriesOfHttp = await countStreamEntries(stack.redis, config.shardCount);

  progress('signing packs for MQTT');
  const requests = await signForMqtt(devices, { connections: CLIENTS, requests: MAX_PER_S.mqtt * seconds, stop });
  const idsOf = (client: number) => devicesOfConnection(devices, client, CLIENTS).map(({ id }) => id);
  const readMs = () => ({ ...readIngestCpuMs(pids), broker: readCpuMs(stack.pidOf('mosquitto')) });
  const connect = overMqtt(stack.urls.mqttUrl, idsOf, MAX_IN_FLIGHT);
  const mqtt = await measure('MQTT', { connect, requests, mayRunOut: true }, readMs);
  const entries = (await countStreamEntries(stack.redis, config.shardCount)) - entriesOfHttp;

  const fields = {
    messages_per_s: Math.round(mqtt.acceptedPerS),
    http_per_s: Math.round(http.acceptedPerS),
    ratio: round(mqtt.acceptedPerS / http.acceptedPerS, 3),
    us_per_message: mqtt.cost,
    us_per_message_http: http.cost,
  };
  const problems = [
    ...[...mqtt.failures, ...http.failures].map(([code, count]) => `${count} were not accepted: ${code}`),
    ...unless(entries === mqtt.accepted, `${mqtt.accepted} receipts of acceptance, ${entries} entries in the log`),
  ];
  return reportFields({ fields, problems, warnings: unless(!mqtt.ranOut, 'the signed packs ran out') }, CLASSES);
}

export const mqttBench: Bench = {
  name: 'mqtt',
  description: 'signed packs from publish to receipt, against HTTP',
  run: runMqttBench,
};
