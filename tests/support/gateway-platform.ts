import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { GatewaySite } from '../../testbed/stack/gateway-site.ts';
import { runTelltale } from './command-line.ts';
import { ApiClient } from './compat/api-client.ts';
import { endWithTests } from './end-with-tests.ts';
import { startPlatform } from './platform.ts';

const SECRET = 'a-secret-of-20-chars';

/**
 * A platform with API and notifier, and a gateway that takes HTTP posts.
 * @param program the gateway of another release
 */
export async function openGatewayPlatform(args: readonly string[] = [], program?: string) {
  await using opened = new AsyncDisposableStack();
  const platform = opened.use(await startPlatform({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' }));
  await Promise.all([platform.start('api'), platform.start('notifier')]);
  const { consoleUrl, folder } = platform;
  const { redisUrl, databaseUrl } = platform.stores;
  const redis = opened.adopt(new Redis(redisUrl), (each) => each.disconnect());
  const database = opened.use(openDatabase(databaseUrl));
  const port = String(await findFreePort());
  await writeFile(join(folder, 'secret'), SECRET);
  const site = opened.use(
    await GatewaySite.open(
      { stores: { database, redis }, redisUrl, consoleUrl, folder, program, onStart: endWithTests },
      'home',
      [...args, '--webhook-port', port, '--webhook-secret-file', join(folder, 'secret')],
    ),
  );
  const admin = await new ApiClient(consoleUrl).signInByLink(await platform.createWelcomeLink());
  const resources = opened.move();
  return {
    platform,
    site,
    admin,
    telltale: (...words: string[]) => runTelltale(words, platform.settingsOf('api')),
    post: (path: string, body: string) => fetch(`http://127.0.0.1:${port}${path}?p=${SECRET}`, { method: 'POST', body }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
