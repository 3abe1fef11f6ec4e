import type { DeliveryPlan, Need, Scope } from './delivery-plan.ts';
import { destinationOf, isSettled, type Delivery } from './delivery.ts';
import { earthquakeMachineNeed, earthquakePersonNeed, exposureOfZones, type Exposure } from './earthquake-needs.ts';
import { askNeed, machineNeed, personNeed } from './needs.ts';
import type { RouteProgress } from './notification-log.ts';
import { forPeopleOnly } from './past-alerts.ts';
import { quietUntilMs } from './quiet-hours.ts';
import { overlapsZones, passesFilters } from './route-match.ts';
import {
  findChains,
  placeZones,
  rightsOf,
  type FallbackChain,
  type Hop,
  type Routing,
  type RoutingRoute,
} from './routing.ts';
import { countMessage } from './storm.ts';
import { isWaveWarning, MAX_LAG_MS, snapshotAt, toZoned, type Snapshot, type TrackedAlert } from './tracked-alert.ts';

export interface PlanContext {
  readonly plan: DeliveryPlan;
  readonly routing: Routing;
  readonly storms: Parameters<typeof countMessage>[0];
  readonly nowMs: number;
  /** The newest version that any route has sent to a destination, by alert and destination. */
  readonly sentVersions: ReadonlyMap<string, number>;
}

/** An earthquake message that is this overdue waits for the alert's end, and then reports it as over. */
export const LIVE_EARTHQUAKE_MS = 10 * 60_000;
/** The end of an alert waits no longer than this for a mute, a schedule or a disabled channel. */
export const MAX_HOLD_MS = 7 * 86_400_000;

/** Plans what one route sends about one alert. Returns its progress; undefined while it has never matched. */
export function planRoute(
  context: PlanContext,
  alert: TrackedAlert,
  route: RoutingRoute,
  before: RouteProgress | undefined,
  evaluated: number,
): RouteProgress | undefined {
  if (route.disabled) return before;
  const isSameReach = String(before?.reach) === String(route.reach);
  const progress = before
    ? isSameReach
      ? before
      : { ...before, reach: route.reach }
    : match(context, alert, route, evaluated);
  if (progress === undefined || !passes(route, alert, { ...alert.latest, severity: alert.peak.severity })) {
    return progress;
  }
  return new RoutePlanner(context, alert, route, progress).run();
}

const passes = ({ route, reach }: RoutingRoute, alert: TrackedAlert, snapshot: Snapshot): boolean =>
  passesFilters(route, reach, {
    rule: alert.rule,
    rule_kind: alert.ruleKind,
    severity: snapshot.severity,
    status: snapshot.status,
    ...toZoned(snapshot),
  });

/** A route matches the current state, or a peak that came and went between two reconciliations. */
function match(
  { plan, routing, nowMs }: PlanContext,
  alert: TrackedAlert,
  route: RoutingRoute,
  evaluated: number,
): RouteProgress | undefined {
  const { latest, recent, peak } = alert;
  const isCurrent = alert.end === null && passes(route, alert, latest);
  const isUnseen =
    peak.version > evaluated && passes(route, alert, { ...peak, zones: latest.zones, evidence: latest.evidence });
  const isOpenAt = (atMs: number): boolean => quietUntilMs(routing, route.route, alert, atMs) === atMs;
  if (!(isCurrent && isOpenAt(nowMs)) && !(isUnseen && isOpenAt(peak.decidedMs))) {
    if (isCurrent) plan.wakeAt(quietUntilMs(routing, route.route, alert, nowMs));
    return undefined;
  }
  const first = recent.find((snapshot) => snapshot.version > evaluated && passes(route, alert, snapshot)) ?? latest;
  return { version: first.version, sinceMs: nowMs, reach: route.reach };
}

class RoutePlanner {
  readonly #context: PlanContext;
  readonly #alert: TrackedAlert;
  readonly #route: RoutingRoute;
  readonly #scope: Scope;
  readonly #quietUntilMs: number;
  #progress: RouteProgress;

  constructor(context: PlanContext, alert: TrackedAlert, route: RoutingRoute, progress: RouteProgress) {
    this.#context = context;
    this.#alert = alert;
    this.#route = route;
    this.#progress = progress;
    this.#scope = { alert, route: route.id, everyChannel: route.route.every_channel };
    this.#quietUntilMs = quietUntilMs(context.routing, route.route, alert, context.nowMs);
  }

