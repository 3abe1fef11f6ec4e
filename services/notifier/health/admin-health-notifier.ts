import type { Pool } from 'pg';
import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { restartToldField } from '../../../contracts/redis/restart-record.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import type { RuleNames } from '../../../core/health/describe-finding.ts';
import { calibratedProbes } from '../../../core/health/calibrations.ts';
import { findingKey, truncateDeviceList, type Finding } from '../../../core/health/finding.ts';
import {
  findingsForChannel,
  INITIAL_HEALTH_NOTICE_STATE,
  isInconclusive,
  problemKeysOf,
  problemsToReport,
  warningAndSetupFindings,
  advanceHealthNoticeState,
  type HealthNoticeState,
} from '../../../core/health/notices.ts';
import { findOutageAudience } from '../../../core/health/outage-audience.ts';
import type { FoundOutage } from '../../../core/health/outage.ts';
import { isUntold } from '../../../core/health/restarts.ts';
import { isOverdue } from '../../../core/records/calibration.ts';
import { DAY_S } from '../../../core/time/units.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';
import type { HealthEvent } from '../channels/health-events.ts';
import type { Language } from '../messages/texts.ts';
import { buildDowntimeNotice, buildHealthNotice, MAX_LISTED } from './notice-text.ts';
import type { OutageTracker } from './outage-tracker.ts';
import { findNoticeRecipients, sendToAdmins, type AdminSenderContext, type NoticeRecipient } from './send-to-admins.ts';
import { tellOfFailures } from './track-record-notice.ts';

/** Between notices, only counts of checks change. A crash may set them back by this many. */
const CHECKS_PER_LASTING_SAVE = 30;
/** Longer than its outage stays in Redis, even with devices that report once a week. */
const DOWNTIME_NOTICE_KEPT_S = 30 * DAY_S;

const stateSchema = z.object({
  pending: z.record(z.string(), z.int()),
  reported: z.array(z.string()),
  clearChecks: z.int(),
  checksSinceNotice: z.int().nullable(),
  isRelapse: z.boolean(),
  checksSinceOutage: z.int().optional(),
  told: z.array(z.string()).optional(),
});

export interface AdminHealthNotifierContext extends AdminSenderContext {
  /** A connection without an offline queue, so that commands fail fast. */
  readonly redis: Redis;
  readonly log: Logger;
  readonly isCoordinator: () => boolean;
  readonly outages: Pick<OutageTracker, 'current'>;
  readonly findRecoveredChannels?: () => Promise<readonly string[]>;
}

/** Notifies admins when health degrades and recovers. Runs on the coordinator, and continues while Redis is down. */
export class AdminHealthNotifier {
  readonly #context: AdminHealthNotifierContext;
  /** Undefined while another process coordinates. Saved in Redis for the next coordinator. */
  #state: HealthNoticeState | undefined;
  #isUnreachable = false;
  #checks = 0;

  constructor(context: AdminHealthNotifierContext) {
    this.#context = context;
  }

  /** Whether a notice has anybody to go to; undefined until the directory is loaded. */
  get hasRecipient(): boolean | undefined {
    const { directory } = this.#context;
    return directory.revision === undefined ? undefined : findNoticeRecipients(directory).length > 0;
  }

