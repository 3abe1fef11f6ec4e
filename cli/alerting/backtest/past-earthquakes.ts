import { formatIntensities, type PastEarthquake } from '../../../contracts/api/past-earthquakes.ts';
import { listAssumptions } from '../../../control/alerting/backtest/replay-recording.ts';
import { findNamedPlace } from '../../../control/alerting/places/list-places.ts';
import { DataCentreClients } from '../../../control/seismic/data-centres/data-centre-clients.ts';
import { loadDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { backtestPastEarthquakes } from '../../../control/seismic/past-earthquakes/backtest-past-earthquakes.ts';
import { defaultCacheFolder } from '../../../control/seismic/past-earthquakes/download-cache.ts';
import type { Position } from '../../../core/geo/position.ts';
import { createInterruptSignal, EXIT_INTERRUPTED } from '../../options/interrupt.ts';
import { printResult } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { currentCommandIo } from '../../terminal.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { parseDataCentres } from '../data-centres/data-centres.ts';

export interface PastEarthquakesOptions {
  readonly place: Position | string;
  readonly dataCentre?: readonly string[];
  readonly count?: number;
  readonly feedDelay?: number;
  readonly folder?: string;
  readonly json: boolean;
}

const HEADERS = ['time', 'magnitude', 'distance', 'stations', 'warning', 'expected', 'measured'];

export async function runPastEarthquakes(options: PastEarthquakesOptions): Promise<void> {
  const { place: given, dataCentre } = options;
  const centres = dataCentre
    ? parseDataCentres(dataCentre)
    : await withCommandStores(({ database }) => loadDataCentres(database));
  const place =
    typeof given === 'string'
      ? unwrapOutcome(await withCommandStores(({ database }) => findNamedPlace(database, given)))
      : given;
  const cache = options.folder ?? defaultCacheFolder(process.env['XDG_CACHE_HOME']);
  await using clients = new DataCentreClients();
  using progress = openProgressBar('earthquakes', 100);
  const download = { place, centres, clients, cache, signal: createInterruptSignal() };
  const outcome = await backtestPastEarthquakes(
    download,
    (share) => progress.advance(Math.floor(share * 100)),
    options,
  );
  progress[Symbol.dispose]();
  if (outcome === undefined) {
    currentCommandIo().exitCode = EXIT_INTERRUPTED;
    return;
  }
  const result = unwrapOutcome(outcome);
  const { earthquakes, problems } = result;
  const assumptions = listAssumptions(result.feed_delay_s);
  printResult(options, { ...result, assumptions, folder: cache }, [
    ...(earthquakes.length > 0
      ? formatTable(HEADERS, earthquakes.map(toRow))
      : ['The catalogue lists no usable earthquake of magnitude 4 or more within 300 km.']),
    '',
    ...problems,
    ...assumptions,
    `Downloads are in ${cache}. The data centres' terms apply.`,
  ]);
}

const toRow = (each: PastEarthquake): string[] => [
  each.time.slice(0, 16),
  each.magnitude.toFixed(1),
  `${each.distance_km} km`,
  String(each.stations.length),
  formatOutcome(each),
  ...formatIntensities(each, (km) => `${km} km`, 'no station within'),
];

function formatOutcome({ outcome, warning_s: warningS }: PastEarthquake): string {
  if (outcome === 'warned') return `${warningS} s`;
  if (outcome === 'too-late' && warningS !== undefined) return `too late by ${Math.abs(warningS)} s`;
  return outcome.replace('-', ' ');
}
