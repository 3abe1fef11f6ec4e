import { connectAsync } from 'mqtt';
import { withClasses } from '../../../testbed/report/figures.ts';
import { GatewaySite } from '../../../testbed/stack/gateway-site.ts';
import { findFreeUdpPort, FRAMES_PER_S, SAMPLES_PER_FRAME, ShakeSender } from './shake-stations.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { referenceSignatures } from '../calibration.ts';
import { readCpuMs } from '../process-cost.ts';
import { MAX_MEMORY_MB, openBroker, playFrames, readPeakMemoryMb, type GatewayStage } from './gateway-stage.ts';

const SLOW_SENSORS = 500;
const SLOW_INTERVAL_S = 10;
const SLOW_METRICS = 3;
const SHAKES = 10;
const CHANNELS = ['EHZ', 'ENE', 'ENN', 'ENZ'];
const DURATION_S = 30;
/** CPU time a second: a quarter of a core of the reference machine. */
const MAX_SIGNATURES_PER_S = referenceSignatures(250);

const noise = () => Array.from({ length: SAMPLES_PER_FRAME }, () => 16_000 + Math.round(Math.random() * 800));

/** Memory and CPU time under a steady load, while the console shows the gateway's page. */
export async function measureFootprint(stage: GatewayStage): Promise<Report> {
  const { calibration } = stage;
  await using broker = await openBroker(stage, 'footprint-broker');
  const port = await findFreeUdpPort();
  const inputs = ['--mqtt', broker.url, '--shake-port', `${port}`, '--ingest-url', stage.ingestUrl];
  await using site = await GatewaySite.open(stage, 'town', inputs);
  const client = await connectAsync(broker.url, { reconnectPeriod: 0 });
  const shakes = await Promise.all(Array.from({ length: SHAKES }, (_, index) => ShakeSender.open(100 + index, port)));
  const ids = Array.from({ length: SLOW_SENSORS }, (_, id) => id);
  const sendSlow = (id: number) => {
    const event = { model: 'Nexus-TH', id, channel: 1, battery_ok: 1, temperature_C: 4 + Math.random(), humidity: 60 };
    client.publish('rtl_433/town/events', JSON.stringify(event), { qos: 1 });
  };
  const sendShakes = (timeS: number) => {
    for (const shake of shakes) shake.send(timeS, Object.fromEntries(CHANNELS.map((channel) => [channel, noise()])));
  };
  try {
    await site.adopt(
      [
        ...ids.map((id) => ({ sensor: `Nexus-TH-1-${id}` })),
        ...shakes.map(({ sensor }) => ({ sensor, model: 'RS4D' })),
      ],
      () => Promise.resolve([ids.forEach(sendSlow), sendShakes(Date.now() / 1000)]),
    );
    const { pid } = site.running;
    const [cpuBeforeMs, startMs] = [readCpuMs(pid), performance.now()];
    const framesPerRound = SLOW_INTERVAL_S * FRAMES_PER_S;
    await playFrames(DURATION_S * FRAMES_PER_S, stage.stop, (frame, timeS) => {
      sendShakes(timeS);
      for (const id of ids) if (id % framesPerRound === frame % framesPerRound) sendSlow(id);
      if (frame % (2 * FRAMES_PER_S) === 0) void site.details();
    });
    const readings = DURATION_S * (SHAKES * CHANNELS.length * 100 + (SLOW_SENSORS * SLOW_METRICS) / SLOW_INTERVAL_S);
    // Adoption sends each slow sensor's last values too.
    await site.reaches('gateway_readings_sent_total', readings + SLOW_SENSORS * SLOW_METRICS);
    const cores = Number(((readCpuMs(pid) - cpuBeforeMs) / (performance.now() - startMs)).toFixed(3));
    const fields = {
      footprint_readings: readings,
      footprint_cores: cores,
      footprint_peak_mb: readPeakMemoryMb(pid),
      footprint_signatures_per_s: calibration.toSignatures(cores * 1000),
      ...calibration.fields,
    };
    const maxCores = Math.floor(calibration.toMs(MAX_SIGNATURES_PER_S)) / 1000;
    const regression = { footprint_cores: { atMost: maxCores }, footprint_peak_mb: { atMost: MAX_MEMORY_MB } };
    const line = `Footprint: ${SLOW_SENSORS} sensors every ${SLOW_INTERVAL_S} s and ${SHAKES} Shakes 4D for ${DURATION_S} s`;
    return withClasses({ fields, lines: [line] }, { regression });
  } finally {
    await client.endAsync();
  }
}
