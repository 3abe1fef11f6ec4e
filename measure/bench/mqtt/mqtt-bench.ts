import { mqttTopics } from '../../../contracts/protocol/mqtt-topics.ts';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { JwsSigner } from '../../../firmware-sim/envelope/jws-signer.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createBenchFleet, createBenchPack } from '../../../testbed/load/bench-fleet.ts';
import { INGEST_WARM_UP_MS } from '../../../testbed/load/closed-loop.ts';
import { encodePublish, overMqtt } from '../../../testbed/load/mqtt-connection.ts';
import { devicesOfConnection, presign, type SupplyOptions } from '../../../testbed/load/sign-requests.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openRedisStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { startIngest } from '../ingest/benched-ingest.ts';
import { readCpuMs } from '../process-cost.ts';
import { roundCpuCost, startCpuMeter } from '../cost-by-part.ts';
import { reportFields } from '../report-fields.ts';

const DEVICES = 1000;
const HTTP_CONNECTIONS = 64;
const CLIENTS = 16;
/** In-flight messages per client; the total equals the HTTP load's concurrency. */
const MAX_IN_FLIGHT = 4;
const WINDOW = { warmUpMs: INGEST_WARM_UP_MS, windowMs: 8000 };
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

export async function runMqttBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const devices = createBenchFleet(DEVICES);
  await using stack = await openRedisStack(context, { broker: true });
  const ingest = await startIngest(stack, devices, stop);
  const seconds = (WINDOW.warmUpMs + WINDOW.windowMs) / 1000;

  progress(`HTTP: signing, then ${seconds} s of load`);
  // The requests are not kept, so that they can be garbage-collected before the MQTT packs are signed.
  const http = await ingest
    .sign(HTTP_CONNECTIONS, MAX_PER_S.http * seconds)
    .then((requests) => ingest.saturate({ ...WINDOW, requests }));
  const entriesOfHttp = await ingest.countEntries();

  progress('the same over MQTT');
  const requests = await signForMqtt(devices, { connections: CLIENTS, requests: MAX_PER_S.mqtt * seconds, stop });
  const idsOf = (client: number) => devicesOfConnection(devices, client, CLIENTS).map(({ id }) => id);
  const brokerCostOf = startCpuMeter(() => ({ broker: readCpuMs(stack.pidOf('mosquitto')) }));
  const connect = overMqtt(stack.urls.mqttUrl, idsOf, MAX_IN_FLIGHT);
  const mqtt = await ingest.saturate({ ...WINDOW, requests, mayRunOut: true }, connect);
  const entries = (await ingest.countEntries()) - entriesOfHttp;

  const fields = {
    messages_per_s: Math.round(mqtt.acceptedPerS),
    http_per_s: Math.round(http.acceptedPerS),
    ratio: round(mqtt.acceptedPerS / http.acceptedPerS, 3),
    us_per_message: roundCpuCost({ ...mqtt.cost, ...brokerCostOf(mqtt.accepted) }),
    us_per_message_http: roundCpuCost(http.cost),
  };
  const problems = [
    ...[...mqtt.failures, ...http.failures].map(([code, count]) => `${count} were not accepted: ${code}`),
    ...unless(entries === mqtt.accepted, `${mqtt.accepted} receipts of acceptance, ${entries} entries in the log`),
  ];
  return reportFields({ fields, problems, warnings: unless(!mqtt.ranOut, 'the signed packs ran out') }, CLASSES);
}
