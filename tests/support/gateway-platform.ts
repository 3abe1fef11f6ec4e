import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { GatewaySite } from '../../testbed/stack/gateway-site.ts';
import { runTelltale } from './command-line.ts';
import { ApiClient } from './compat/api-client.ts';
import { endWithTests } from './end-with-tests.ts';
import type { TestPlatform } from './platform.ts';

const SECRET = 'a-secret-of-20-chars';

/** Adds the API, the notifier and a gateway that takes HTTP posts. */
export async function addGatewayAndApi(platform: TestPlatform, args: readonly string[] = []) {
  await Promise.all([platform.start('api'), platform.start('notifier')]);
  const { consoleUrl, folder } = platform;
  const { redisUrl, databaseUrl } = platform.stores;
  const admin = await new ApiClient(consoleUrl).signInByLink(await platform.createWelcomeLink());
  const port = String(await findFreePort());
  await writeFile(join(folder, 'secret'), SECRET);
  const stores = { database: openDatabase(databaseUrl), redis: new Redis(redisUrl) };
  const closeStores = async (): Promise<void> => {
    stores.redis.disconnect();
    await stores.database[Symbol.asyncDispose]();
  };
  const context = { stores, redisUrl, consoleUrl, folder, onStart: endWithTests };
  const allArgs = [...args, '--webhook-port', port, '--webhook-secret-file', join(folder, 'secret')];
  const site = await GatewaySite.open(context, 'home', allArgs).catch(async (error: unknown) => {
    await closeStores();
    throw error;
  });
  return {
    site,
    address: `127.0.0.1:${port}`,
    secret: SECRET,
    admin,
    /** Starts another gateway on the same port. */
    openSite: (id: string) => GatewaySite.open(context, id, allArgs),
    database: stores.database,
    telltale: (...words: string[]) => runTelltale(words, platform.settingsOf('api')),
    post: (path: string, body: string) =>
      fetch(`http://127.0.0.1:${port}${path}?p=${SECRET}`, { method: 'POST', body }),
    [Symbol.asyncDispose]: () => site[Symbol.asyncDispose]().finally(closeStores),
  };
}
