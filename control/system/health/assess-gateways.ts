import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { canDetectEarthquakes, type RuleHealth } from '../../../core/health/assess.ts';
import { findingKey, type Finding } from '../../../core/health/finding.ts';
import { checkGateways, withDevicesOnline, type GatewayCheck } from '../../../core/health/gateways.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import type { HealthSnapshot } from './snapshot.ts';
import { assessRuleHealthInZones, coverageAnalyserForZones } from './zone-view.ts';

const OFFLINE_CODES: ReadonlySet<Finding['code']> = new Set(['devices-offline', 'voters-offline', 'quorum-impaired']);

interface GatewayAssessment extends GatewayCheck {
  /** Findings of rules that only repeat a gateway's outage. Those rules still cannot fire. */
  readonly symptoms: ReadonlySet<Finding>;
}

/** Reports a gateway's outage once, in place of the findings for its devices and their rules. */
export function assessGateways(
  snapshot: HealthSnapshot,
  zones: ZoneScope,
  rules: readonly RuleHealth[],
): GatewayAssessment {
  const { gateways, states, model, nowMs } = snapshot;
  // During a platform outage no gateway can deliver, which is not their fault.
  if (states === undefined || gateways.length === 0) return { findings: [], cutOff: new Set(), symptoms: new Set() };
  const visible =
    zones === null ? undefined : new Set(coverageAnalyserForZones(model, zones).registry.devices.map(({ id }) => id));
  const { findings, cutOff } = checkGateways(gateways, { states, nowMs, visible });
  const symptoms = findSymptoms(snapshot, zones, rules, cutOff);
  const rulesStoppedBy = ({ subject: gateway }: Finding): string[] => {
    const own = gateways.find(({ id }) => id === gateway?.id)?.devices.filter((device) => cutOff.has(device));
    const caused = own?.length === cutOff.size ? symptoms : findSymptoms(snapshot, zones, rules, new Set(own));
    return [...caused].flatMap(({ subject }) => subject?.id ?? []);
  };
  const withRules = findings.map((finding): Finding => {
    if (finding.code === 'gateway-offline')
      return { ...finding, facts: { ...finding.facts, rules: rulesStoppedBy(finding) } };
    if (finding.code !== 'gateway-input-down' || !('feed' in finding.facts)) return finding;
    return { ...finding, facts: { ...finding.facts, ...describeLoss(rulesStoppedBy(finding), rules) } };
  });
  return { findings: withRules, cutOff, symptoms };
}

/** Returns the affected rules that cannot fire, and whether that stops earthquake detection altogether. */
function describeLoss(affected: readonly string[], rules: readonly RuleHealth[]) {
  const stopped = rules.flatMap(({ rule, canFire }) => (canFire === 'no' && affected.includes(rule.id) ? rule : []));
  const hasEarthquakeRule = stopped.some((rule) => rule.status === 'Actual' && isEarthquakeRule(rule));
  return {
    rules: stopped.map(({ id }) => id),
    stopsDetection: hasEarthquakeRule && canDetectEarthquakes(rules) === 'no',
  };
}

/** The findings of rules that would go away if the cut-off devices were online. */
function findSymptoms(
  snapshot: HealthSnapshot,
  zones: ZoneScope,
  rules: readonly RuleHealth[],
  cutOff: ReadonlySet<string>,
): ReadonlySet<Finding> {
  const suspects = rules.flatMap(({ findings }) => findings).filter(({ code }) => OFFLINE_CODES.has(code));
  if (snapshot.states === undefined || cutOff.size === 0 || suspects.length === 0) return new Set();
  const restored = [
    ...assessRuleHealthInZones({ ...snapshot, states: withDevicesOnline(snapshot.states, cutOff) }, zones),
  ];
  const remaining = new Set(restored.flatMap(({ findings }) => findings.map(findingKey)));
  return new Set(suspects.filter((finding) => !remaining.has(findingKey(finding))));
}
