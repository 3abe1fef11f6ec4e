import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { BenchOptions } from '../bench-options.ts';
import { findDatasets, readRecordedDataset } from '../detection/network-folder.ts';

export interface PlannedRun {
  readonly bench: string;
  /** Name of the folder of recordings, if the run has one. */
  readonly dataset?: string;
  readonly args: readonly string[];
  /** Why the bench cannot run. */
  readonly skipped?: string;
}

const NEED_DATA = [
  'detection-real',
  'detection-degraded',
  'accelerometers',
  'seeds',
  'detection-live',
  'ground-motion',
];
const TAKE_RELEASE = ['api', 'peers', 'sites', 'waveforms'];
const SINGLE_BENCH_OPTIONS = [
  'rules',
  'baseline',
  'place',
  'only',
  'rows',
  'readings',
  'embedded',
  'seconds',
  'side',
  'load',
] as const;

/** Plans the runs of `all`. `--data` is one dataset, or a folder of datasets. */
export function planRuns(benches: readonly string[], options: BenchOptions): PlannedRun[] {
  const { data, release, durable, strict } = options;
  const unsupported = SINGLE_BENCH_OPTIONS.find((name) => options[name] !== undefined);
  if (unsupported !== undefined) {
    throw new CommandFailure(`"all" does not take --${unsupported}. Name a single bench to use it.`);
  }
  const datasets = data === undefined ? [] : requireDatasets(data);
  return benches.flatMap((bench): PlannedRun[] => {
    const args = [
      ...[bench, '--json', ...(durable ? [] : ['--no-durable'])],
      ...(strict ? ['--strict'] : []),
      ...(release !== undefined && TAKE_RELEASE.includes(bench) ? ['--release', release] : []),
    ];
    // Its limits are for the recordings of several networks together.
    if (bench === 'sequences' && data !== undefined) return [{ bench, args: [...args, '--data', data] }];
    const folders = chooseDatasets(bench, datasets);
    if (folders.length > 0) {
      return folders.map((folder) => ({ bench, dataset: basename(folder), args: [...args, '--data', folder] }));
    }
    return [{ bench, args, ...(NEED_DATA.includes(bench) && { skipped: 'needs recorded earthquakes: add --data' }) }];
  });
}

function requireDatasets(data: string): readonly string[] {
  const datasets = findDatasets(data).filter((folder) => existsSync(join(folder, 'events.json')));
  if (datasets.length > 0) return datasets;
  throw new CommandFailure(
    `Neither ${data} nor a folder in it has an events.json. Give --data a folder of recordings.`,
  );
}

/** The datasets behind the bench's figures in the manual. */
function chooseDatasets(bench: string, datasets: readonly string[]): readonly string[] {
  if (bench === 'detection-real') return datasets;
  if (bench === 'gateway') return datasets.filter((folder) => existsSync(join(folder, 'pleasant_hill_2019.jsonl.gz')));
  if (bench !== 'waveforms' && !NEED_DATA.includes(bench)) return [];
  const withEarthquakes = datasets.filter((folder) =>
    readRecordedDataset(folder).quakes.some(({ expectsSilence }) => !expectsSilence),
  );
  if (bench === 'ground-motion') return withEarthquakes;
  const openEew = withEarthquakes.filter((folder) => basename(folder) === 'openeew');
  return openEew.length > 0 ? openEew : withEarthquakes.slice(0, 1);
}
