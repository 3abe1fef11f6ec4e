import assert from 'node:assert/strict';
import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadNotifierConfig } from '../../services/notifier/config.ts';
import { startNotifier } from '../../services/notifier/service.ts';
import { eventually } from './eventually.ts';
import { MailServer } from '../../testbed/stack/mail-server.ts';
import { partOf } from './mail-parts.ts';
import { NO_DISK_CHECK, type ServiceSettings } from './process.ts';
import { expectOk, openApi, operator } from './running-api.ts';

export type MailingApi = Awaited<ReturnType<typeof openMailingApi>>;

/** API, notifier and an SMTP server in the test's process. There is no mail channel until `addChannel`. */
export async function openMailingApi(settings: ServiceSettings = {}) {
  const api = await openApi(settings);
  const server = await new MailServer().start();
  const log = createLogger('notifier', 'silent');
  const resources = new ResourceStack(log);
  const config = loadNotifierConfig({
    ...NO_DISK_CHECK,
    REDIS_URL: api.stores.server.url,
    DATABASE_URL: api.stores.databaseUrl,
    TELLTALE_API_KEY_RING: api.keyRing,
    TELLTALE_API_PUBLIC_URL: api.url,
    TELLTALE_NOTIFIER_ADMIN_PORT: String(await findFreePort()),
  });
  await startNotifier({ config, log, resources, fail: () => undefined });

  /** Waits for the oldest unread email to an address. */
  const takeText = (address: string): Promise<string> =>
    eventually(() => {
      const mail = server.mails.find(({ recipients }) => recipients.includes(address));
      assert.ok(mail, `no email to ${address}`);
      server.mails.splice(server.mails.indexOf(mail), 1);
      return partOf(mail, 'text/plain');
    });

  return {
    api,
    takeText,
    takeLink: async (address: string): Promise<string> => /http\S+#\S+/.exec(await takeText(address))?.[0] ?? '',
    addChannel: async (): Promise<void> => {
      const channel = {
        kind: 'email',
        name: 'Mail',
        host: '127.0.0.1',
        port: server.port,
        security: 'none',
        from: 'alerts@example.org',
      };
      expectOk(await addChannel(api.accounts, operator, newChannelSchema.parse(channel)));
    },
    [Symbol.asyncDispose]: async (): Promise<void> => {
      await resources.close();
      await server[Symbol.asyncDispose]();
      await api[Symbol.asyncDispose]();
    },
  };
}
