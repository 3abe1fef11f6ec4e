import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import { findingKey } from '../../../core/health/finding.ts';
import {
  INITIAL_NOTICE_STATE,
  problemsToReport,
  advanceNoticeState,
  type NoticeState,
} from '../../../core/health/notices.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { sendToAdmins, type AdminSenderContext } from './admin-sender.ts';

const stateSchema = z.object({
  pending: z.record(z.string(), z.int()),
  reported: z.array(z.string()),
  clearChecks: z.int(),
  checksSinceNotice: z.int().nullable(),
  isRelapse: z.boolean(),
});

export interface NoticeContext extends AdminSenderContext {
  /** A connection without an offline queue, so that commands fail fast. */
  readonly redis: Redis;
  readonly log: Logger;
  readonly isCoordinator: () => boolean;
}

/** Notifies admins when health degrades and recovers. Runs on the coordinator, and continues while Redis is down. */
export class AdminNotices {
  readonly #context: NoticeContext;
  /** Undefined while another process coordinates. Saved in Redis for the next coordinator. */
  #state: NoticeState | undefined;
  #isUnreachable = false;

  constructor(context: NoticeContext) {
    this.#context = context;
  }

  async follow({ findings, snapshot }: HealthReport): Promise<void> {
    const { redis, log, isCoordinator } = this.#context;
    const isRedisUp = snapshot.pipeline !== undefined;
    if (isRedisUp && !isCoordinator()) {
      // After an outage the lease is briefly vacant. Save the state, so that the next coordinator knows what was sent.
      if (this.#state !== undefined) await this.#save(this.#state);
      this.#state = undefined;
      return;
    }
    if (isRedisUp)
      this.#state ??=
        stateSchema.safeParse(JSON.parse((await redis.get(redisKeys.healthNotices)) ?? 'null')).data ??
        INITIAL_NOTICE_STATE;
    if (this.#state === undefined) return;
    const problems = problemsToReport(findings, this.#state);
    const isCertain = !findings.some(({ level, code }) => level === 'unknown' && code !== 'probe-partial');
    const { state, notice } = advanceNoticeState(this.#state, problems.map(findingKey), isCertain);
    const isSent = notice !== undefined && (await sendToAdmins(this.#context, problems));
    if (isSent) log.info({ problems: problems.map(findingKey) }, `admins were notified: health has ${notice.kind}`);
    else if (notice !== undefined && !this.#isUnreachable)
      log.warn({ problems: problems.map(findingKey) }, 'no admin can be notified about health');
    this.#isUnreachable = notice !== undefined && !isSent;
    this.#state = isSent ? notice.state : state;
    if (isRedisUp) await this.#save(this.#state);
  }

  async #save(state: NoticeState): Promise<void> {
    // Ignore write errors: a full Redis must not block the notices about it.
    await this.#context.redis.set(redisKeys.healthNotices, JSON.stringify(state)).catch(() => undefined);
  }
}
