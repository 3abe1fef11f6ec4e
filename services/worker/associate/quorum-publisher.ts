import type { PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { alertIdOf } from '../../../core/alerts/alert.ts';
import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { associatorOf } from '../../../core/detection/quorum/associator.ts';
import type { QuorumDecision } from '../../../core/detection/quorum/quorum-engine.ts';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { findSilenceUs } from '../../../core/place-warning/cut-short.ts';
import { EMPTY_HISTORY } from '../../../core/place-warning/history.ts';
import type { WarningHistory } from '../../../core/seismology/shaking.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { AlertLog, LeaseFence, TransitionRequest } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { PastAlertLog } from '../alerts/past-alert-log.ts';
import { PublicDrillTimer } from '../alerts/public-drill-timer.ts';
import { transitionCauseOf } from '../alerts/transition-cause.ts';
import type { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { observeTransition, type TransitionMetrics } from '../metrics.ts';
import type { PresenceCache } from './presence-cache.ts';
import { readReportedEvents } from './reported-events.ts';
import { WarnedZoneResolver } from './warned-zone-resolver.ts';

export interface QuorumPublisherOptions {
  readonly redis: Redis;
  readonly registry: DetectionRegistryCache;
  readonly alerts: AlertLog;
  readonly metrics: TransitionMetrics;
  readonly log: Logger;
}

/** Turns the decisions of quorum rules into live and past alerts. */
export class QuorumPublisher {
  readonly zones: WarnedZoneResolver;
  readonly drill: PublicDrillTimer;
  readonly #options: QuorumPublisherOptions;
  readonly #pastAlerts: PastAlertLog;
  readonly #presence: PresenceCache;
  #lastIndex = 0;
  #lastPast: Promise<void> = Promise.resolve();

  constructor(options: QuorumPublisherOptions, presence: PresenceCache) {
    this.#options = options;
    this.#presence = presence;
    this.zones = new WarnedZoneResolver(options.redis, options.registry, options.log);
    this.drill = new PublicDrillTimer(options.redis);
    this.#pastAlerts = new PastAlertLog(options.redis);
  }

  /**
   * @param position id of the last trigger that was read
   * @param receivedUs arrival of that trigger's reading, if it caused the decisions
   */
  async publish(fence: LeaseFence, decisions: readonly QuorumDecision[], position: string, receivedUs?: number) {
    for (const [index, decision] of decisions.entries()) {
      const cause = transitionCauseOf(position, receivedUs === undefined ? this.#nextIndex() : index);
      const found = await this.#toAlertTransition(decision);
      const isQuake = isEarthquake(found, decision.rule);
      const transition = isQuake
        ? { ...found, evidence: { ...found.evidence, warning_history: this.#historyOf(decision) } }
        : found;
      // The drill ends first, so that its end does not follow a siren's real start. The timer retries a failure. It also
      // handles updates, because those of a cancelled alert are never published, and must not end a drill.
      if (transition.status === 'Actual' && transition.kind === 'raised' && isQuake)
        await this.drill.interrupt().catch(() => undefined);
      await this.#append(fence, cause, transition, receivedUs);
    }
  }

  /**
   * Records the events that no alert covers yet. Calls run in turn, so that each sees the alerts of the one before.
   *
   * @param ended the final transition of each event
   */
  async publishPast(ended: readonly QuorumDecision[]): Promise<void> {
    if (ended.length === 0) return;
    const published = this.#lastPast.then(() => this.#appendPast(ended));
    this.#lastPast = published.catch(() => undefined);
    await published;
  }

  async #appendPast(ended: readonly QuorumDecision[]): Promise<void> {
    const { redis, log } = this.#options;
    for (const decision of ended.toSorted((a, b) => a.transition.atUs - b.transition.atUs)) {
      const cleared = await this.#toAlertTransition(decision);
      const { rule, subject } = cleared;
      // A replay after a crash also finds the events that were published live since the last checkpoint.
      if ((await redis.hexists(redisKeys.alertState, `${rule}|${subject}`)) === 1) continue;
      // Other stations, from a later upload or a stalled shard, find the same earthquake under another subject.
      const reported = await readReportedEvents(redis, rule, cleared.at_us);
      if (reported.some((known) => associatorOf(decision.rule).isCoveredBy(decision.rule, decision.transition, known)))
        continue;
      const id = alertIdOf(rule, subject, 'past');
      const identity = { alert_id: id, incident: id, decided_us: Date.now() * 1000 };
      const entry: PastAlertEntry = [
        { ...cleared, ...identity, kind: 'raised', version: 1 },
        { ...cleared, ...identity, version: 2, end_reason: 'recovered' },
      ];
      await this.#pastAlerts.append([entry]);
      log.warn({ rule, alert: identity.alert_id }, 'an event was over before it was detected; recorded a past alert');
    }
  }

  /**
   * Cancels active alerts that are in no checkpoint: a worker published them and died, and the replay decided
   * differently.
   *
   * @param known active events, as `<rule>|<subject>`
   */
  async cancelOrphans(
    fence: LeaseFence,
    rules: readonly QuorumRule[],
    known: ReadonlySet<string>,
    position: string,
  ): Promise<void> {
    for (const alert of await this.#options.alerts.readActive()) {
      const rule = rules.find(({ id }) => alert.startsWith(`${id}|`));
      if (rule === undefined || known.has(alert)) continue;
      // Use the current time as the cause: the trigger that raised the alert may be lost, along with the stream position.
      // The position is the later one after the clock was set back.
      const entryMs = Math.max(Date.now(), transitionCauseOf(position, 0).entryMs + 1);
      const cause = { entryMs, entrySeq: 0, index: this.#nextIndex() };
      await this.#append(fence, cause, cancellationOf(rule, alert.slice(rule.id.length + 1)), undefined);
    }
  }

  /** The alert log extends the history, but cannot know whether the alert has ended for want of stations. */
  #historyOf({ rule, transition: { kind, evidence } }: QuorumDecision): WarningHistory {
    if (kind !== 'cleared') return EMPTY_HISTORY;
    const nowUs = Date.now() * 1000;
    const silences = evidence.readings.map(({ device }) => this.#presence.silentSinceUs(device, rule.triggers, nowUs));
    return { ...EMPTY_HISTORY, silent_us: findSilenceUs(silences) };
  }

  /** A cause index that sorts after all earlier ones at the same stream position, also those of a previous worker. */
  #nextIndex(): number {
    return (this.#lastIndex = Math.max(this.#lastIndex + 1, Date.now()));
  }

  async #append(
    fence: LeaseFence,
    cause: ReadingLogPosition,
    transition: TransitionRequest['transition'],
    receivedUs: number | undefined,
  ): Promise<void> {
    const published = await this.#options.alerts.append({ cause, transition, isSingleEvent: true }, fence);
    if (published !== undefined) observeTransition(this.#options.metrics, published, receivedUs);
  }

  async #toAlertTransition({ rule, transition }: QuorumDecision): Promise<TransitionRequest['transition']> {
    const { kind, subject, severity, status, atUs, position, zones, evidence } = transition;
    return {
      rule: rule.id,
      rule_kind: rule.kind,
      subject,
      kind,
      severity,
      status,
      headline: rule.headline,
      at_us: atUs,
      actor: 'detection',
      position: { lat: position.lat, lon: position.lon },
      zones: [...zones],
      evidence: await this.zones.addWarnedZones(evidence),
    };
  }
}

function cancellationOf(rule: QuorumRule, subject: string): TransitionRequest['transition'] {
  return {
    rule: rule.id,
    rule_kind: rule.kind,
    subject,
    kind: 'cancelled',
    severity: rule.severity,
    status: rule.status,
    headline: rule.headline,
    at_us: Date.now() * 1000,
    actor: 'detection',
    position: null,
    zones: [],
    evidence: { rule_version: rule.version, limit: rule.k, readings: [] },
  };
}
