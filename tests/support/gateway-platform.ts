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

/** Starts the API and the notifier, and returns the first admin's client. */
export async function addApiAndNotifier(platform: TestPlatform): Promise<ApiClient> {
  await Promise.all([platform.start('api'), platform.start('notifier')]);
  return await new ApiClient(platform.consoleUrl).signInByLink(await platform.createWelcomeLink());
}

/** Adds the API, the notifier and the gateway `home`. */
export async function addGatewayAndApi(platform: TestPlatform, args: readonly string[] = []) {
  const admin = await addApiAndNotifier(platform);
  return { ...(await addGateway(platform, 'home', args)), admin };
}

/** Adds a gateway that takes HTTP posts to a platform whose API runs. */
export async function addGateway(platform: TestPlatform, id: string, args: readonly string[]) {
  const { consoleUrl, folder } = platform;
  const { redisUrl, databaseUrl } = platform.stores;
  const port = String(await findFreePort());
  await writeFile(join(folder, 'secret'), SECRET);
  const stores = { database: openDatabase(databaseUrl), redis: new Redis(redisUrl) };
  const closeStores = async (): Promise<void> => {
    stores.redis.disconnect();
    await stores.database[Symbol.asyncDispose]();
  };
  const context = { stores, redisUrl, consoleUrl, folder, onStart: endWithTests };
  const allArgs = [...args, '--webhook-port', port, '--webhook-secret-file', join(folder, 'secret')];
  const site = await GatewaySite.open(context, id, allArgs).catch(async (error: unknown) => {
    await closeStores();
    throw error;
  });
  return {
    site,
    address: `127.0.0.1:${port}`,
    secret: SECRET,
    /** Starts another gateway on the same port. */
    openSite: (other: string) => GatewaySite.open(context, other, allArgs),
    database: stores.database,
    telltale: (...words: string[]) => runTelltale(words, platform.settingsOf('api')),
    post: (path: string, body: string) =>
      fetch(`http://127.0.0.1:${port}${path}?p=${SECRET}`, { method: 'POST', body }),
    [Symbol.asyncDispose]: () => site[Symbol.asyncDispose]().finally(closeStores),
  };
}
