import { formatUtcMinute } from '../../../core/health/texts/catalogue.ts';
import { trustTime } from '../../../platform/redis/trusted-time.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { isRetentionPaused } from './find-retention.ts';

export async function resumeRetention(options: OutputOptions & { readonly yes: boolean }): Promise<void> {
  const redisUrl = await requireRedisUrl();
  const isPaused = await isRetentionPaused(redisUrl);
  const question = `Is it now ${formatUtcMinute(Date.now())}? Whatever "telltale retention" shows as due will be deleted for good.`;
  if (isPaused && !options.yes) await confirmOrThrow(question, 'retention is still paused');
  await withRedis(redisUrl, (redis) => trustTime(redis, Date.now()));
  const text = isPaused ? 'Retention resumes within ten minutes.' : 'Retention is not paused.';
  printConfirmation(options, { resumed: isPaused }, text);
}
