import type { z } from 'zod';
import { newRouteSchema, routeSchema } from '../../contracts/operations/routes.ts';
import { warnAboutRoute } from '../../control/system/health/save-warnings.ts';
import { parseInput } from '../../control/outcome.ts';
import * as changes from '../../control/notifications/routes/change-routes.ts';
import { listRoutes as list } from '../../control/notifications/routes/list-routes.ts';
import { readJsonFile } from '../../platform/files/read-json-file.ts';
import { localOperator } from '../operator.ts';
import { formatTable } from '../output/table.ts';
import { tellDone, tellResult, tellWarnings, type OutputOptions } from '../output/tell.ts';
import { withStores } from '../stores/with-stores.ts';
import { takeListed, takeOutcome } from '../take-outcome.ts';

const ALL = { limit: 2000 };

export async function listRoutes(options: OutputOptions): Promise<void> {
  await withStores(async (stores) => {
    const { items } = takeOutcome(await list(stores, localOperator(), ALL));
    const rows = items.map(({ id, name, to, channels, alerts, disabled, without_mails: unsubscribed }) => [
      ...[id, disabled ? 'disabled' : 'enabled', name, [...to.people, ...to.roles].join(', ')],
      ...[channels.join(', '), String(alerts), unsubscribed.join(', ')],
    ]);
    const heads = ['route', 'state', 'name', 'recipients', 'channels', 'alerts in 30 days', 'unsubscribed from email'];
    tellResult(options, { routes: items }, items.length === 0 ? ['no routes'] : formatTable(heads, rows));
  });
}

export async function addRoute(file: string, options: OutputOptions): Promise<void> {
  const route = read(newRouteSchema, file);
  await withStores(async (stores) => {
    const added = takeListed(
      await changes.addRoute(stores, localOperator(), route),
      `${file}: no route is added`,
      describe,
    );
    tellDone(options, { route: added.id }, `${added.id} is added`);
    tellWarnings(await warnAboutRoute(stores, localOperator(), added));
  });
}

export async function setRoute(id: string, file: string, options: OutputOptions): Promise<void> {
  const route = read(routeSchema, file);
  await apply(id, { route }, options, `${id} is changed`);
}

export async function switchRoute(id: string, disabled: boolean, options: OutputOptions): Promise<void> {
  await apply(id, { disabled }, options, `${id} is ${disabled ? 'disabled' : 'enabled'}`);
}

export async function removeRoute(id: string, options: OutputOptions): Promise<void> {
  await withStores(async (stores) => {
    takeOutcome(await changes.removeRoute(stores, localOperator(), id));
    tellDone(options, { route: id }, `${id} is removed`);
  });
}

async function apply(id: string, change: changes.RouteChange, options: OutputOptions, line: string): Promise<void> {
  await withStores(async (stores) => {
    const changed = takeListed(
      await changes.changeRoute(stores, localOperator(), id, change),
      `${id} is not changed`,
      describe,
    );
    tellDone(options, { route: id }, line);
    tellWarnings(await warnAboutRoute(stores, localOperator(), changed));
  });
}

const read = <T extends z.ZodType>(schema: T, file: string): z.output<T> =>
  takeListed(parseInput(schema, readJsonFile(file)), `${file} is no route`, describe);

const describe = ({ pointer, detail }: { readonly pointer: string; readonly detail: string }): string =>
  `${pointer.slice(1).replaceAll('/', ' ')} ${detail}`.trim();