  async follow({ findings: found, ruleNames, snapshot }: HealthReport): Promise<void> {
    const { log, isCoordinator } = this.#context;
    const checksSinceStart = this.#checks++;
    const isRedisUp = snapshot.pipeline !== undefined;
    if (isRedisUp && !isCoordinator()) {
      // After an outage the lease is briefly vacant. Save the state, so that the next coordinator knows what was sent.
      if (this.#state !== undefined) await this.#save(this.#state);
      this.#state = undefined;
      return;
    }
    if (isRedisUp) this.#state ??= await this.#load();
    if (this.#state === undefined) return;
    const findings = await this.#recheckChannels(found, this.#state);
    const problems = problemsToReport(findings, this.#state, checksSinceStart);
    const isCertain = !findings.some(isInconclusive);
    const { state, notice } = advanceHealthNoticeState(this.#state, problems.flatMap(problemKeysOf), isCertain);
    const listed = notice?.kind === 'recovered' ? warningAndSetupFindings(findings, this.#state) : problems;
    const all = findNoticeRecipients(this.#context.directory);
    const keys = all.map(({ key }) => key);
    const told = this.#state.reported.length === 0 ? [] : (this.#state.told ?? keys);
    // To somebody who never heard of the problem, its recovery would read as the all-clear of an alert.
    const untold = keys.filter((key) => !told.includes(key));
    const skipped = notice?.kind === 'degraded' ? this.#findSpared(all, problems, state, snapshot) : untold;
    const recipients = all.filter(({ key }) => !skipped.includes(key));
    const isNeedless = recipients.length === 0 && skipped.length > 0;
    const isSent =
      notice !== undefined && (isNeedless || (await this.#send(notice.kind, listed, ruleNames, recipients)));
    if (isSent) log.info({ problems: problems.map(findingKey) }, `admins were notified: health has ${notice.kind}`);
    else if (notice !== undefined && !this.#isUnreachable)
      log.warn({ problems: problems.map(findingKey) }, 'no admin can be notified about health');
    this.#isUnreachable = notice !== undefined && !isSent;
    const nowTold = [...new Set([...told, ...recipients.map(({ key }) => key)])];
    this.#state = isSent ? { ...notice.state, told: notice.kind === 'degraded' ? nowTold : undefined } : state;
    if (!isRedisUp) return;
    await this.#save(this.#state, !isSent && checksSinceStart % CHECKS_PER_LASTING_SAVE !== 0);
    await this.#notifyRestarts(findings).catch(() => undefined);
    await this.#notifyOverdue(snapshot).catch(() => undefined);
    await this.#notifyFailedBackup(snapshot, findings).catch(() => undefined);
  }

  /** A notice gets through as soon as the network is back, while the channels may still count as failing. */
  async #recheckChannels(findings: readonly Finding[], { pending }: HealthNoticeState): Promise<readonly Finding[]> {
    if (!findings.some((each) => each.code === 'channel-failing' && findingKey(each) in pending)) return findings;
    return ((await this.#context.findRecoveredChannels?.()) ?? []).reduce(findingsForChannel, findings);
  }

  /** The keys of the recipients for whom each new problem is about their own channel, or is in an outage's message. */
  #findSpared(
    recipients: readonly NoticeRecipient[],
    problems: readonly Finding[],
    { pending }: HealthNoticeState,
    snapshot: HealthReport['snapshot'],
  ): string[] {
    const audiences = problems
      .filter((finding) => problemKeysOf(finding).some((key) => key in pending))
      .map((finding) => ({ finding, informed: findOutageAudience(finding, this.#context.outages.current, snapshot) }));
    const isSpared = ({ key, isMachine, chain }: NoticeRecipient): boolean => {
      const listed = new Set(chain.flatMap(({ id }) => findingsForChannel(problems, id)));
      return audiences.every(({ finding, informed }) => !listed.has(finding) || (!isMachine && informed.has(key)));
    };
    return recipients.filter(isSpared).map(({ key }) => key);
  }

  /** A restarted process works again, so its notice opens no incident, and has no recovery. */
  async #notifyRestarts(findings: readonly Finding[]): Promise<void> {
    const untold = findings
      .filter((finding) => finding.code === 'part-restarted')
      .filter(({ facts }) => isUntold(facts))
      // Each part is to be named, so the others wait for the next check.
      .slice(0, MAX_LISTED);
    // Any lower level would read as a recovery.
    const listed = untold.map((finding): Finding => ({ ...finding, level: 'problem' }));
    if (untold.length === 0 || !(await this.#send('notice', listed))) return;
    const told = untold.flatMap(({ facts }) => [restartToldField(facts.part), facts.atMs]);
    await this.#context.redis.hset(redisKeys.installation, ...told);
  }

  async #notifyOverdue({ model, nowMs }: HealthReport['snapshot']): Promise<void> {
    const { redis } = this.#context;
    const overdue = calibratedProbes(model.registry).filter((each) => isOverdue(each, nowMs));
    const keys = overdue.map((each) => `${each.id}|${each.metric}|${each.due_on}`);
    const added = await Promise.all(keys.map((key) => redis.sadd(redisKeys.overdueNotices, key)));
    const facts = truncateDeviceList(overdue.filter((_, at) => added[at]));
    // Any lower level would read as a recovery.
    if (facts.total > 0 && !(await this.#send('notice', [{ code: 'calibration-overdue', level: 'problem', facts }])))
      await redis.srem(
        redisKeys.overdueNotices,
        keys.filter((_, at) => added[at]),
      );
  }

  /** Once, until a backup has succeeded again. It stops no alert, so it opens no incident. */
  async #notifyFailedBackup({ installation }: HealthReport['snapshot'], findings: readonly Finding[]): Promise<void> {
    const { redis } = this.#context;
    const finding = findings.find(({ code }) => code === 'backup-nightly-missed');
    if (installation.isBackupFailureSent === true) {
      if (installation.nightly?.failure === undefined && finding === undefined)
        await redis.hdel(redisKeys.installation, 'backupFailureSent');
    } else if (finding !== undefined && installation.nightly?.failure !== undefined) {
      const isSent = await this.#send('notice', [{ ...finding, level: 'problem' }]);
      if (isSent) await redis.hset(redisKeys.installation, 'backupFailureSent', 'true');
    }
  }

  /** Tells each person once of each gap in ingest. A recipient who cannot be reached is tried again. */
  async reportDowntime(outages: readonly FoundOutage[]): Promise<void> {
    const { redis, directory, registry, publicUrl } = this.#context;
    for (const outage of outages) {
      if (outage.cause !== 'telltale' || outage.endedMs === undefined || directory.revision === undefined) continue;
      const stored = await redis.get(redisKeys.downtimeNotice(outage.id));
      const due = findNoticeRecipients(directory).filter(
        ({ key, isMachine }) => !isMachine && (stored?.split(' ').includes(key) ?? true),
      );
      const build = (language: Language) =>
        buildDowntimeNotice(outage, { language, timeZone: registry.settings.time_zone, nowMs: Date.now() }, publicUrl);
      const sent = await Promise.all(
        due.map((each) => sendToAdmins(this.#context, { health: 'notice', build }, [each])),
      );
      const remaining = due.flatMap(({ key }, at) => (sent[at] === true ? [] : key)).join(' ');
      if (remaining !== stored)
        await redis.set(redisKeys.downtimeNotice(outage.id), remaining, 'EX', DOWNTIME_NOTICE_KEPT_S);
    }
  }

  /** Whether `reportDowntime` tells the recipient of a gap after that time, now or once its outage has ended. */
  reportsDowntimeTo(recipientKey: string, afterMs: number, outages: readonly FoundOutage[]): boolean {
    const hasGap = outages.some(({ cause, endedMs = Infinity }) => cause === 'telltale' && endedMs >= afterMs);
    return hasGap && findNoticeRecipients(this.#context.directory).some(({ key }) => key === recipientKey);
  }

  async tellOfFailures(database: Pool): Promise<void> {
    const { isCoordinator, publicUrl } = this.#context;
    if (isCoordinator())
      await tellOfFailures(database, publicUrl, (build) => sendToAdmins(this.#context, { health: 'notice', build }));
  }

  /** @param findings the problems or, for a recovery, the lesser findings that remain */
  #send(
    health: HealthEvent,
    findings: readonly Finding[],
    ruleNames?: RuleNames,
    recipients?: readonly NoticeRecipient[],
  ): Promise<boolean> {
    const build = (language: Language, isMachine: boolean, channel: string) => {
      const listed = findingsForChannel(findings, channel);
      if (listed.length === 0 && health !== 'recovered') return undefined;
      return buildHealthNotice(listed, language, this.#context.publicUrl, ruleNames, isMachine);
    };
    return sendToAdmins(this.#context, { health, build }, recipients);
  }

  /** Problems must be confirmed anew: a notice that was already due would go out with the findings of a restart. */
  async #load(): Promise<HealthNoticeState> {
    const json = await this.#context.redis.get(redisKeys.healthNotices);
    return { ...(stateSchema.safeParse(JSON.parse(json ?? 'null')).data ?? INITIAL_HEALTH_NOTICE_STATE), pending: {} };
  }

  async #save(state: HealthNoticeState, isTransient = false): Promise<void> {
    const { redis } = this.#context;
    const key = redisKeys.healthNotices;
    const json = JSON.stringify(state);
    // Ignore write errors: a full Redis must not block the notices about it.
    await (isTransient ? writeTransient(redis, 'set', key, json) : redis.set(key, json)).catch(() => undefined);
  }
}
