import { retentionDaysOf, type RetentionDays } from '../../../control/system/retention/policies.ts';
import { hasClockJumped } from '../../../core/time/clock-jump.ts';
import { retentionSettings } from '../../../platform/config/fragments.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { readPublishedRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { readTrustedTimeMs } from '../../../platform/redis/trusted-time.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { commandEnvironment } from '../../terminal.ts';

export interface EffectiveRetention {
  readonly days: RetentionDays;
  readonly source: 'worker' | 'settings';
}

/** Returns the retention periods reported by a running worker, falling back to this command's own settings. */
export async function loadEffectiveRetention(redisUrl: string | undefined): Promise<EffectiveRetention> {
  const reported =
    redisUrl === undefined
      ? undefined
      : await withRedis(redisUrl, readPublishedRetentionSettings).catch(() => undefined);
  if (reported !== undefined) return { days: reported, source: 'worker' };
  const config = loadConfig({ shape: retentionSettings, foreignPrefixes: ['TELLTALE_'] }, commandEnvironment());
  return { days: retentionDaysOf(config), source: 'settings' };
}

export async function isRetentionPaused(redisUrl: string | undefined): Promise<boolean> {
  if (redisUrl === undefined) return false;
  return hasClockJumped(await withRedis(redisUrl, readTrustedTimeMs), Date.now());
}
