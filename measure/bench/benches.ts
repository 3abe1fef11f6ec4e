import { CommandFailure } from '../../runtime/process/failure.ts';
import type { Bench } from './bench.ts';
import { alertLatencyBench } from './alerts/alert-latency-bench.ts';
import { associationBench } from './association/association-bench.ts';
import { consoleBench } from './console/console-bench.ts';
import { apiBench } from './api/api-bench.ts';
import { accelerometersBench } from './detection/accelerometers-bench.ts';
import { detectionBench } from './detection/detection-bench.ts';
import { detectionDegradedBench } from './detection/detection-degraded-bench.ts';
import { detectionLiveBench } from './detection/detection-live-bench.ts';
import { detectionRealBench } from './detection/detection-real-bench.ts';
import { rupturesBench } from './detection/ruptures-bench.ts';
import { seedsBench } from './detection/seeds-bench.ts';
import { townEarthquakesBench } from './detection/town-earthquakes-bench.ts';
import { exportBench } from './export/export-bench.ts';
import { miniseedBench } from './export/miniseed-bench.ts';
import { reportBench } from './export/report-bench.ts';
import { falseAlertsBench } from './false-alerts/false-alerts-bench.ts';
import { fanOutBench } from './fan-out/fan-out-bench.ts';
import { gatesBench } from './gates/gates-bench.ts';
import { gatewayBench } from './gateway/gateway-bench.ts';
import { groundMotionBench } from './ground-motion/ground-motion-bench.ts';
import { growthBench } from './growth/growth-bench.ts';
import { healthBench } from './health/health-bench.ts';
import { ingestBench } from './ingest/ingest-bench.ts';
import { installBench } from './install/install-bench.ts';
import { mqttBench } from './mqtt/mqtt-bench.ts';
import { limitsBench } from './limits/limits-bench.ts';
import { endToEndBench } from './path/path-bench.ts';
import { peersBench } from './peers/peers-bench.ts';
import { persistBench } from './persist/persist-bench.ts';
import { readingsFileBench } from './rules/readings-file-bench.ts';
import { requestsBench } from './requests/requests-bench.ts';
import { rulesBench } from './rules/rules-bench.ts';
import { rv32Bench } from './rv32/rv32-bench.ts';
import { scrapeBench } from './scrape/scrape-bench.ts';
import { sequencesBench } from './sequences/sequences-bench.ts';
import { seriesBench } from './series/series-bench.ts';
import { sizingBench } from './sizing/sizing-bench.ts';
import { smallBench } from './small/small-bench.ts';
import { unitCostBench } from './unit-cost/unit-cost-bench.ts';
import { waveformsBench } from './waveforms/waveforms-bench.ts';

export const BENCHES: readonly Bench[] = [
  gatesBench,
  ingestBench,
  limitsBench,
  mqttBench,
  persistBench,
  detectionBench,
  detectionRealBench,
  detectionDegradedBench,
  accelerometersBench,
  seedsBench,
  detectionLiveBench,
  rupturesBench,
  sequencesBench,
  townEarthquakesBench,
  falseAlertsBench,
  associationBench,
  groundMotionBench,
  alertLatencyBench,
  rulesBench,
  readingsFileBench,
  seriesBench,
  scrapeBench,
  fanOutBench,
  unitCostBench,
  endToEndBench,
  waveformsBench,
  peersBench,
  smallBench,
  sizingBench,
  growthBench,
  consoleBench,
  apiBench,
  requestsBench,
  exportBench,
  miniseedBench,
  reportBench,
  healthBench,
  gatewayBench,
  rv32Bench,
  installBench,
];

/** @throws CommandFailure if there is no such bench, or if it has no cases for `only` to select */
export function findBench(name: string | undefined, only?: string): Bench {
  const found = BENCHES.find((bench) => bench.name === name);
  if (found !== undefined) {
    if (only === undefined || found.hasCases) return found;
    const withCases = BENCHES.filter(({ hasCases }) => hasCases).map((bench) => bench.name);
    throw new CommandFailure(`"${name}" has no cases to select. --only is for: ${withCases.join(', ')}`);
  }
  const known = BENCHES.map((bench) => bench.name).join(', ');
  throw new CommandFailure(
    name === undefined ? `Name a bench. One of: ${known}` : `There is no bench "${name}". One of: ${known}`,
  );
}
