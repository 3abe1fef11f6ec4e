import { dataCentresSchema, KNOWN_DATA_CENTRES, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { parseInput } from '../../../control/outcome.ts';
import { loadDataCentres, setDataCentres } from '../../../control/seismic/data-centres/data-centres.ts';
import { currentServiceUrl } from '../../../core/seismic-formats/moved-services.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

const KNOWN_NAMES = KNOWN_DATA_CENTRES.map(({ name }) => name).join(', ');

/** @param texts the names of known data centres, or URLs */
export function parseDataCentres(texts: readonly string[]): readonly DataCentre[] {
  const items = texts.map(currentServiceUrl).map((text) => {
    const known = KNOWN_DATA_CENTRES.find(({ name, url }) => [name.toLowerCase(), url].includes(text.toLowerCase()));
    const name = URL.parse(text)?.hostname;
    if (known === undefined && !name) {
      throw new CommandFailure(`"${text}" is not a data centre. Give an https:// address, or one of ${KNOWN_NAMES}`);
    }
    return known ?? { name, url: text };
  });
  return unwrapOutcome(parseInput(dataCentresSchema, { items })).items;
}

export async function runSetDataCentres(names: readonly string[], options: OutputOptions): Promise<void> {
  const items = parseDataCentres(names);
  unwrapOutcome(await withCommandStores((stores) => setDataCentres(stores, localOperator(), items)));
  print(items, options);
}

export async function runListDataCentres(options: OutputOptions): Promise<void> {
  print(await withCommandStores(({ database }) => loadDataCentres(database)), options);
}

function print(items: readonly DataCentre[], options: OutputOptions): void {
  const rows = items.map(({ name, url, stations, catalogue }) => {
    return [name, url, [stations && 'stations', catalogue && 'earthquakes'].filter(Boolean).join(', ')];
  });
  const table = [...formatTable(['name', 'url', 'asked for'], rows), 'Their terms apply, and they guarantee nothing.'];
  printResult(options, { data_centres: items }, rows.length > 0 ? table : [`none chosen; known: ${KNOWN_NAMES}`]);
}
