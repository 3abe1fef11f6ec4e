import type { z } from 'zod';
import { newRouteSchema, notificationRouteSchema } from '../../contracts/operations/routes.ts';
import { findRouteWarnings } from '../../control/system/health/save-warnings.ts';
import { parseInput } from '../../control/outcome.ts';
import * as changes from '../../control/notifications/routes/change-routes.ts';
import { listRoutes as list } from '../../control/notifications/routes/list-routes.ts';
import { readJsonFile } from '../../platform/files/read-json-file.ts';
import { localOperator } from '../operator.ts';
import { formatTable } from '../output/table.ts';
import { printConfirmation, printResult, printWarnings, type OutputOptions } from '../output/print.ts';
import { withCommandStores } from '../stores/with-stores.ts';
import { unwrapFileOutcome, unwrapOutcome } from '../unwrap-outcome.ts';

const ALL = { limit: 2000 };

export async function listRoutes(options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    const { items } = unwrapOutcome(await list(stores, localOperator(), ALL));
    const rows = items.map(({ id, name, to, channels, alerts, disabled, without_mails: unsubscribed }) => [
      ...[id, disabled ? 'disabled' : 'enabled', name, [...to.people, ...to.roles].join(', ')],
      ...[channels.join(', '), String(alerts), unsubscribed.join(', ')],
    ]);
    const headers = [
      'route',
      'state',
      'name',
      'recipients',
      'channels',
      'alerts in 30 days',
      'unsubscribed from email',
    ];
    printResult(options, { routes: items }, items.length === 0 ? ['no routes'] : formatTable(headers, rows));
  });
}

export async function addRoute(file: string, options: OutputOptions): Promise<void> {
  const route = read(newRouteSchema, file);
  await withCommandStores(async (stores) => {
    const added = unwrapFileOutcome(
      await changes.addRoute(stores, localOperator(), route),
      `${file}: no route was added`,
    );
    printConfirmation(options, { route: added.id }, `${added.id} is added (route "${route.name}")`);
    printWarnings(await findRouteWarnings(stores, localOperator(), added));
  });
}

export async function runUpdateRoute(id: string, file: string, options: OutputOptions): Promise<void> {
  const route = read(notificationRouteSchema, file);
  await apply(id, { route }, options, `${id} is updated`);
}

export async function setRouteDisabled(id: string, disabled: boolean, options: OutputOptions): Promise<void> {
  await apply(id, { disabled }, options, `${id} is ${disabled ? 'disabled' : 'enabled'}`);
}

export async function removeRoute(id: string, options: OutputOptions): Promise<void> {
  await withCommandStores(async (stores) => {
    unwrapOutcome(await changes.removeRoute(stores, localOperator(), id));
    printConfirmation(options, { route: id }, `${id} is removed`);
  });
}

async function apply(id: string, change: changes.RouteChange, options: OutputOptions, line: string): Promise<void> {
  await withCommandStores(async (stores) => {
    const changed = unwrapFileOutcome(
      await changes.changeRoute(stores, localOperator(), id, change),
      `${id} was not changed`,
    );
    printConfirmation(options, { route: id }, line);
    printWarnings(await findRouteWarnings(stores, localOperator(), changed));
  });
}

const read = <T extends z.ZodType>(schema: T, file: string): z.output<T> =>
  unwrapFileOutcome(parseInput(schema, readJsonFile(file)), `${file} is not a valid route`);
