import { join } from 'node:path';
import { quoteForShell } from '../../core/text/quote-for-shell.ts';
import { settingsFilePath } from '../../platform/config/settings-file.ts';
import type { MoveResult, MoveTargetUrls } from './move-installation.ts';

/** Summarises what was copied and how to start on the new servers. */
export function formatMoveSummary(
  { rows, redis }: MoveResult,
  folder: string,
  target: MoveTargetUrls,
): readonly string[] {
  const total = Object.values(rows).reduce((sum, count) => sum + count, 0);
  const main = ['readings', ...(rows['chunks'] ? ['chunks'] : []), 'devices', 'alerts', 'accounts'].map(
    (table) => `${table}: ${rows[table] ?? 0}`,
  );
  const shardCount = redis?.shardCount ?? undefined;
  const stores = [
    assign('DATABASE_URL', hidePasswords(target.databaseUrl)),
    assign('REDIS_URL', hidePasswords(target.redisUrl)),
    ...(shardCount === undefined ? [] : [assign('TELLTALE_SHARDS', shardCount)]),
  ];
  return [
    `Copied and verified ${total} rows (${main.join(', ')}).`,
    redis === null
      ? 'This installation has no embedded Redis: keep the REDIS_URL that it ran with.'
      : `Copied and verified ${redis.keys} Redis keys.`,
    `Keep ${folder}: it holds the keys of this installation.`,
    '',
    'Next, start on the new servers, adding your usual options and settings:',
    ...[...stores, assign('TELLTALE_DEV_DIR', folder)].map((setting) => `  ${setting} \\`),
    '  telltale start',
    `Make sure that the URLs and your other settings are in ${settingsFilePath(folder)}: without the URLs, Telltale refuses to start.`,
    '',
    'Or run the services on their own, with the same URLs and these files (see docs/own-servers.md#move-from-npm-start):',
    `  api, jobs, notifier  ${assign('TELLTALE_API_KEY_RING_FILE', join(folder, 'key-ring'))}`,
    `  api                  ${assign('TELLTALE_API_TOKENS_DIR', join(folder, 'tokens'))}`,
    `  broadcaster          ${assign('TELLTALE_BROADCASTER_JWKS_PATH', join(folder, 'tokens', 'jwks.json'))}`,
    'If you gave Telltale your own key ring or token keys, use those instead.',
  ];
}

/** Formats a shell variable assignment, quoted if needed. */
function assign(name: string, value: string): string {
  return `${name}=${quoteForShell(value)}`;
}

/** Masks passwords, including those in a Redis Cluster's comma-separated URLs. */
function hidePasswords(urls: string): string {
  return urls.replaceAll(/(\/\/[^:/]*:)[^/]*@/g, '$1<password>@').replaceAll(/(password=)[^&]*/g, '$1<password>');
}
