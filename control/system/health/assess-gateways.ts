import type { RuleHealth } from '../../../core/health/assess.ts';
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
  const withRules = findings.map((finding): Finding => {
    if (finding.code !== 'gateway-offline') return finding;
    const own = gateways.find(({ id }) => id === finding.subject?.id)?.devices.filter((device) => cutOff.has(device));
    const caused = own?.length === cutOff.size ? symptoms : findSymptoms(snapshot, zones, rules, new Set(own));
    return { ...finding, facts: { ...finding.facts, rules: [...caused].flatMap(({ subject }) => subject?.id ?? []) } };
  });
  return { findings: withRules, cutOff, symptoms };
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
  const restored = assessRuleHealthInZones({ ...snapshot, states: withDevicesOnline(snapshot.states, cutOff) }, zones);
  const remaining = new Set(restored.flatMap(({ findings }) => findings.map(findingKey)));
  return new Set(suspects.filter((finding) => !remaining.has(findingKey(finding))));
}
