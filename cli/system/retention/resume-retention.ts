import { formatUtcMinute } from '../../../core/health/texts/catalogue.ts';
import { hasClockJumped } from '../../../core/time/clock-jump.ts';
import { readTrustedTimeMs, trustTime } from '../../../platform/redis/trusted-time.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';

export async function resumeRetention(options: OutputOptions & { readonly yes: boolean }): Promise<void> {
  await withRedis(await requireRedisUrl(), async (redis) => {
    const nowMs = Date.now();
    const isWaiting = hasClockJumped(await readTrustedTimeMs(redis), nowMs);
    const question = `Is it now ${formatUtcMinute(nowMs)}? Whatever is too old by that time will be deleted for good.`;
    if (isWaiting && !options.yes) await confirmOrThrow(question, 'retention is still paused');
    await trustTime(redis, nowMs);
    const text = isWaiting ? 'Retention resumes within ten minutes.' : 'Retention is not paused.';
    printConfirmation(options, { resumed: isWaiting }, text);
  });
}
