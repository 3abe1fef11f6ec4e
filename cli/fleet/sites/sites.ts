import type { NamedRef } from '../../../contracts/api/common.ts';
import { slugParams } from '../../../contracts/api/endpoints/params.ts';
import { saveSiteSchema, type Site } from '../../../contracts/api/sites.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { findSite } from '../../../control/fleet/zones/find-site.ts';
import { listSites as list } from '../../../control/fleet/zones/list-sites.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { parseInput } from '../../../control/outcome.ts';
import { slugifyZoneId } from '../../../core/geo/zone-name.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import {
  waitForProjection,
  withCommandStores,
  withDatabaseAndOptionalRedis,
  withDatabaseAndRequiredRedis,
} from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export interface AddSiteOptions extends OutputOptions {
  readonly id?: string;
}

const PAGE_SIZE = 2000;
const FIELD_NAMES = { id: '--id', name: 'the name', site: 'the first argument' };

const parseName = (name: string): string => unwrapOutcome(parseInput(saveSiteSchema, { name }), FIELD_NAMES).name;

export async function addSite(givenName: string, options: AddSiteOptions): Promise<void> {
  const name = parseName(givenName);
  const givenId = options.id ?? slugifyZoneId(name);
  if (givenId === undefined) throw new UsageFailure('no id can be derived from this name: give one with --id');
  const { id } = unwrapOutcome(parseInput(slugParams, { id: givenId }), FIELD_NAMES);
  await save({ id, name }, 0, options);
}

export async function renameSite(id: string, givenName: string, options: OutputOptions): Promise<void> {
  const name = parseName(givenName);
  unwrapOutcome(await withCommandStores(({ database }) => findSite(database, localOperator(), id)), FIELD_NAMES);
  await save({ id, name }, undefined, options);
}

async function save(site: NamedRef, expectedVersion: number | undefined, options: OutputOptions): Promise<void> {
  const saved = await withDatabaseAndOptionalRedis(async (stores, redisUrl) => {
    const outcome = await saveSite(stores, localOperator(), site, expectedVersion);
    const { result, registryVersion } = unwrapOutcome(outcome, FIELD_NAMES);
    await waitForProjection(redisUrl, registryVersion);
    return result;
  });
  const { length } = saved.devices;
  const members = `${length} ${length === 1 ? 'device' : 'devices'}`;
  printConfirmation(options, saved, `the site ${saved.id} is named "${saved.name}", and has ${members}`);
}

export async function listSites(options: OutputOptions): Promise<void> {
  const sites: Site[] = [];
  await withDatabaseAndRequiredRedis(async (opened) => {
    const stores = { ...opened, contacts: new PresenceReader(opened.redis) };
    let after: string | undefined;
    do {
      const page = unwrapOutcome(await list(stores, localOperator(), { limit: PAGE_SIZE, after }));
      sites.push(...page.items);
      after = page.next ?? undefined;
    } while (after !== undefined);
  });
  const headers = ['site', 'name', 'devices', 'offline', 'alerts'];
  const rows = sites.map(({ id, name, devices, offline, alerts }) => [id, name, devices, offline, alerts].map(String));
  printResult(options, { sites }, sites.length === 0 ? ['no sites'] : formatTable(headers, rows));
}
