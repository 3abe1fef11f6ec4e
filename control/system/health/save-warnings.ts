/** Health findings shown as warnings to the user who saves a change. They never block the change. */
import type { QuorumReadiness } from '../../../contracts/api/rule-sets.ts';
import { appliesToDevice, isLimit, resolveDrafts } from '../../../core/detection/rules/exceptions.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { DeliverabilityChecker } from '../../../core/health/delivery.ts';
import {
  describeFinding,
  ruleNamesOf,
  type HealthLanguage,
  type RuleNames,
} from '../../../core/health/describe-finding.ts';
import type { Finding, FindingCode, FleetDevice } from '../../../core/health/finding.ts';
import { checkStationAvailability } from '../../../core/health/quorum-rule.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import type { RouteEntry } from '../../../core/notifications/routing.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { readBooleanMetricNames } from '../../fleet/devices/sensor-health.ts';
import { waitForProjection } from '../../projection.ts';
import { loadActiveRules } from '../../alerting/rules/active-rules.ts';
import { mutedUntilField } from '../../alerting/rules/muted-until.ts';
import { ruleVisibleSql } from '../../alerting/rules/stored-rule.ts';
import type { DatabaseStore } from '../../stores.ts';
import { getHealthMonitor } from './monitor.ts';
import { FormulaFaultReader } from './read-formula-faults.ts';
import { loadRoutingRows, toNotificationRoutingState } from './read-routing.ts';
import { assessRuleHealthInZones, coverageAnalyserForZones } from './zone-view.ts';
import { loadTimeZone } from '../../time-zone.ts';

type WarningStores = DatabaseStore & { readonly redis?: Redis | undefined };

const PROJECTION_TIMEOUT_MS = 3000;
/** `lintRules` already reports these, with a suggestion for the intended name. */
const NAME_CODES: ReadonlySet<FindingCode> = new Set([
  'no-devices',
  'probe-hidden',
  'zone-missing',
  'unit-mismatch',
  'unit-unspecified',
  'formula-input-unit',
]);

const fixLabel = (language?: HealthLanguage): string => (language === 'es' ? 'Solución' : 'Fix');

function toWarning(finding: Finding, ruleNames: RuleNames, language?: HealthLanguage): string {
  const { title, cause, fix } = describeFinding(finding, language, ruleNames);
  return `${title}: ${cause}. ${fixLabel(language)}: ${fix}`;
}

export const toRuleWarnings = (rule: Rule, findings: readonly Finding[], language?: HealthLanguage): string[] =>
  findings.map((finding) =>
    toWarning({ ...finding, subject: { type: 'rule', id: rule.id } }, ruleNamesOf([rule]), language),
  );

/** A mute is part of the rule, so its warning needs neither Redis nor a running worker. */
async function warnOfMute({ database }: DatabaseStore, rule: Rule, language?: HealthLanguage): Promise<string[]> {
  const devices = rule.kind === 'quorum' ? undefined : rule.scope.devices;
  const { muted_until: until } = mutedUntilField(rule.mutes, devices?.length === 1 ? devices[0] : undefined);
  if (until === undefined) return [];
  const facts = { until, timeZone: await loadTimeZone(database) };
  return toRuleWarnings(rule, [{ code: 'rule-muted', level: 'warning', isTotal: true, facts }], language);
}

/** Returns the warnings of each rule, by id, as if it were saved. A trigger rule gets the warnings of its quorums. */
export async function findRuleWarnings(
  { database, redis }: WarningStores,
  { zones }: Actor,
  saved: readonly Rule[],
  language?: HealthLanguage,
  omitted?: FindingCode,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const warnings = new Map<string, readonly string[]>();
  for (const rule of saved) warnings.set(rule.id, await warnOfMute({ database }, rule, language));
  if (redis === undefined) return warnings;
  const snapshot = await getHealthMonitor({ database, redis }).snapshot();
  if (snapshot.pipeline === undefined) return warnings;
  const ids = new Set(saved.map(({ id }) => id));
  const model = await analyseAsIfSaved({ database }, snapshot.model, saved);
  const switches = await readBooleanMetricNames(redis, model.possibleSwitches).catch(() => new Map<string, string[]>());
  const formulaFaults = await new FormulaFaultReader(redis).read(model, ids).catch(() => undefined);
  // The snapshot's misfits are those of the limits before the change.
  const states = snapshot.states && { ...snapshot.states, switches, formulaFaults, limitMisfits: undefined };
  const ruleNames = ruleNamesOf(coverageAnalyserForZones(model, zones).registry.rules);
  for (const { rule, findings } of assessRuleHealthInZones({ ...snapshot, model, states }, zones)) {
    const triggers = rule.kind === 'quorum' ? rule.triggers : [];
    const cause = [rule.id, ...triggers].find((id) => ids.has(id));
    const shown = findings.filter(
      ({ code, level, isPremature }) =>
        (level === 'problem' || level === 'warning') &&
        isPremature !== true &&
        code !== 'rule-muted' &&
        code !== omitted &&
        !NAME_CODES.has(code),
    );
    if (cause !== undefined)
      warnings.set(cause, [
        ...(warnings.get(cause) ?? []),
        ...shown.map((finding) => toWarning(finding, ruleNames, language)),
      ]);
  }
  return warnings;
}

