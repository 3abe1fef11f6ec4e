import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { Notifying } from '../../support/notifying.ts';
import { openApi } from '../../support/running-api.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';

export type Platform = Awaited<ReturnType<typeof openPlatform>>;

/** These tests make thousands of refused requests from one address. */
const NO_RATE_LIMITS = {
  TELLTALE_API_LIMIT_STRANGERS_PER_MIN: '1000000',
  TELLTALE_API_LIMIT_PEOPLE_PER_MIN: '1000000',
  TELLTALE_API_BLOCK_AFTER_REFUSED: '1000000',
  TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES: '1000000',
  TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS: '1000000',
};

/** API, broadcaster and notifier in the test's process, with local SMTP servers and a webhook receiver. */
export async function openPlatform() {
  const [port, keys] = [String(await findFreePort()), mkdtempSync(join(tmpdir(), 'telltale-api-'))];
  const broadcasterUrl = `http://127.0.0.1:${port}`;
  const api = await openApi({
    ...NO_RATE_LIMITS,
    TELLTALE_API_PUBLIC_PAGE: 'true',
    TELLTALE_API_PUSH_SERVICES: 'https://push.invalid',
    TELLTALE_API_TOKENS_DIR: keys,
    TELLTALE_API_ALERTS_URL: broadcasterUrl,
  });
  const { stores } = api;
  const resources = new ResourceStack(stores.log);
  const own = <T extends AsyncDisposable>(resource: T): T => {
    resources.defer('test resource', async () => await resource[Symbol.asyncDispose]());
    return resource;
  };
  await stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  await stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  own(
    await startBroadcasterHere(stores.server.url, {
      TELLTALE_BROADCASTER_PORT: port,
      TELLTALE_BROADCASTER_PUBLIC: 'earthquakes',
      TELLTALE_BROADCASTER_JWKS_PATH: join(keys, 'jwks.json'),
    }).catch(async (error: unknown) => {
      await api[Symbol.asyncDispose]();
      throw error;
    }),
  );
  const notifying = new Notifying(stores, api.keyRing, own(await startStoringAlerts(stores)));
  return {
    api,
    broadcasterUrl,
    notifying,
    own,
    sharedMail: own(await new MailServer().start()),
    /** Run by the admin of `north`. */
    northMail: own(await new MailServer().start()),
    hooks: own(await new HookReceiver().start()),
    /** Sends a request such as `POST /v1/routes`, asserts success, and returns the body. */
    succeed: async (token: string, request: string, body?: object) => {
      const [method = '', path = ''] = request.split(' ');
      const reply = await api.ask(method, path, { token, body });
      assert.ok(reply.status < 300, `${request}: ${reply.status} ${JSON.stringify(reply.body)}`);
      return reply.body;
    },
    /** Runs a notifier until all due messages are sent, including those of the alerts whose ids `raise` returns. */
    async deliver(raise?: () => Promise<readonly string[]>): Promise<void> {
      const notifier = await notifying.startNotifier();
      try {
        const alerts = (await raise?.()) ?? [];
        await eventually(async () => {
          const { rows } = await stores.database.query(
            `SELECT id, reason FROM deliveries WHERE state = 'waiting' AND wanted_at <= now()
             UNION ALL SELECT alert, 'not planned' FROM unnest($1::uuid[]) alert WHERE NOT EXISTS (SELECT FROM deliveries WHERE alert_id = alert)`,
            [alerts],
          );
          assert.deepEqual(rows, []);
        });
      } finally {
        await notifier.close();
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await resources.close();
      await api[Symbol.asyncDispose]();
    },
  };
}
