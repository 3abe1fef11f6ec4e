import type { Pool } from 'pg';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { triggerRulesOf, type LateMinute } from '../../../core/detection/engine/late-minutes.ts';
import { isSameEarthquake } from '../../../core/detection/quorum/earthquake/same-earthquake.ts';
import type { QuorumDecision } from '../../../core/detection/quorum/quorum-engine.ts';
import type { ReportedEvent } from '../../../core/detection/quorum/same-event.ts';
import type { DeviceRule, QuorumRule } from '../../../core/detection/rules/rule.ts';
import { inputMetricsOf } from '../../../core/detection/signal/geophone.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { MINUTE_US } from '../../../core/time/units.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import { toReportedEvent } from '../associate/reported-events.ts';
import type { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { replayStoredReadings, type Period } from './replay-stored-readings.ts';

/** The other stations of an earthquake trigger, and its magnitude settles, within this time of any trigger. */
const EVENT_SPAN_US = 120e6;
/** Bounds the replay that establishes which stations were in quarantine. */
const MAX_HISTORY_S = 3600;

interface LateTrigger {
  readonly device: string;
  readonly atUs: number;
}

/** Searches stored readings for the earthquakes that a rule missed because stations were late. */
export class LateEarthquakeSearch {
  readonly #database: Pool;
  readonly #registry: DetectionRegistryCache;
  readonly #rule: QuorumRule;
  readonly #stop: AbortSignal | undefined;

  constructor(database: Pool, registry: DetectionRegistryCache, rule: QuorumRule, stop: AbortSignal | undefined) {
    this.#database = database;
    this.#registry = registry;
    this.#rule = rule;
    this.#stop = stop;
  }

  /**
   * Returns the final transition of each earthquake that has a late station's vote and no stored alert, oldest first.
   * Each step is more expensive than the one before, and most backlogs end at the first.
   */
  async run(minutes: readonly LateMinute[]): Promise<readonly QuorumDecision[]> {
    const triggerRules = triggerRulesOf(this.#rule, await this.#registry.rules());
    const late = await this.#loadStations(minutes.map(({ device }) => device));
    const triggers = await this.#findTriggers(triggerRules, late, minutes);
    if (triggers.length === 0) return [];
    const triggered = late.filter(({ device }) => triggers.some((trigger) => trigger.device === device));
    const network = await this.#loadNetwork(triggerRules, triggered);
    const historyUs = Math.min(this.#rule.quarantine.within_s, MAX_HISTORY_S) * 1e6;
    const found: QuorumDecision[] = [];
    for (const { fromUs, toUs } of periodsAround(triggers)) {
      const search = (leadUs: number) =>
        this.#findEvents(triggerRules, network, triggers, { fromUs: fromUs - warmUpUs(triggerRules) - leadUs, toUs });
      // Only the time before it shows which stations were faulty, and whether this is the coda of another earthquake.
      if ((await search(0)).length > 0) found.push(...(await search(historyUs)));
    }
    return found;
  }

  async #findTriggers(
    triggerRules: readonly DeviceRule[],
    stations: readonly ReplayDevice[],
    minutes: readonly LateMinute[],
  ): Promise<readonly LateTrigger[]> {
    const starts = [...new Set(minutes.map(({ minute }) => minute * MINUTE_US))];
    const period = { fromUs: Math.min(...starts) - warmUpUs(triggerRules), toUs: Math.max(...starts) + MINUTE_US };
    const late = new Set(minutes.map(({ device, minute }) => `${minute}|${device}`));
    return (await replayStoredReadings(this.#database, triggerRules, stations, period, this.#stop))
      .flatMap((each) =>
        each.of === 'device' && each.transition.kind === 'raised'
          ? [{ device: each.device, atUs: each.transition.atUs }]
          : [],
      )
      .filter(({ device, atUs }) => late.has(`${Math.floor(atUs / MINUTE_US)}|${device}`));
  }

  async #findEvents(
    triggerRules: readonly DeviceRule[],
    network: readonly ReplayDevice[],
    triggers: readonly LateTrigger[],
    period: Period,
  ): Promise<readonly QuorumDecision[]> {
    const rule = this.#rule;
    // A long `clear_after_s` would outlast the replay.
    const rules = [...triggerRules, { ...rule, clear_after_s: Math.min(rule.clear_after_s, 300) }];
    const replayed = await replayStoredReadings(this.#database, rules, network, period, this.#stop);
    const known = await this.#loadAlerts(period);
    const isLateVote = ({ device, time_us: onsetUs }: { device: string; time_us: number }): boolean =>
      triggers.some((trigger) => trigger.device === device && Math.abs(trigger.atUs - onsetUs) <= MINUTE_US);
    const events = replayed
      .flatMap((each) => (each.of === 'quorum' && each.transition.kind === 'cleared' ? [each.transition] : []))
      .sort((a, b) => a.atUs - b.atUs);
    return events
      .filter(
        (event, index) => ![...known, ...events.slice(0, index)].some((other) => isSameEarthquake(rule, event, other)),
      )
      .filter(({ evidence }) => evidence.readings.some(isLateVote))
      .map((transition) => ({
        rule,
        transition: { ...transition, subject: `${Math.floor(transition.atUs / 1000)}-${transition.subject}` },
      }));
  }

  /** Every station that could vote with these, or contradict them. */
  async #loadNetwork(triggerRules: readonly DeviceRule[], around: readonly ReplayDevice[]) {
    const { rows } = await this.#database.query<{ id: string }>(
      'SELECT DISTINCT device_id AS id FROM metrics WHERE name = ANY($1) ORDER BY 1',
      [triggerRules.flatMap(inputMetricsOf)],
    );
    const reachM = 2 * this.#rule.within_m;
    return (await this.#loadStations(rows.map(({ id }) => id))).filter(({ position }) =>
      around.some((other) => other.position !== undefined && distanceM(position, other.position) <= reachM),
    );
  }

  async #loadStations(ids: readonly string[]) {
    const records = await Promise.all([...new Set(ids)].map(async (id) => await this.#registry.device(id)));
    return records.flatMap((record) => {
      if (record?.disabled !== false || record.position === null) return [];
      const {
        id,
        site,
        owner,
        zones,
        tags,
        status,
        position: { lat, lon },
      } = record;
      return [
        { device: id, site, owner, zones, tags, status, position: { lat, lon }, isMobile: record.class === 'mobile' },
      ];
    });
  }

  /** Redis has a live alert for only an hour after its end, and a backlog may be a week old. */
  async #loadAlerts({ fromUs, toUs }: Period): Promise<readonly ReportedEvent[]> {
    const { rows } = await this.#database.query<Pick<Transition, 'position' | 'evidence'>>(
      `SELECT newest.evidence, CASE WHEN a.position IS NOT NULL
         THEN json_build_object('lat', ST_Y(a.position::geometry), 'lon', ST_X(a.position::geometry)) END AS position
       FROM alerts a JOIN LATERAL (
         SELECT t.evidence FROM alert_transitions t WHERE t.alert_id = a.id
         ORDER BY jsonb_array_length(t.evidence->'readings') > 0 DESC, t.version DESC LIMIT 1) newest ON true
       WHERE a.rule_id = $1 AND a.raised_at BETWEEN $2 AND $3`,
      [this.#rule.id, formatTimestamptz(fromUs - EVENT_SPAN_US), formatTimestamptz(toUs + EVENT_SPAN_US)],
    );
    return rows.map(toReportedEvent);
  }
}

const warmUpUs = (rules: readonly DeviceRule[]): number =>
  Math.max(MINUTE_US, ...rules.map((rule) => (rule.kind === 'deviation' ? 2 * rule.long_s * 1e6 : 0)));

function periodsAround(triggers: readonly LateTrigger[]): readonly Period[] {
  const periods: { fromUs: number; toUs: number }[] = [];
  for (const { atUs } of triggers.toSorted((a, b) => a.atUs - b.atUs)) {
    const last = periods.at(-1);
    if (last !== undefined && atUs - EVENT_SPAN_US <= last.toUs) last.toUs = atUs + EVENT_SPAN_US;
    else periods.push({ fromUs: atUs - EVENT_SPAN_US, toUs: atUs + EVENT_SPAN_US });
  }
  return periods;
}
