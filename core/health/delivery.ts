import type { ZonedAlert } from '../alerts/warned-area.ts';
import { isScheduleOpen } from '../detection/rules/active-hours.ts';
import type { Rule } from '../detection/rules/rule.ts';
import { isSeverityAtLeast, passesRouteFilters, type RoutedAlert } from '../notifications/route-match.ts';
import {
  accountIdOfRecipient,
  findFallbackChains,
  type ChannelRecipient,
  type RoutingConfig,
  type RouteEntry,
} from '../notifications/routing.ts';
import { closestWord } from '../text/closest-word.ts';
import type { Finding } from './finding.ts';

/** The routing, plus address availability, which is otherwise known only at send time. */
export interface RoutingWithAddresses extends RoutingConfig {
  /** Whether the channel has an address for the account: an email address that is not rejected, or a push subscription. */
  readonly hasAddress: (hop: ChannelRecipient, account: string) => boolean;
}

/** Delivery outcomes, from best to worst. */
const OUTCOMES = [
  'delivered',
  'summary-only',
  'routes-closed',
  'channels-failing',
  'no-recipient',
  'no-route',
] as const;
type Outcome = (typeof OUTCOMES)[number];

type Reach = 'delivered' | 'channels-failing' | 'no-recipient';

/** A location (zones, shaking and device tags) that a rule's alerts can have. */
export type AlertLocation = ZonedAlert & Pick<RoutedAlert, 'tags'>;

/**
 * Dry-runs hypothetical alerts through the notifier's route matching and recipient resolution. Caches results, so it is
 * valid for one routing only.
 */
export class DeliverabilityChecker {
  readonly #routing: RoutingWithAddresses;
  readonly #routes: readonly RouteEntry[];
  readonly #namedRules: ReadonlySet<string>;
  readonly #closed: ReadonlySet<RouteEntry>;
  readonly #outcomes = new Map<string, WeakMap<AlertLocation, Outcome>>();
  readonly #reaches = new WeakMap<AlertLocation, Map<RouteEntry, Reach>>();

  constructor(routing: RoutingWithAddresses, closed: readonly RouteEntry[]) {
    this.#routing = routing;
    this.#routes = routing.routes.filter(({ disabled }) => !disabled);
    this.#namedRules = new Set(this.#routes.flatMap(({ route }) => route.rules ?? []));
    this.#closed = new Set(closed);
  }

  /** Explains why the rule's alerts would notify nobody in some of these locations; undefined if all are covered. */
  checkRule(rule: Rule, places: readonly AlertLocation[]): Finding | undefined {
    const severity = highestSeverity(rule);
    const key = JSON.stringify([this.#namedRules.has(rule.id) && rule.id, rule.kind, rule.status, severity]);
    const known = this.#outcomes.get(key) ?? new WeakMap<AlertLocation, Outcome>();
    this.#outcomes.set(key, known);
    const outcomes = places.map((place) => {
      const outcome = known.get(place) ?? this.#simulate(rule, severity, place);
      known.set(place, outcome);
      return outcome;
    });
    const code = OUTCOMES.findLast((outcome) => outcomes.includes(outcome));
    if (code === undefined || code === 'delivered') return undefined;
    if (code === 'routes-closed') return { code, level: 'warning', facts: {} };
    if (code === 'summary-only') return rule.kind === 'quorum' ? { code, level: 'problem', facts: {} } : undefined;
    const affected = places.filter((_, index) => outcomes[index] === code);
    const zones = affected.length === places.length ? null : [...new Set(affected.flatMap((place) => place.zones))];
    if (code !== 'no-route') return { code, level: 'problem', facts: { zones } };
    // Places in the same zones can differ in their outcome only through routes that select tags.
    const unrouted = new Set(affected.map((place) => place.zones.join()));
    const isByTags = places.some((place, index) => outcomes[index] !== code && unrouted.has(place.zones.join()));
    const facts = isByTags ? { severity, zones: null, untagged: true } : { severity, zones };
    // Only a warning for minor alerts, which are often left unrouted on purpose.
    return { code, level: isSeverityAtLeast(severity, 'Moderate') ? 'problem' : 'warning', facts };
  }

  /**
   * Findings that keep a route from notifying anyone, whatever the alert.
   * @param allZones ids of all existing zones
   */
  checkRoute(stored: RouteEntry, rules: ReadonlySet<string>, allZones: readonly string[]): readonly Finding[] {
    const { route, reach } = stored;
    const unknown = (route.rules ?? []).filter((id) => !rules.has(id));
    const findings: Finding[] = [];
    if (unknown[0] !== undefined) {
      const level = unknown.length === route.rules?.length ? 'problem' : 'warning';
      findings.push({
        code: 'route-unknown-rules',
        level,
        facts: { rules: unknown, suggestion: closestWord(unknown[0], rules) },
      });
    }
    const zones = (route.zones ?? allZones).filter((zone) => reach === null || reach.includes(zone));
    if (this.#reach(stored, { zones }) !== 'no-recipient') return findings;
    const hasChannel = route.channels.some((id) => this.#routing.channels.has(id));
    const hasAudience = route.to.people.length + route.to.roles.length > 0;
    const code = hasChannel ? (hasAudience ? 'route-unreachable' : 'route-no-audience') : 'route-no-channel';
    return [...findings, { code, level: 'problem', facts: {} }];
  }

  #simulate(rule: Rule, severity: Rule['severity'], place: AlertLocation): Outcome {
    const alert = { ...place, rule: rule.id, rule_kind: rule.kind, status: rule.status, severity };
    const outcomes = new Set<Outcome>();
    for (const route of this.#routes) {
      if (!passesRouteFilters(route.route, route.reach, alert)) continue;
      const reach = this.#reach(route, place);
      if (reach !== 'delivered') outcomes.add(reach);
      else if (route.route.summary_at !== undefined) outcomes.add('summary-only');
      else if (this.#closed.has(route)) outcomes.add('routes-closed');
      else return 'delivered';
    }
    return OUTCOMES.find((outcome) => outcomes.has(outcome)) ?? 'no-route';
  }

  #reach(route: RouteEntry, place: AlertLocation): Reach {
    const known = this.#reaches.get(place) ?? new Map<RouteEntry, Reach>();
    this.#reaches.set(place, known);
    let reach = known.get(route);
    if (reach === undefined) {
      const hops = findFallbackChains(this.#routing, route, route.route, place)
        .flat()
        .filter((hop) => {
          const account = accountIdOfRecipient(hop.recipient);
          return account === undefined || this.#routing.hasAddress(hop, account);
        });
      reach =
        hops.length === 0
          ? 'no-recipient'
          : hops.some(({ channel }) => !channel.isFailing)
            ? 'delivered'
            : 'channels-failing';
      known.set(route, reach);
    }
    return reach;
  }
}

export const findOffScheduleRoutes = ({ routes }: RoutingConfig, nowMs: number): readonly RouteEntry[] =>
  routes.filter(({ route }) => route.schedule !== undefined && !isScheduleOpen(route.schedule, nowMs));

/** The highest severity that the rule can raise. Routing only the higher levels of a rule is legitimate. */
function highestSeverity(rule: Rule): Rule['severity'] {
  const levels = [
    ...('levels' in rule ? rule.levels : []),
    ...(rule.kind === 'quorum' ? (rule.intensity_levels ?? []) : []),
  ];
  return levels.reduce(
    (highest, { severity }) => (isSeverityAtLeast(severity, highest) ? severity : highest),
    rule.severity,
  );
}
