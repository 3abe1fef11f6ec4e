import { basename } from 'node:path';
import { importZones as write } from '../../../control/fleet/zones/import-zones.ts';
import { parseZoneCollection } from '../../../core/geo/zone-collection.ts';
import { readJsonFile } from '../../../platform/files/read-json-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printNotice, printConfirmation, type OutputOptions, printResult, printWarnings } from '../../output/print.ts';
import { waitForProjection, withCommandStores, applyRegistryChange } from '../../stores/with-stores.ts';
import { unwrapFileOutcome } from '../../unwrap-outcome.ts';
import { deleteZone as remove } from '../../../control/fleet/zones/delete-zone.ts';
import { listZones as list } from '../../../control/fleet/zones/visible-zones.ts';
import { formatTable } from '../../output/table.ts';

interface ImportOptions extends OutputOptions {
  readonly idProperty?: string;
}

export async function importZones(file: string, options: ImportOptions): Promise<void> {
  const fileName = basename(file).replace(/\.[^.]*$/, '');
  const zones = parseZoneCollection(readJsonFile(file), { idProperty: options.idProperty, fileName });
  const head = `${file}: nothing was imported`;
  if (!zones.ok) throw new CommandFailure(`${head}\n${zones.error.map((problem) => `  ${problem}`).join('\n')}`);
  const { imported, changes, warnings } = await withCommandStores(async ({ database, redisUrl }) => {
    const outcome = await write({ database }, localOperator(), zones.value);
    const { result, registryVersion } = unwrapFileOutcome(outcome, head, ({ detail }) => detail);
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
  const named = imported.slice(0, MAX_NAMED).join(', ');
  const done = `${formatCountWithVerb(imported.length, 'zone')} imported: ${named}${imported.length > MAX_NAMED ? ', …' : ''}`;
  printConfirmation(options, { imported, ...(changes.length > 0 && { changes }) }, done);
  if (options.json !== true) for (const change of changes) printNotice(change);
  printWarnings(warnings);
}

const MAX_NAMED = 10;

export async function deleteZone(id: string, options: OutputOptions): Promise<void> {
  const zones = await withCommandStores((stores) => list(stores, localOperator()));
  const isSite = zones.some((each) => each.zone === id && each.is_site);
  const { zone } = await applyRegistryChange((stores) => remove(stores, localOperator(), id));
  printConfirmation(options, { zone, deleted: true }, `the ${isSite ? 'site' : 'zone'} ${zone} is deleted`);
}

export async function listZones(options: OutputOptions): Promise<void> {
  const zones = await withCommandStores((stores) => list(stores, localOperator()));
  const rows = zones.map(({ zone, name, is_site: isSite, area_km2: area, positions, devices, bbox }) => [
    zone,
    name,
    isSite ? 'site' : `${area} km2`,
    String(positions),
    String(devices),
    bbox?.map((degrees) => degrees.toFixed(3)).join(',') ?? '-',
  ]);
  const headers = ['zone', 'name', 'area', 'positions', 'devices', 'west,south,east,north'];
  printResult(options, { zones }, zones.length === 0 ? ['no zones'] : formatTable(headers, rows));
}
