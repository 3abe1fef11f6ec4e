import { withExceptions } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { assessRuleHealth, type RuleHealth } from '../../../core/health/assess.ts';
import type { Finding } from '../../../core/health/finding.ts';
import { memoise } from '../../../core/health/memoise.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import type { HealthSnapshot } from './snapshot.ts';

const MAX_VIEWS = 100;
const views = new WeakMap<RuleCoverageAnalyser, Map<string, RuleCoverageAnalyser>>();

/** The registry as users of these zones see it: their devices, and the rules that may concern them. */
export function coverageAnalyserForZones(full: RuleCoverageAnalyser, zones: ZoneScope): RuleCoverageAnalyser {
  if (zones === null) return full;
  const cache = memoise(views, full, () => new Map());
  return memoise(cache, JSON.stringify(zones), () => {
    const devices = full.registry.devices.filter((device) => overlapsZones(zones, device.zones));
    const ids = new Set(devices.map(({ id }) => id));
    const rules = withExceptions(full.registry.rules).filter((rule) => isVisible(rule, zones, ids));
    const disabledDevices = full.registry.disabledDevices?.filter((device) => overlapsZones(zones, device.zones));
    if (cache.size >= MAX_VIEWS) cache.clear();
    return new RuleCoverageAnalyser({ ...full.registry, devices, disabledDevices, rules, unreadableRules: [] });
  });
}

function isVisible(rule: Rule, zones: readonly string[], devices: ReadonlySet<string>): boolean {
  if (rule.kind === 'quorum' || zones.length === 0) return zones.length > 0;
  return (
    overlapsZones(rule.scope.zones ?? null, zones) &&
    (rule.scope.devices?.some((id) => devices.has(id)) ?? true) &&
    (rule.kind !== 'geofence' || zones.includes(rule.zone))
  );
}

/** The health of each rule, derived only from devices in these zones. Quorums are global, so only their outcome is shown. */
export function* assessRuleHealthInZones(snapshot: HealthSnapshot, zones: ZoneScope): Generator<RuleHealth, void> {
  const model = coverageAnalyserForZones(snapshot.model, zones);
  for (const rule of model.alerting) {
    if (zones === null) yield assessRuleHealth(rule, snapshot);
    else if (rule.kind === 'quorum') yield redactQuorum(assessRuleHealth(rule, snapshot));
    // An unscoped rule need not have devices in these zones.
    else if (model.hasDevices(rule) || rule.scope.zones !== undefined || rule.scope.devices !== undefined) {
      const health = assessRuleHealth(rule, { ...snapshot, model });
      yield { ...health, findings: health.findings.map((finding) => withOwnZones(finding, zones)) };
    }
  }
}

const DELIVERY_CODES: ReadonlySet<Finding['code']> = new Set([
  'no-route',
  'no-recipient',
  'channels-failing',
  'level-unrouted',
  'routes-closed',
  'summary-only',
  'rule-muted',
  'rule-off-schedule',
]);

function redactQuorum(health: RuleHealth): RuleHealth {
  const fault = health.findings.find(
    ({ code, level, isTotal }) =>
      !DELIVERY_CODES.has(code) && (level !== 'warning' || (isTotal === true && health.rule.status === 'Actual')),
  );
  const others = health.findings.filter(({ code }) => DELIVERY_CODES.has(code));
  if (fault === undefined) return { ...health, findings: others };
  const { level, subject, isTotal } = fault;
  return {
    ...health,
    findings: [
      level === 'unknown' ? fault : { code: 'quorum-impaired', level, subject, isTotal, facts: {} },
      ...others,
    ],
  };
}

function withOwnZones(finding: Finding, own: readonly string[]): Finding {
  if ('repairs' in finding.facts) {
    // Saving a limit for all devices needs access to all zones.
    const repairs = finding.facts.repairs.filter(({ input }) => (input.site ?? input.device) !== undefined);
    return { ...finding, facts: { ...finding.facts, repairs } } as Finding;
  }
  if (!('zones' in finding.facts)) return finding;
  const zones = finding.facts.zones?.filter((zone) => own.includes(zone)) ?? null;
  return { ...finding, facts: { ...finding.facts, zones } } as Finding;
}
