/** Finds the people whom an outage's message will reach soon, so that a gateway's health notice need not repeat it. */
import { isOfflineSwitch } from '../detection/rules/rule-metrics.ts';
import type { AbsenceRule } from '../detection/rules/rule.ts';
import { matchesRouteAt } from '../notifications/route-match.ts';
import { FIXED_RECIPIENT_KEY, findFallbackChains, type RoutingConfig } from '../notifications/routing.ts';
import { staleAfterS } from '../telemetry/stale.ts';
import { HOUR_S, MINUTE_MS } from '../time/units.ts';
import type { RuleHealthContext } from './assess.ts';
import type { Finding, FleetDevice } from './finding.ts';
import { findGatewayFault, type GatewayHealth } from './gateways.ts';
import type { Outage } from './outage.ts';
import { checkRuleActive, isMutedSingly } from './rule-input.ts';

const REACHED_WITHIN_MS = 10 * MINUTE_MS;

interface AudienceContext extends Pick<RuleHealthContext, 'model' | 'states' | 'nowMs'> {
  readonly gateways: readonly GatewayHealth[];
  readonly routing: RoutingConfig | undefined;
}

/** The devices that the finding certainly cuts off. None if a quorum suffers, which no outage's message would say. */
function findCutOff(
  { code, subject, facts }: Finding,
  { gateways, model, states, nowMs }: AudienceContext,
): ReadonlySet<string> {
  const gateway = gateways.find(({ id }) => id === subject?.id);
  const isBroker = code === 'gateway-input-down' && !('feed' in facts) && gateway?.hasWorkingInput !== true;
  if (!gateway || !states || !(isBroker || code === 'gateway-offline' || code === 'gateway-not-delivering'))
    return new Set();
  const devices = new Set(findGatewayFault(gateway, states, nowMs)?.devices);
  const stations = model.alerting.flatMap((rule) => (rule.kind === 'quorum' ? model.networkOf(rule).stations : []));
  return stations.some(({ device }) => devices.has(device)) ? new Set() : devices;
}

/** Returns keys of the form `account:<id>` and `channel:<id>`. */
export function findOutageAudience(
  finding: Finding,
  outages: readonly Outage[],
  context: AudienceContext,
): ReadonlySet<string> {
  const { model, states, routing, nowMs } = context;
  const audience = new Set<string>();
  const cutOff = findCutOff(finding, context);
  if (states === undefined || routing === undefined || cutOff.size === 0) return audience;
  const members = new Set(
    outages.flatMap((each) => (each.endedMs === undefined ? each.members.map(({ device }) => device) : [])),
  );
  const alertsSoon = (rule: AbsenceRule, device: FleetDevice): boolean => {
    const { id } = device;
    if (!cutOff.has(id) || isMutedSingly(rule, device, nowMs) || states.isInMaintenance(id)) return false;
    if (states.rules?.active?.has(`${rule.id}|${id}`) === true) return members.has(id);
    const intervalS = states.isTooNewToMiss?.(id) === true ? HOUR_S : (states.reportIntervalS(id) ?? HOUR_S);
    const absentS = Math.max(rule.absent_s, isOfflineSwitch(rule) ? staleAfterS(intervalS * 1e6) : 0);
    const inMs = (states.lastSeenMs(id) ?? 0) + absentS * 1000 - nowMs;
    return inMs > -MINUTE_MS && inMs <= REACHED_WITHIN_MS;
  };
  for (const rule of model.alerting) {
    if (rule.kind !== 'absence' || rule.status !== 'Actual' || checkRuleActive(rule, nowMs) !== undefined) continue;
    const alerting = model.eligibleDevicesOf(rule).filter((device) => alertsSoon(rule, device));
    for (const place of new Set(alerting.map((device) => model.placeOfDevice(device)))) {
      const alert = { ...place, rule: rule.id, rule_kind: rule.kind, status: rule.status, severity: rule.severity };
      const chains = routing.routes
        .filter(
          ({ route, reach, disabled }) => !disabled && !route.summary_at && matchesRouteAt(route, reach, alert, nowMs),
        )
        .flatMap((entry) => findFallbackChains(routing, entry, entry.route, alert));
      for (const { channel, recipient } of chains.flatMap((chain) => chain.find((hop) => !hop.channel.isFailing) ?? []))
        audience.add(recipient === FIXED_RECIPIENT_KEY ? `channel:${channel.id}` : recipient);
    }
  }
  return audience;
}