  run(): RouteProgress {
    const { routing, plan } = this.#context;
    const route = this.#alert.isPast === true ? forPeopleOnly(routing, this.#route.route) : this.#route.route;
    const zoned = toZoned(this.#alert.latest);
    const first = findChains(routing, this.#route, route, zoned);
    const steps = route.escalation.map(({ to, channels = route.channels }) =>
      findChains(routing, this.#route, { to, channels }, zoned),
    );
    const isEscalated = (chain: FallbackChain): boolean =>
      chain.some((hop) => this.#historyOf(hop).some((each) => each.purpose === 'escalation' && isSettled(each)));
    const notified = distinct([...first, ...steps.flat().filter(isEscalated)], this.#scope);
    for (const chain of notified) {
      plan.want(this.#scope, chain, (hop, position) => this.#newsFor(hop, position));
    }
    const { unacknowledged, end } = this.#alert;
    if (end === null && unacknowledged !== null && route.summary_at === undefined) {
      const version = Math.max(unacknowledged.version, this.#progress.version);
      // Nobody can acknowledge an alert that still waits for a summary.
      const { grouping } = this.#progress;
      const heldMs = grouping?.version === this.#progress.version ? (grouping.untilMs ?? 0) : 0;
      const sinceMs = Math.max(unacknowledged.sinceMs, this.#progress.sinceMs, heldMs);
      this.#escalate(steps, version, sinceMs);
      for (const chain of notified) this.#remind(chain, version, sinceMs, unacknowledged.isExpiry);
    }
    return this.#progress;
  }

  #historyOf(hop: Hop): readonly Delivery[] {
    return this.#context.plan.historyOf(this.#scope, hop);
  }

  /** Undefined unless it is an active earthquake with an estimate. */
  #exposureOf(hop: Hop): Exposure | undefined {
    const { shaking } = this.#alert.latest.evidence;
    if (shaking === undefined || this.#alert.end !== null) return undefined;
    const { route, reach } = this.#route;
    return exposureOfZones(shaking, placeZones(rightsOf(this.#context.routing, hop, reach), route.zones ?? reach));
  }

  /** Somebody who is only in the warned area cannot acknowledge the alert, and is not asked to. */
  #askFor(hop: Hop, ask: Parameters<typeof askNeed>[2]): Need | undefined {
    if (!overlapsZones(rightsOf(this.#context.routing, hop, this.#route.reach), this.#alert.latest.zones))
      return undefined;
    const need = askNeed(this.#alert, this.#historyOf(hop), ask);
    return this.#hold(need && { ...need, intensity: this.#exposureOf(hop)?.intensity });
  }

  #newsFor(hop: Hop, position: number): Need | undefined {
    const { sentVersions, nowMs } = this.#context;
    const alert = this.#alert;
    const { channel, recipient } = hop;
    const history = this.#historyOf(hop);
    const isEndOwed =
      alert.end !== null && channel.needsEnd && history.some(({ sentVersion }) => sentVersion !== undefined);
    const exposure = this.#exposureOf(hop);
    if (!channel.isMachine) {
      const need =
        exposure === undefined
          ? personNeed(alert, history, this.#progress.version, isEndOwed || this.#route.route.all_clear)
          : earthquakePersonNeed(alert, history, Math.max(this.#progress.version, alert.levelVersion), exposure);
      return need === undefined || isEndOwed || need.reason === 'cancelled' ? need : this.#hold(this.#group(need));
    }
    if (exposure !== undefined) return this.#hold(earthquakeMachineNeed(alert, history, exposure));
    const sent = sentVersions.get(`${alert.id}|${destinationOf({ channel: channel.id, recipient })}`) ?? 0;
    const isLatestOnly = position > 0 || this.#quietUntilMs > nowMs || alert.latest.evidence.shaking !== undefined;
    const firstVersion = isLatestOnly ? alert.latest.version : Math.max(this.#progress.version, sent);
    const need = machineNeed(alert, history, firstVersion, nowMs);
    // If it waits that long for its channel, the latest version takes its place.
    if (need !== undefined && need.version < alert.latest.version) {
      this.#context.plan.wakeAt(snapshotAt(alert, need.version).decidedMs + MAX_LAG_MS + 1);
    }
    return isEndOwed ? need : this.#hold(need);
  }

  /** Each version is counted once for the whole route, however many people get it. */
  #group(need: Need): Need {
    const { storms, nowMs } = this.#context;
    let { grouping } = this.#progress;
    if (grouping === undefined || grouping.version < need.version) {
      const isInSummary = this.#alert.end !== null && (grouping?.untilMs ?? 0) > nowMs;
      const untilMs = isInSummary ? (grouping?.untilMs ?? null) : countMessage(storms, this.#route, this.#alert, nowMs);
      grouping = { version: need.version, untilMs };
      this.#progress = { ...this.#progress, grouping };
    }
    return grouping.untilMs === null ? need : { ...need, purpose: 'summary', dueMs: grouping.untilMs };
  }

  /** Applies mutes and the schedule. The daily summary has its own time. */
  #hold(need: Need | undefined): Need | undefined {
    if (need === undefined) return undefined;
    if (need.purpose === 'summary' && this.#route.route.summary_at !== undefined) return need;
    const alert = this.#alert;
    const liveUntilMs = Math.max(need.dueMs ?? 0, alert.detectedMs) + LIVE_EARTHQUAKE_MS;
    if (alert.end === null && isWaveWarning(alert)) this.#context.plan.wakeAt(liveUntilMs + 1);
    const isStale =
      alert.end === null
        ? isWaveWarning(alert) && this.#quietUntilMs > liveUntilMs
        : this.#quietUntilMs > this.#context.nowMs && this.#quietUntilMs - alert.latest.decidedMs > MAX_HOLD_MS;
    return isStale ? undefined : { ...need, dueMs: Math.max(need.dueMs ?? 0, this.#quietUntilMs) };
  }

  /** Steps are counted for each recipient, so that inserting or moving a step sends nobody a second escalation. */
  #escalate(steps: readonly (readonly FallbackChain[])[], version: number, sinceMs: number): void {
    const counts = new Map<string, number>();
    const inOrder = this.#route.route.escalation
      .map(({ after_s: afterS }, stepIndex) => ({ stepIndex, dueMs: sinceMs + afterS * 1000 }))
      .sort((a, b) => a.dueMs - b.dueMs);
    for (const { stepIndex, dueMs } of inOrder) {
      for (const chain of steps[stepIndex] ?? []) {
        const key = keyOf(chain, this.#scope);
        const step = counts.get(key) ?? 0;
        counts.set(key, step + 1);
        const ask = { purpose: 'escalation', version, step, stepIndex, dueMs } as const;
        this.#context.plan.want(this.#scope, chain, (hop) => this.#askFor(hop, ask));
      }
    }
  }

  /** Counts from the recipient's last message, so that reminders held by a mute do not pile up. */
  #remind(chain: FallbackChain, version: number, sinceMs: number, isExpiry: boolean): void {
    const people = chain.filter(({ channel }) => !channel.isMachine);
    const [preferred] = people;
    if (preferred === undefined) return;
    const done = this.#historyOf(preferred).filter((each) => isSettled(each) || each.state === 'failed');
    const reminders = done.filter((each) => each.purpose === 'reminder' && each.version === version);
    // A failed reminder keeps its place until its fallbacks have had their turn.
    const isOver = (each: Delivery): boolean => isSettled(each) || people.length === 1;
    const step = Math.max(-1, ...reminders.filter(isOver).map((each) => each.step)) + 1;
    const everyS = this.#route.route.remind_every_s;
    const lastMs = Math.max(sinceMs, ...done.filter(isOver).map(({ doneMs = 0 }) => doneMs));
    const isAskedAgain = isExpiry && step === 0 && lastMs === sinceMs;
    const dueMs = isAskedAgain ? sinceMs : everyS === undefined ? undefined : lastMs + everyS * 1000;
    if (dueMs === undefined || done.length === 0) return;
    const ask = { purpose: 'reminder', version, step, dueMs } as const;
    this.#context.plan.want(this.#scope, people, (hop) => this.#askFor(hop, ask));
  }
}

/** Identifies whom a chain reaches: its person, or else its first channel. */
function keyOf(chain: FallbackChain, { everyChannel }: Scope): string {
  const person = chain.find(({ channel }) => !channel.hasRecipients)?.recipient;
  return person === undefined || everyChannel ? `${person}|${chain[0]?.channel.id}` : person;
}

function distinct(chains: readonly FallbackChain[], scope: Scope): readonly FallbackChain[] {
  const byKey = new Map<string, FallbackChain>();
  for (const chain of chains) if (!byKey.has(keyOf(chain, scope))) byKey.set(keyOf(chain, scope), chain);
  return [...byKey.values()];
}
