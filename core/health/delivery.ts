import { leastSeriousStatus, severitySchema, type Severity } from '../alerts/alert.ts';
import type { ZonedAlert } from '../alerts/warned-area.ts';
import { hasTrait } from '../detection/rules/rule-kinds.ts';
import type { Rule } from '../detection/rules/rule.ts';
import {
  isSeverityAtLeast,
  passesRouteFilters,
  routedKindOf,
  routeKindOf,
  type RoutedAlert,
} from '../notifications/route-match.ts';
import {
  accountIdOfRecipient,
  findFallbackChains,
  type ChannelRecipient,
  type RoutingConfig,
  type RouteEntry,
  type RoutePolicy,
} from '../notifications/routing.ts';
import { MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import { closestWord } from '../text/closest-word.ts';
import { sortFindingsBySeverity, type Finding, type RouteExclusion } from './finding.ts';
import { memoise } from './memoise.ts';
import { formatMinutes, openMinutes } from './week-minutes.ts';

/** The routing, plus address availability, which is otherwise known only at send time. */
export interface RoutingWithAddresses extends RoutingConfig {
  /** Whether the channel has an address for the account: an email address that is not rejected, or a push subscription. */
  readonly hasAddress: (hop: ChannelRecipient, account: string) => boolean;
}

/** Delivery outcomes, from best to worst. */
const OUTCOMES = [
  'delivered',
  'routes-closed',
  'summary-only',
  'channels-failing',
  'no-recipient',
  'no-route',
] as const;

interface Outcome {
  readonly code: (typeof OUTCOMES)[number];
  /** When a route with a schedule notifies at once. */
  readonly open?: bigint;
  readonly zone?: string | undefined;
  readonly exclusion?: RouteExclusion | undefined;
}

/** A location (zones, shaking and device tags) that a rule's alerts can have. */
export type AlertLocation = ZonedAlert & Pick<RoutedAlert, 'tags'>;

/** What a route is checked against. */
export interface RouteContext {
  /** Ids of all rules, including disabled ones. */
  readonly ruleIds: ReadonlySet<string>;
  readonly enabledRules: readonly Rule[];
  /** Empty while unknown, or while no device feeds the rule. */
  readonly placesOf: (rule: Rule) => readonly AlertLocation[];
  /** Ids of all zones. */
  readonly zones: readonly string[];
}

/** A route's first recipients, or one of its escalation steps. */
type RouteStep = RoutePolicy | RoutePolicy['escalation'][number];

/**
 * Dry-runs hypothetical alerts through the notifier's route matching and recipient resolution. Caches results, so it is
 * valid for one routing only.
 */
export class DeliverabilityChecker {
  readonly #routing: RoutingWithAddresses;
  /** Enabled routes by the rule that they name, or ''. */
  readonly #routes = new Map<string, RouteEntry[]>();
  readonly #nowMs: number;
  readonly #outcomes = new Map<string, WeakMap<AlertLocation, Outcome>>();
  readonly #reaches = new WeakMap<AlertLocation, Map<RouteStep, Outcome['code']>>();
  readonly #open = new Map<RouteEntry, bigint>();
  readonly #findings = new WeakMap<readonly AlertLocation[], WeakMap<Rule, Finding | undefined>>();

  constructor(routing: RoutingWithAddresses, nowMs: number) {
    this.#routing = routing;
    for (const entry of routing.routes)
      if (!entry.disabled) for (const id of entry.route.rules ?? ['']) memoise(this.#routes, id, () => []).push(entry);
    this.#nowMs = nowMs;
  }

  /** The worst reason why some excursion of the rule, in these locations, would notify nobody. */
  checkRule(rule: Rule, places: readonly AlertLocation[]): Finding | undefined {
    return memoise(
      memoise(this.#findings, places, () => new WeakMap()),
      rule,
      () => {
        const severities = severitiesOf(rule);
        const results = severities.map((severity) => this.#checkSeverity(rule, severity, places));
        const [highest, base] = [results[0], results.at(-1)];
        const findings = highest ? [highest] : [];
        // Levels apply only to the upper end of a range.
        if (base && hasTrait(rule, 'hasRange') && rule.when === 'above' && rule.or_below)
          findings.push({ ...base, below: `${rule.or_below.limit} ${rule.unit ?? ''}`.replace('Cel', '°C').trim() });
        const first = results.findIndex(Boolean);
        const [routed, severity] = [severities[first - 1], severities[first]];
        if (routed && severity) {
          const level = isSeverityAtLeast(severity, 'Severe') ? 'warning' : 'info';
          findings.push({ code: 'level-unrouted', level, facts: { severity, routed } });
        }
        return sortFindingsBySeverity(findings)[0];
      },
    );
  }

  /** Whether an alert of the rule in this location notifies somebody at once, whenever the rule can raise it. */
  alwaysNotifies(rule: Rule, place: AlertLocation): boolean {
    const [outcome] = this.#outcomesOf(rule, rule.severity, [place], openMinutes(rule.schedule, this.#nowMs));
    return outcome?.code === 'delivered';
  }

  /** The minutes of the week in which the route notifies somebody of a real alert at once. */
  coveredMinutes(entry: RouteEntry, allZones: readonly string[]): bigint {
    const { route, disabled } = entry;
    if (disabled || route.summary_at !== undefined || !route.status.includes('Actual')) return 0n;
    const reach = this.#reach(entry, { zones: zonesReachedBy(entry, allZones) });
    return reach === 'delivered' ? openMinutes(route.schedule, this.#nowMs) : 0n;
  }

  /** The minutes of the week in which an urgent alert of the rule, in some of these locations, notifies nobody at once. */
  uncoveredMinutes(rule: Rule, places: readonly AlertLocation[]): bigint {
    const [severity = rule.severity] = severitiesOf(rule);
    if (!isUrgentSeverity(severity)) return 0n;
    const active = openMinutes(rule.schedule, this.#nowMs);
    return this.#outcomesOf(rule, severity, places, active)
      .filter(({ code }) => code !== 'delivered')
      .reduce((minutes, { open = 0n }) => minutes | (active & ~open), 0n);
  }

  /** @param active the minutes in which the rule can raise an alert */
  #outcomesOf(rule: Rule, severity: Severity, places: readonly AlertLocation[], active: bigint): readonly Outcome[] {
    const key = JSON.stringify([this.#routes.has(rule.id) && rule.id, rule.kind, rule.status, severity]);
    const known = memoise(this.#outcomes, key, () => new WeakMap());
    return places.map((place): Outcome => {
      const outcome = memoise(known, place, () => this.#simulate(alertOf(rule, place, severity), place));
      return outcome.open && (active & outcome.open) === active ? { code: 'delivered' } : outcome;
    });
  }

  #checkSeverity(rule: Rule, severity: Severity, places: readonly AlertLocation[]): Finding | undefined {
    const active = openMinutes(rule.schedule, this.#nowMs);
    const outcomes = this.#outcomesOf(rule, severity, places, active);
    const {
      code,
      open = 0n,
      zone = 'UTC',
      exclusion,
    } = outcomes.reduce((a, b) => (OUTCOMES.indexOf(b.code) > OUTCOMES.indexOf(a.code) ? b : a), { code: 'delivered' });
    if (code === 'delivered') return undefined;
    const isUrgent = isUrgentSeverity(severity);
    if (code === 'routes-closed') {
      const hours = formatMinutes(active & ~open, rule.schedule?.time_zone ?? zone, this.#nowMs);
      return { code, level: isUrgent ? 'warning' : 'info', facts: { hours } };
    }
    if (code === 'summary-only') {
      if (rule.kind === 'quorum') return { code, level: 'problem', facts: {} };
      return isUrgent ? { code, level: 'warning', facts: {} } : undefined;
    }
    const affected = places.filter((_, index) => outcomes[index]?.code === code);
    const zones = affected.length === places.length ? null : [...new Set(affected.flatMap((place) => place.zones))];
    if (code !== 'no-route') return { code, level: 'problem', facts: { zones, exclusion } };
    // Places in the same zones can differ in their outcome only through routes that select tags.
    const unrouted = new Set(affected.map((place) => place.zones.join()));
    const untagged = places.some((place, index) => outcomes[index]?.code !== code && unrouted.has(place.zones.join()));
    return {
      code,
      level: isUrgent ? 'problem' : 'warning',
      facts: { severity, zones: untagged ? null : zones, untagged, exclusion },
    };
  }

  /** Findings that keep a route or its escalation from notifying anyone. */
  checkRoute(stored: RouteEntry, context: RouteContext): readonly Finding[] {
    const { route } = stored;
    const unknown = (route.rules ?? []).filter((id) => !context.ruleIds.has(id));
    const findings: Finding[] = [];
    if (unknown[0] !== undefined) {
      const level = unknown.length === route.rules?.length ? 'problem' : 'warning';
      findings.push({
        code: 'route-unknown-rules',
        level,
        facts: { rules: unknown, suggestion: closestWord(unknown[0], context.ruleIds) },
      });
    }
    const zones = zonesReachedBy(stored, context.zones);
    if (this.#reach(stored, { zones }) !== 'no-recipient')
      return [
        ...findings,
        ...this.#checkNamedRules(stored, zones, context),
        ...checkSelectedTriggers(route, context.enabledRules),
        ...this.#checkEscalation(stored, zones, context),
      ];
    const hasChannel = route.channels.some((id) => this.#routing.channels.has(id));
    const hasAudience = route.to.people.length + route.to.roles.length > 0;
    const codeWithChannel = hasAudience ? 'route-unreachable' : 'route-no-audience';
    const code = hasChannel ? codeWithChannel : 'route-no-channel';
    return [...findings, { code, level: 'problem', facts: {} }];
  }

  /** Finds a route that names rules, none of whose alerts can reach its recipients. Other routes may be waiting for future rules. */
  #checkNamedRules(stored: RouteEntry, zones: readonly string[], { enabledRules, placesOf }: RouteContext): Finding[] {
    const { route, reach } = stored;
    const named = route.rules === undefined ? [] : enabledRules.filter(({ id }) => route.rules?.includes(id));
    const anywhere = { zones, tags: route.tags };
    const canMatch = (rule: Rule): boolean =>
      !isTrigger(rule) &&
      route.status.some((status) => {
        // Test and simulated devices lower the status of an alert, and their places are not known.
        const places = status === rule.status && placesOf(rule).length > 0 ? placesOf(rule) : [anywhere];
        const alertAt = (place: AlertLocation) => ({
          ...alertOf(rule, place),
          status: leastSeriousStatus(status, rule.status),
        });
        return places.some(
          (place) => passesRouteFilters(route, reach, alertAt(place)) && this.#reach(stored, place) !== 'no-recipient',
        );
      });
    if (named.length === 0 || named.some(canMatch)) return [];
    const facts = { rules: named.map(({ id }) => id), areTriggers: named.every(isTrigger) };
    return [{ code: 'route-no-alerts', level: facts.areTriggers ? 'problem' : 'warning', facts }];
  }

  #checkEscalation(stored: RouteEntry, zones: readonly string[], context: RouteContext): readonly Finding[] {
    const { escalation, summary_at: summaryAt } = stored.route;
    if (escalation.length === 0) return [];
    if (summaryAt !== undefined) return [{ code: 'escalation-unused', level: 'warning', facts: {} }];
    const steps = escalation.flatMap((step, index) =>
      this.#reach(stored, { zones }, step) === 'no-recipient' ? [index + 1] : [],
    );
    if (steps.length > 0) return [{ code: 'escalation-unreachable', level: 'problem', facts: { steps } }];
    // A step may serve one zone only, but every alert of the route needs some step.
    const gaps = context.enabledRules.flatMap((rule) =>
      context
        .placesOf(rule)
        .filter((place) => escalation.every((step) => this.#reach(stored, place, step) === 'no-recipient'))
        .filter((place) => passesRouteFilters(stored.route, stored.reach, alertOf(rule, place))),
    );
    const affected = [...new Set(gaps.flatMap((place) => place.zones))].filter((zone) => zones.includes(zone));
    return gaps.length === 0 ? [] : [{ code: 'escalation-gap', level: 'warning', facts: { zones: affected } }];
  }

  #simulate(alert: RoutedAlert, place: AlertLocation): Outcome {
    const codes = new Set<Outcome['code']>();
    let open = 0n;
    let zone;
    const routes = [alert.rule, ''].flatMap((id) => this.#routes.get(id) ?? []);
    for (const entry of routes) {
      const { route } = entry;
      if (!passesRouteFilters(route, entry.reach, alert)) continue;
      const reach = this.#reach(entry, place);
      if (reach !== 'delivered') codes.add(reach);
      else if (route.summary_at !== undefined) codes.add('summary-only');
      else if (route.schedule === undefined) return { code: reach };
      else {
        open |= memoise(this.#open, entry, () => openMinutes(route.schedule, this.#nowMs));
        zone = route.schedule.time_zone;
      }
    }
    if (open) return { code: 'routes-closed', open, zone };
    return {
      code: OUTCOMES.find((code) => codes.has(code)) ?? 'no-route',
      exclusion: this.#findExclusion(routes, alert, place),
    };
  }

  /** Finds a minimum without which a route would deliver the alert. */
  #findExclusion(routes: RouteEntry[], alert: RoutedAlert, place: AlertLocation) {
    const delivers = (entry: RouteEntry, routed: RoutedAlert): boolean =>
      passesRouteFilters(entry.route, entry.reach, routed) && this.#reach(entry, place) === 'delivered';
    const extreme: RoutedAlert = { ...alert, severity: 'Extreme' };
    for (const entry of routes) {
      const { min_severity: severity, min_intensity: intensity } = entry.route;
      if (severity && !isSeverityAtLeast(alert.severity, severity) && delivers(entry, extreme))
        return { setting: `min_severity ${severity}`, highest: alert.severity };
      if (intensity === undefined || alert.shaking === undefined) continue;
      for (let highest = Math.ceil(intensity) - 1; highest >= MIN_WARNING_INTENSITY; highest -= 1) {
        if (delivers({ ...entry, route: { ...entry.route, min_intensity: highest } }, alert))
          return { setting: `min_intensity ${intensity}`, highest };
      }
    }
    return undefined;
  }

  #reach(route: RouteEntry, place: AlertLocation, step: RouteStep = route.route) {
    return memoise(
      memoise(this.#reaches, place, () => new Map()),
      step,
      () => {
        const { to, channels = route.route.channels } = step;
        // Those who are only warned of an earthquake cannot acknowledge it, and get no escalation.
        const alert = step === route.route ? place : { zones: place.zones };
        const hops = findFallbackChains(this.#routing, route, { to, channels }, alert)
          .flat()
          .filter((hop) => {
            const account = accountIdOfRecipient(hop.recipient);
            return account === undefined || this.#routing.hasAddress(hop, account);
          });
        if (hops.length === 0) return 'no-recipient';
        return hops.some(({ channel }) => !channel.isFailing) ? 'delivered' : 'channels-failing';
      },
    );
  }
}

/** Minor alerts are often delayed or left unrouted on purpose. */
const isUrgentSeverity = (severity: Severity): boolean => isSeverityAtLeast(severity, 'Moderate');

const zonesReachedBy = ({ route, reach }: RouteEntry, allZones: readonly string[]): readonly string[] =>
  (route.zones ?? allZones).filter((zone) => reach === null || reach.includes(zone));

const isTrigger = (rule: Rule): boolean => rule.kind !== 'quorum' && rule.emits === 'trigger';

/** Finds trigger rules that a route selects in place of their quorum: by their kind, or by id among working rules. */
function checkSelectedTriggers({ rules: ids, kinds }: RoutePolicy, enabledRules: readonly Rule[]): Finding[] {
  if (ids === undefined) {
    const selected = enabledRules.filter(({ kind }) => kinds?.some((each) => each === routeKindOf(kind)));
    if (selected.length === 0 || !selected.every(isTrigger)) return [];
    return [
      { code: 'route-no-alerts', level: 'warning', facts: { rules: selected.map(({ id }) => id), areTriggers: true } },
    ];
  }
  const named = enabledRules.filter(({ id }) => ids.includes(id));
  const covered = named.flatMap((rule) => (rule.kind === 'quorum' ? rule.triggers : []));
  const rules = named.filter((rule) => isTrigger(rule) && !covered.includes(rule.id)).map(({ id }) => id);
  return rules.length === 0 || named.every(isTrigger)
    ? []
    : [{ code: 'route-names-triggers', level: 'warning', facts: { rules } }];
}

const alertOf = (rule: Rule, place: AlertLocation, severity = severitiesOf(rule)[0] ?? rule.severity): RoutedAlert => ({
  ...place,
  rule: rule.id,
  rule_kind: routedKindOf(rule.kind, rule),
  status: rule.status,
  severity,
});

/** The severities that the rule can raise, from the highest to its own. */
function severitiesOf(rule: Rule): readonly Severity[] {
  const levels = [
    rule,
    ...('levels' in rule ? rule.levels : []),
    ...(rule.kind === 'quorum' ? (rule.intensity_levels ?? []) : []),
  ];
  return severitySchema.options.filter(
    (each) => isSeverityAtLeast(each, rule.severity) && levels.some(({ severity }) => severity === each),
  );
}
