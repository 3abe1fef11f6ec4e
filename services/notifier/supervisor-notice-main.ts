/**
 * Sends admins one notice for `telltale start`: `node supervisor-notice-main.js <the notice, as JSON>`, with the notifier's
 * settings. It needs only one of the two stores. The last line of a failure is its reason.
 */
import { supervisorNoticeSchema } from '../../contracts/redis/restart-record.ts';
import { loadLanguage, loadTimeZone } from '../../control/time-zone.ts';
import { parseKeyRingSetting } from '../../platform/crypto/parse-key-ring-setting.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { runMain } from '../../platform/lifecycle/run-main.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { openRedis } from '../../platform/redis/open-redis.ts';
import { AllowedAddresses } from '../../platform/sending/web/allowed-addresses.ts';
import { createTopicLedger } from './channels/fcm/topic-ledger.ts';
import { createChannelSenders } from './channels/open-senders.ts';
import { configuration } from './config.ts';
import { RoutingDirectory } from './directory/directory.ts';
import { NotifierRegistryCache } from './directory/registry-cache.ts';
import { buildSupervisorNotice } from './health/notice-text.ts';
import { findNoticeRecipients, sendToAdmins } from './health/send-to-admins.ts';
import type { Language } from './messages/texts.ts';

await runMain(async () => {
  const notice = supervisorNoticeSchema.parse(JSON.parse(process.argv[2] ?? ''));
  const config = configuration.load(process.env);
  if (!config.TELLTALE_NOTIFIER_HEALTH_NOTICES) throw new CommandFailure('TELLTALE_NOTIFIER_HEALTH_NOTICES is off.');
  const log = createLogger('notifier', 'silent');
  const keyRing = parseKeyRingSetting(config.TELLTALE_API_KEY_RING);
  const database = openPostgresPool({ url: config.DATABASE_URL, name: 'stop notice', maxConnections: 1 }, log);
  const redis = openRedis({ url: config.REDIS_URL, name: 'stop notice', mode: 'offline-queue' }, log);
  const allowedAddresses = new AllowedAddresses(undefined, true);
  const directory = new RoutingDirectory(redis, keyRing, log, () => undefined, allowedAddresses);
  const registry = new NotifierRegistryCache(redis, log);
  // PostgreSQL comes first, because the copy in Redis is outdated if the notifier has been failing.
  try {
    await directory.loadFromDatabase(database);
    registry.settings = {
      ...registry.settings,
      language: await loadLanguage(database),
      time_zone: await loadTimeZone(database),
    };
  } catch {
    await Promise.all([directory.refresh(), registry.refresh()]).catch((cause: unknown) => {
      throw new CommandFailure('the channels cannot be read, because neither store answers.', { cause });
    });
  }
  if (findNoticeRecipients(directory).length === 0) throw new CommandFailure('no channel carries health notices.');

  const publicUrl = config.TELLTALE_API_PUBLIC_URL ?? '';
  const sender = createChannelSenders({
    config,
    resources: new ResourceStack(log),
    publicUrl,
    allowedAddresses,
    topicLedger: createTopicLedger(redis),
    onPushTargetGone: () => undefined,
  });
  const build = (language: Language) =>
    buildSupervisorNotice(notice, { language, timeZone: registry.settings.time_zone, nowMs: Date.now() });
  const isSent = await sendToAdmins({ directory, registry, sender, keyRing, publicUrl }, { health: 'notice', build });
  if (!isSent) throw new CommandFailure('every channel for health notices has failed.');
  return 0;
});
// Closing the connections could wait for the store that is down.
process.exit();
