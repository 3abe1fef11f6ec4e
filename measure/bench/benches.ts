import { CommandFailure } from '../../runtime/process/failure.ts';
import type { Bench } from './bench.ts';
import { runAlertLatency } from './alerts/alert-latency-bench.ts';
import { runAssociationBench } from './association/association-bench.ts';
import { DEVICES, ALERTS_PER_S, runConsole } from './console/console-bench.ts';
import { runApiBench } from './api/api-bench.ts';
import { runAccelerometers } from './detection/accelerometers-bench.ts';
import { runDetection } from './detection/detection-bench.ts';
import { runDetectionDegraded } from './detection/detection-degraded-bench.ts';
import { runDetectionLive } from './detection/detection-live-bench.ts';
import { runDetectionReal } from './detection/detection-real-bench.ts';
import { runRupturesBench } from './detection/ruptures-bench.ts';
import { runSeeds } from './detection/seeds-bench.ts';
import { runTownEarthquakesBench } from './detection/town-earthquakes-bench.ts';
import { runErasureBench } from './erasure/erasure-bench.ts';
import { runExportBench } from './export/export-bench.ts';
import { runMiniseedBench } from './export/miniseed-bench.ts';
import { runReportBench } from './export/report-bench.ts';
import { runFalseAlerts } from './false-alerts/false-alerts-bench.ts';
import { SOCKETS, runFanOut } from './fan-out/fan-out-bench.ts';
import { runGates } from './gates/gates-bench.ts';
import { runGatewayBench } from './gateway/gateway-bench.ts';
import { runGroundMotion } from './ground-motion/ground-motion-bench.ts';
import { runGrowthBench } from './growth/growth-bench.ts';
import { runHealthBench } from './health/health-bench.ts';
import { runIngestBench } from './ingest/ingest-bench.ts';
import { runInstall } from './install/install-bench.ts';
import { runMqttBench } from './mqtt/mqtt-bench.ts';
import { runLimitsBench } from './limits/limits-bench.ts';
import { runPathBench } from './path/path-bench.ts';
import { runPeers } from './peers/peers-bench.ts';
import { runPersistBench } from './persist/persist-bench.ts';
import { runReadingsFileBench } from './rules/readings-file-bench.ts';
import { runRequestsBench } from './requests/requests-bench.ts';
import { runRulesBench } from './rules/rules-bench.ts';
import { runRv32Bench } from './rv32/rv32-bench.ts';
import { runScrapeBench } from './scrape/scrape-bench.ts';
import { runSequences } from './sequences/sequences-bench.ts';
import { runSeriesBench } from './series/series-bench.ts';
import { runOutageBench } from './outage/outage-bench.ts';
import { runSitesBench } from './sites/sites-bench.ts';
import { runSizingBench } from './sizing/sizing-bench.ts';
import { runSmallBench } from './small/small-bench.ts';
import { runUnitCost } from './unit-cost/unit-cost-bench.ts';
import { runMetersBench } from './meters/meters-bench.ts';
import { runVoidsBench } from './voids/voids-bench.ts';
import { runWaveformsBench } from './waveforms/waveforms-bench.ts';

