import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { readRecordedDataset } from '../detection/network-folder.ts';
import { findCompiledTree } from '../find-compiled-tree.ts';
import { MAX_NETWORKS, placeSensors } from '../path/sensor-networks.ts';
import { measureStoredBytesPerSample } from './recorded-size.ts';
import { measureRuleCost } from './rule-cpu-cost.ts';
import { measureStorage, switchChunks } from './sample-storage.ts';
import { findShakingCapacity } from './shaking-capacity.ts';
import {
  withWaveformLoad,
  findSustainedLoad,
  probeCapacity,
  measureCatchUpSeconds,
  type SustainedLoadResult,
  type WaveformLoadContext,
} from './sustained-load.ts';
import { buildWaveformsReport } from './waveforms-report.ts';

const DEFAULT_SECONDS = 60;
/** Allows for JIT compilation. */
const WARM_UP = { sensors: 100, seconds: 3 };
const FIRST_PROBE_SENSORS = { rows: 200, chunks: 600 };
/** The share of the probed throughput at which the search begins. The probe is short, and nothing shakes in it. */
const FIRST_ATTEMPT_SHARE = 0.7;

export async function runWaveformsBench(context: BenchContext): Promise<Report> {
  const { progress, data, release, seconds = DEFAULT_SECONDS } = context;
  const recordings = data === undefined ? undefined : readRecordedDataset(findOpenEew(data)).quakes;
  const tree = release === undefined ? undefined : findCompiledTree(release);
  const sensors = placeSensors(MAX_NETWORKS);
  progress('cost of the rules for a quiet and a shaking message');
  const ruleCost = measureRuleCost();
  progress(`registering ${sensors.length} accelerometers`);

  const measured = await withWaveformLoad(sensors, context, async (parts) => {
    const { database } = parts.platform;
    progress('probing the throughput with chunks on');
    await switchChunks(parts, true);
    await measureCatchUpSeconds(parts, WARM_UP);
    const probedSensors = await probeCapacity(parts, FIRST_PROBE_SENSORS.chunks);
    const probeStorage = await measureStorage(parts, 0);
    await database.query('TRUNCATE readings, chunks');

    progress('chunks off');
    const acceptedBefore = parts.load.accepted;
    await switchChunks(parts, false);
    const rows = await sustainRows(parts, seconds);
    const rowStorage = await measureStorage(parts, acceptedBefore);
    await database.query('TRUNCATE readings, chunks');

    if (recordings !== undefined) progress('storing the recordings');
    const recordedBytesPerSample = recordings && (await measureStoredBytesPerSample(parts, recordings, sensors));
    return { probedSensors, probeStorage, rows, rowStorage, recordedBytesPerSample, rowsRetried: parts.load.retried };
  });
  progress('searching for the capacity with chunks on');
  const capacity = await findShakingCapacity(context, FIRST_ATTEMPT_SHARE * measured.probedSensors, seconds);
  if (tree !== undefined) progress(`the release in ${release}`);
  const earlier =
    tree === undefined
      ? undefined
      : await withWaveformLoad(sensors, { ...context, tree }, (parts) => sustainRows(parts, seconds));
  return buildWaveformsReport({
    ...measured,
    ...capacity,
    release: earlier,
    ruleCost,
    durable: context.durable === true,
  });
}

async function sustainRows(parts: WaveformLoadContext, seconds: number): Promise<SustainedLoadResult> {
  await measureCatchUpSeconds(parts, WARM_UP);
  return await findSustainedLoad(parts, { capacity: await probeCapacity(parts, FIRST_PROBE_SENSORS.rows), seconds });
}

/** Accepts the folder of the recordings, or one that has it as `openeew`. */
function findOpenEew(data: string): string {
  return existsSync(join(data, 'openeew')) ? join(data, 'openeew') : data;
}
