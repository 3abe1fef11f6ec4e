import { type JobData, JobPayloadStore } from '../../../control/system/jobs/job-payloads.ts';
import { JOB_OPTIONS, JobService } from '../../../control/system/jobs/job-service.ts';
import { resealSecrets } from '../../../control/security/secrets/reseal.ts';
import { jobQueueSettings } from '../../../platform/config/fragments.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { openJobQueue } from '../../../platform/jobs/job-queues.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { waitForRedis } from '../../../platform/redis/open-redis.ts';
import { withAccountStores } from '../../identity/accounts/account-stores.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { commandEnvironment } from '../../terminal.ts';

const REDIS_TIMEOUT_MS = 15_000;

export async function rotateSecrets(options: OutputOptions): Promise<void> {
  await withAccountStores(async (stores, redisUrl) => {
    const resealed = await withJobs(stores.keyRing, redisUrl, async (jobs) =>
      unwrapOutcome(await resealSecrets(stores, localOperator(), jobs)),
    );
    printConfirmation(
      options,
      resealed,
      `re-encrypted ${resealed.secrets} ${resealed.secrets === 1 ? 'secret' : 'secrets'}; all secrets now use key ${resealed.key}`,
    );
  });
}

/** Opens the job store if Redis is configured. Job results stay there for a day, encrypted, so they are rotated too. */
async function withJobs<T>(
  keyRing: KeyRing,
  redisUrl: string | undefined,
  use: (jobs: JobService | undefined) => Promise<T>,
): Promise<T> {
  const { TELLTALE_JOBS_REDIS_URL: jobsRedisUrl } = loadConfig(
    { shape: jobQueueSettings, foreignPrefixes: ['TELLTALE_'] },
    commandEnvironment(),
  );
  const url = jobsRedisUrl ?? redisUrl;
  if (url === undefined) return await use(undefined);
  const log = createLogger('telltale', 'silent');
  await using jobs = openJobQueue<JobData>('people', { url, name: 'telltale' }, JOB_OPTIONS, log);
  await waitForRedis(jobs.redis, REDIS_TIMEOUT_MS);
  return await use(new JobService(jobs.queue, new JobPayloadStore(jobs.redis, keyRing)));
}
