import { basename } from 'node:path';
import { importZones as write } from '../../../control/fleet/zones/import-zones.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { readJsonFile } from '../../../platform/files/read-json-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { counted } from '../../output/counted.ts';
import { tellAside, tellDone, type OutputOptions } from '../../output/tell.ts';
import { untilProjected, withStores } from '../../stores/with-stores.ts';
import { takeListed } from '../../take-outcome.ts';

interface ImportOptions extends OutputOptions {
  readonly idProperty?: string;
}

export async function importZones(file: string, options: ImportOptions): Promise<void> {
  const fileName = basename(file).replace(/\.[^.]*$/, '');
  const zones = parseZoneCollection(readJsonFile(file), { idProperty: options.idProperty, fileName });
  const head = `${file}: nothing is imported`;
  if (!zones.ok) throw new CommandFailure(`${head}\n${zones.error.map((problem) => `  ${problem}`).join('\n')}`);
  const { imported, changes } = await withStores(async ({ database, redisUrl }) => {
    const outcome = await write({ database }, localOperator(), zones.value);
    const { result, registryVersion } = takeListed(outcome, head, ({ detail }) => detail);
    await untilProjected(redisUrl, registryVersion);
    return result;
  });
  const named = imported.slice(0, MOST_NAMED).join(', ');
  const done = `${counted(imported.length, 'zone')} imported: ${named}${imported.length > MOST_NAMED ? ', …' : ''}`;
  tellDone(options, { imported, ...(changes.length > 0 && { changes }) }, done);
  if (options.json !== true) for (const change of changes) tellAside(change);
}

const MOST_NAMED = 10;