const BENCH_BY_NAME: Readonly<Record<string, Omit<Bench, 'name'>>> = {
  gates: {
    description: 'the main path beside the previous release: ingest, storage, rules, alerts, fan-out and idle cost',
    hasCases: true,
    run: runGates,
  },
  ingest: {
    description: 'signed readings from request to durable log, against the verify rate of one core',
    run: runIngestBench,
  },
  limits: {
    description: 'legitimate devices at half the measured capacity, during a flood of bad signatures and API keys',
    run: runLimitsBench,
  },
  mqtt: { description: 'signed packs from publish to receipt, against HTTP', run: runMqttBench },
  persist: {
    description: 'a full log into the real schema by one worker, against COPY of the same rows',
    run: runPersistBench,
  },
  detection: {
    description: 'forty simulated minutes of a network, with quakes and disturbances, in virtual time',
    run: runDetection,
  },
  'detection-real': {
    description: 'recorded earthquakes of a real network through the rules, in virtual time (--data)',
    run: runDetectionReal,
  },
  'detection-degraded': {
    description: 'the same recordings with missing, noisy and faulty sensors, and after other earthquakes (--data)',
    hasCases: true,
    run: runDetectionDegraded,
  },
  accelerometers: {
    description: 'recorded earthquakes with the noise and resolution of four MEMS accelerometers added (--data)',
    run: runAccelerometers,
  },
  seeds: {
    description: 'how much the early magnitude of recorded towns differs between three seeds of the sampler (--data)',
    hasCases: true,
    run: runSeeds,
  },
  'detection-live': {
    description: 'one recorded earthquake in real time, through the whole platform to a subscriber (--data)',
    run: runDetectionLive,
  },
  ruptures: {
    description: 'a simulated M7.8 that breaks 300 km of fault, one way and both ways, in virtual time',
    run: runRupturesBench,
  },
  sequences: {
    description: 'foreshocks, aftershocks and overlapping earthquakes, in virtual time (--data adds recorded ones)',
    hasCases: true,
    run: runSequences,
  },
  'town-earthquakes': {
    description: 'simulated small earthquakes under six stations, and distant ones, on rock and on soft ground',
    run: runTownEarthquakesBench,
  },
  'false-alerts': {
    description: 'knocks, faulty sensors, trains and other local vibration, which must raise no alert, in virtual time',
    hasCases: true,
    run: runFalseAlerts,
  },
  association: {
    description: 'whether one core keeps up with an M6.5 under 1,000 to 10,000 stations, in virtual time',
    hasCases: true,
    run: runAssociationBench,
  },
  'ground-motion': {
    description: "the simulator's peak acceleration and displacement against recorded earthquakes (--data)",
    run: runGroundMotion,
  },
  'alert-latency': {
    description: 'from a reading to its alert at 2,000 readings/s, with PostgreSQL and without',
    run: runAlertLatency,
  },
  rules: {
    description:
      '10 and 1,000 rules over readings of 10,000 devices: cost grows with those that apply; a formula against a threshold',
    run: runRulesBench,
  },
  'readings-file': {
    description:
      'duration of a backtest of a logger’s file, of ten times that file, and of refusing one over the limit',
    run: runReadingsFileBench,
  },
  series: {
    description: 'the current values of 100,000 devices: their size in Redis, and what a rule edit costs other alerts',
    run: runSeriesBench,
  },
  sites: {
    description: 'saving a limit, and listing devices, with 10,000 devices, 500 sites and 5,000 exceptions',
    run: runSitesBench,
  },
  outage: {
    description: 'the messages about an outage of 10,000 devices, and what it costs another alert',
    run: runOutageBench,
  },
  erasure: {
    description: 'what erasing a device with ten million readings costs other alerts',
    run: runErasureBench,
  },
  voids: {
    description: 'charts with 100 voids, and without any beside the previous release',
    run: runVoidsBench,
  },
  meters: {
    description: "a meter's year by month beside its chart, and Home with 10,000 meters beside the previous release",
    run: runMetersBench,
  },
  scrape: {
    description: "Prometheus' scrape of the values of 10,000 devices, and what it costs alerts",
    run: runScrapeBench,
  },
  fanout: {
    description: `alerts to ${SOCKETS.toLocaleString('en')} sockets, against a loop over the package ws`,
    run: runFanOut,
  },
  'unit-cost': {
    description: 'CPU, memory and disk cost per message, reading and device, by component; no targets',
    run: runUnitCost,
  },
  path: {
    description: 'maximum end-to-end throughput, behaviour at twice that load, and a naive baseline',
    run: runPathBench,
  },
  waveforms: {
    description: 'throughput, storage size and detection lag of 100 Hz accelerometers, with chunks on and off',
    run: runWaveformsBench,
  },
  peers: {
    description: "a town's load on Telltale, Node-RED with InfluxDB, VictoriaMetrics and a bare server",
    run: runPeers,
  },
  small: {
    description: 'the time to an alert beside a busy console or a report, with "start --small" and without',
    run: runSmallBench,
  },
  sizing: {
    description: 'cores and memory of ingest, worker, Redis and PostgreSQL for fleets of several sizes',
    run: runSizingBench,
  },
  growth: {
    description: 'unit costs as devices, rules, subscribers and stored readings grow; updates the docs',
    run: runGrowthBench,
  },
  console: {
    description: `Home and the map with ${DEVICES} devices, the cost of ten open consoles, and what ${ALERTS_PER_S} alerts a second do to the map's frames (overview), and a busy month of alerts (timeline), in Chromium`,
    hasCases: true,
    run: runConsole,
  },
  api: {
    description:
      '500 concurrent requests (crowd), a device with 10 million readings (history), and the demo (embedded)',
    hasCases: true,
    run: runApiBench,
  },
  requests: {
    description: 'searches of 10 million requests, and days that are dropped meanwhile',
    run: runRequestsBench,
  },
  export: {
    description: 'memory of exporting 10 million readings against 1 million, and alert latency meanwhile',
    run: runExportBench,
  },
  miniseed: {
    description: 'processor time and memory of exporting a day of one 100 Hz station as miniSEED',
    run: runMiniseedBench,
  },
  report: {
    description: 'duration of a year’s report for 50 probes against a month’s, and alert latency meanwhile',
    run: runReportBench,
  },
  health: {
    description:
      'CPU time of the health model with 10,000 devices and 1,000 rules, in the service, Redis and PostgreSQL',
    run: runHealthBench,
  },
  gateway: {
    description:
      "a gateway's memory and CPU, its delay of an earthquake warning, its recovery from a three-day outage, and its largest batches",
    hasCases: true,
    run: runGatewayBench,
  },
  rv32: {
    description: "code size, RAM and instructions of the C library and seismic node on the ESP32-C3's instruction set",
    run: runRv32Bench,
  },
  install: {
    description: "installs the package from a tarball and from the last commit, and waits for the demo's warning",
    run: runInstall,
  },
};

export const BENCHES: readonly Bench[] = Object.entries(BENCH_BY_NAME).map(([name, bench]) => ({ name, ...bench }));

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