/** Whether the fleet can reach each quorum among the rules, by id, as if they were saved. Needs access to all zones. */
export async function findQuorumReadiness(
  { database, redis }: WarningStores,
  { zones }: Actor,
  saved: readonly Rule[],
  language: HealthLanguage,
): Promise<ReadonlyMap<string, QuorumReadiness>> {
  const quorums = saved.filter((rule) => rule.kind === 'quorum');
  if (redis === undefined || zones !== null || quorums.length === 0) return new Map();
  const { pipeline, model: stored, states, nowMs } = await getHealthMonitor({ database, redis }).snapshot();
  if (pipeline === undefined) return new Map();
  const model = await analyseAsIfSaved({ database }, stored, saved);
  const ruleNames = ruleNamesOf(model.registry.rules);
  const readiness = new Map<string, QuorumReadiness>();
  for (const rule of quorums) {
    const network = model.networkOf(rule);
    const { stations, canReachQuorum, findings } = network;
    if (canReachQuorum && states === undefined) continue;
    const finding =
      canReachQuorum && states
        ? checkStationAvailability(rule, network, states, nowMs).find(({ level }) => level === 'problem')
        : findings[0];
    const described =
      finding && describeFinding({ ...finding, subject: { type: 'rule', id: rule.id } }, language, ruleNames);
    const obstacle = described ? `${described.cause}. ${fixLabel(language)}: ${described.fix}` : null;
    readiness.set(rule.id, { reachable: obstacle === null, stations: stations.length, required: rule.k, obstacle });
  }
  return readiness;
}

async function analyseAsIfSaved(
  { database }: DatabaseStore,
  { registry }: RuleCoverageAnalyser,
  saved: readonly Rule[],
): Promise<RuleCoverageAnalyser> {
  // Read from PostgreSQL: a trigger rule that was just saved may not be projected yet.
  const isOfQuorum = (rule: Rule): boolean => rule.kind === 'quorum' || rule.emits === 'trigger';
  const inForce = saved.some(isOfQuorum) ? await loadActiveRules(database) : [];
  const others = inForce.filter((rule) => isOfQuorum(rule) && !saved.some(({ id }) => id === rule.id));
  const drafts = resolveDrafts(saved, registry.rules);
  // A limit has no findings about devices outside its scope, and most limits are for a few of many.
  const isConcerned = ({ id, zones, tags }: FleetDevice): boolean =>
    drafts.some((rule) => !isLimit(rule) || appliesToDevice(rule, { device: id, zones, tags }));
  return new RuleCoverageAnalyser({
    ...registry,
    devices: registry.devices.filter(isConcerned),
    rules: [...others, ...drafts],
  });
}

export async function findRouteWarnings(
  { database }: DatabaseStore,
  { zones }: Actor,
  route: RouteEntry,
  language?: HealthLanguage,
): Promise<string[]> {
  if (route.disabled) return [];
  const { rows } = await database.query<{ rules: string[]; zones: string[] }>(
    `SELECT ARRAY(SELECT id FROM current_rules r WHERE ${ruleVisibleSql('$1')} ORDER BY id) AS rules,
       ARRAY(SELECT id FROM zones) AS zones`,
    [zones],
  );
  const check = new DeliverabilityChecker(toNotificationRoutingState(await loadRoutingRows(database)), Date.now());
  const ruleIds = new Set(rows[0]?.rules);
  const enabledRules = (await loadActiveRules(database)).filter(({ id }) => ruleIds.has(id));
  const ruleNames = ruleNamesOf(enabledRules);
  return check
    .checkRoute(route, { ruleIds, enabledRules, placesOf: () => [], zones: rows[0]?.zones ?? [] })
    .map((finding) => toWarning({ ...finding, subject: { type: 'route', id: route.id } }, ruleNames, language));
}

/** After a device import, warns about quorums that the fleet could not reach even if every device worked. */
export async function findFleetWarnings({ database, redis }: WarningStores, { zones }: Actor): Promise<string[]> {
  if (redis === undefined) return [];
  const { rows } = await database.query<{ version: string }>(
    `SELECT version::text FROM registry_state WHERE EXISTS (SELECT FROM rules WHERE kind = 'quorum')`,
  );
  const isProjected =
    rows[0] && (await waitForProjection(redis, rows[0].version, PROJECTION_TIMEOUT_MS).catch(() => false));
  if (isProjected !== true) return [];
  const snapshot = await getHealthMonitor({ database, redis }).invalidate().snapshot();
  const ruleNames = ruleNamesOf(coverageAnalyserForZones(snapshot.model, zones).registry.rules);
  // New devices have not sent anything yet, so only the configuration is checked.
  return [...assessRuleHealthInZones({ ...snapshot, states: undefined, delivery: undefined }, zones)]
    .filter(({ rule }) => rule.kind === 'quorum' && rule.status === 'Actual')
    .flatMap(({ findings }) =>
      findings.filter(({ code, level }) => level !== 'info' && code !== 'rule-muted' && code !== 'only-simulated'),
    )
    .map((finding) => toWarning(finding, ruleNames));
}
