import type { Rule } from '../../../core/detection/rules/rule.ts';
import { markAlertedOutages } from '../../../core/health/alerted-outages.ts';
import {
  canDetectEarthquakes,
  findIncompleteSetup,
  overallHealthStatus,
  type RuleHealth,
} from '../../../core/health/assess.ts';
import {
  sortFindingsBySeverity,
  truncateDeviceList,
  warnOfDevices,
  type Finding,
  type HealthStatus,
} from '../../../core/health/finding.ts';
import { calibratedProbes } from '../../../core/health/calibrations.ts';
import { ruleNamesOf, type RuleNames } from '../../../core/health/describe-finding.ts';
import { withDevicesOnline } from '../../../core/health/gateways.ts';
import {
  checkHeartbeat,
  checkPhoneChannels,
  checkInstallation,
  checkRestarts,
  checkRetention,
  checkSubscribers,
} from '../../../core/health/installation.ts';
import { checkNightlyBackups } from '../../../core/health/nightly-backups.ts';
import { checkLeftOutEntries } from '../../../core/health/left-out-entries.ts';
import { findZonesWithOfflineDevices } from '../../../core/health/offline-zones.ts';
import { checkRouteAccounts } from '../../../core/health/route-accounts.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { channelVisibleSql } from '../../notifications/channels/channel-scope.ts';
import { zonesOfRoute } from '../../notifications/routes/route-scope.ts';
import { coversZones, type ZoneScope } from '../../zone-scope.ts';
import { assessGateways } from './assess-gateways.ts';
import { collectInTurns } from './in-turns.ts';
import { findClockSkewProblems } from './read-device-states.ts';
import type { HealthStores, HealthSnapshot } from './snapshot.ts';
import { assessRuleHealthInZones, coverageAnalyserForZones } from './zone-view.ts';
import { isOverdue } from '../../../core/records/calibration.ts';

export interface HealthReport {
  readonly status: HealthStatus;
  /** Sorted by level, worst first. */
  readonly findings: readonly Finding[];
  /**
   * Also includes findings that are mere symptoms of a platform fault, for compatibility of `/v1/troubles` and
   * `/v1/proof`.
   */
  readonly withSymptoms: readonly Finding[];
  readonly rules: readonly RuleHealth[];
  /** Of the rules that the viewer may see. */
  readonly ruleNames: RuleNames;
  readonly snapshot: HealthSnapshot;
}

export type HealthViewer = Pick<Actor, 'role' | 'zones'>;

/** Builds the installation's health report, limited to what the viewer may see. */
export async function buildHealthReport(
  stores: HealthStores,
  snapshot: HealthSnapshot,
  viewer: HealthViewer,
): Promise<HealthReport> {
  const { zones } = viewer;
  const model = coverageAnalyserForZones(snapshot.model, zones);
  const rules = await collectInTurns(assessRuleHealthInZones(snapshot, zones));
  const isRegistryKnown = snapshot.pipeline !== undefined && zones?.length !== 0;
  const gateways = assessGateways(snapshot, zones, rules);
  const isGlobalAdmin = zones === null && hasRole(viewer, 'admin');
  const unsent = snapshot.unsentReports?.find((each) => hasRole(viewer, 'admin') && coversZones(zones, each.zones));
  const { nightly } = snapshot.installation;
  const hasRealDevices = model.registry.devices.some(({ status }) => status === 'Actual');
  const withSymptoms = sortFindingsBySeverity([
    ...snapshot.platform,
    ...checkInstallation(snapshot.installation, {
      hasAccounts: (snapshot.routing?.people.size ?? 0) > 0,
      needsNotices: isGlobalAdmin && (snapshot.hasChannels || snapshot.isStreamOnly),
      needsBackups: isGlobalAdmin && snapshot.isEmbedded === false && nightly === undefined && hasRealDevices,
    }),
    ...(isGlobalAdmin ? checkNightlyBackups(nightly, snapshot.nowMs) : []),
    ...(isGlobalAdmin ? checkHeartbeat(snapshot.installation, hasRealDevices && snapshot.hasChannels) : []),
    ...(isGlobalAdmin ? checkRetention(snapshot.installation, snapshot.nowMs) : []),
    ...(isGlobalAdmin ? checkRestarts(snapshot.installation, snapshot.nowMs) : []),
    ...(isGlobalAdmin ? checkPhoneChannels(snapshot.installation) : []),
    ...(isGlobalAdmin ? checkSubscribers(snapshot.installation, canDetectEarthquakes(rules) !== 'no') : []),
    ...(unsent ? [{ code: 'report-unsent', level: 'warning', facts: { failure: unsent.failure } } as const] : []),
    ...(isGlobalAdmin ? (snapshot.machineLoss ?? []) : []),
    ...(isGlobalAdmin ? checkLeftOutEntries(snapshot.leftOutEntries, snapshot.nowMs) : []),
    ...(snapshot.routing === undefined ? [{ code: 'routing-unknown', level: 'unknown', facts: {} } as const] : []),
    ...(isRegistryKnown ? findIncompleteSetup(rules, snapshot) : []),
    ...model.registry.unreadableRules.map((id): Finding => ({
      code: 'rule-unreadable',
      level: 'problem',
      subject: { type: 'rule', id },
      facts: {},
    })),
    ...gateways.findings,
    ...rules
      .flatMap((rule) => rule.findings)
      // `checkDevices` reports maintenance once for all rules.
      .filter((finding) => finding.code !== 'devices-in-maintenance' && !gateways.symptoms.has(finding)),
    ...(hasRole(viewer, 'operator')
      ? [...(await checkChannels(stores, snapshot, zones)), ...checkRoutes(snapshot, zones)]
      : []),
    ...(isGlobalAdmin ? [...checkAddresses(snapshot), ...checkAccounts(snapshot)] : []),
    ...(await checkDevices(stores, snapshot, zones, gateways.cutOff)),
  ]);
  const causes = withSymptoms.filter((finding) => !isSymptom(finding, snapshot));
  const findings = markAlertedOutages(causes, snapshot);
  const ruleNames = ruleNamesOf(model.registry.rules);
  return { status: overallHealthStatus(findings), findings, withSymptoms, rules, ruleNames, snapshot };
}

/** While readings do not reach the rules, every device looks offline. Without a worker, the probe stops there too. */
function isSymptom(finding: Finding, { states, pipeline }: HealthSnapshot): boolean {
  if (finding.code === 'zone-offline') return states === undefined;
  return finding.code === 'link-broken' && finding.facts.link === 'worker' && pipeline?.workers === 0;
}

/** Only a warning: a rule or route that is left without recipients has its own finding. */
function checkAddresses({ routing }: HealthSnapshot): readonly Finding[] {
  const [first] = routing?.bounces ?? [];
  if (first === undefined) return [];
  const handles = [...new Set(routing?.bounces.map(({ handle }) => handle))];
  return [{ code: 'address-rejected', level: 'warning', facts: { handles, failure: first.failure } }];
}

function checkAccounts({ routeAccounts = [], routing, pipeline, model }: HealthSnapshot): readonly Finding[] {
  if (routeAccounts.length === 0 || routing === undefined || pipeline === undefined) return [];
  const { rules, devices, disabledDevices = [], zones } = model.registry;
  const fleet = { hasZones: zones.size > 0, rules, devices: [...devices, ...disabledDevices] };
  return checkRouteAccounts(routeAccounts, routing.routes, fleet);
}

function checkRoutes(snapshot: HealthSnapshot, zones: ZoneScope): readonly Finding[] {
  const { routing, delivery, model, pipeline, states, nowMs } = snapshot;
  if (routing === undefined || delivery === undefined || pipeline === undefined) return [];
  const { rules, unreadableRules, zones: allZones } = coverageAnalyserForZones(model, zones).registry;
  const ruleIds = new Set([...rules.map(({ id }) => id), ...unreadableRules]);
  const context = {
    ruleIds,
    enabledRules: rules.filter(({ enabled }) => enabled),
    zones: [...allZones.keys()],
    placesOf: (rule: Rule) => model.placesOf(rule, states && { states, nowMs }),
  };
  const subjectOf = (id: string) => ({ type: 'route', id }) as const;
  return [
    ...(zones === null ? routing.unreadableRoutes : []).map((id): Finding => ({
      code: 'route-unreadable',
      level: 'problem',
      subject: subjectOf(id),
      facts: {},
    })),
    ...routing.routes
      .filter((route) => !route.disabled && zones?.length !== 0 && coversZones(zones, zonesOfRoute(route)))
      .flatMap((route) =>
        delivery.checkRoute(route, context).map((finding) => ({ ...finding, subject: subjectOf(route.id) })),
      ),
  ];
}

async function checkChannels(
  { database }: HealthStores,
  { routing }: HealthSnapshot,
  zones: ZoneScope,
): Promise<readonly Finding[]> {
  let failing = routing?.failingChannels ?? [];
  if (zones !== null && failing.length > 0) {
    const seen = await database
      ?.query<{ id: string }>(`SELECT id FROM channels c WHERE ${channelVisibleSql('$1')}`, [zones])
      .catch(() => undefined);
    failing = failing.filter(({ id }) => seen?.rows.some((row) => row.id === id));
  }
  return failing.map(({ id, sinceMs, ...facts }) => ({
    code: 'channel-failing',
    level: 'problem',
    subject: { type: 'channel', id },
    sinceMs,
    facts,
  }));
}

async function checkDevices(
  { redis }: HealthStores,
  snapshot: HealthSnapshot,
  zones: ZoneScope,
  cutOff: ReadonlySet<string>,
): Promise<readonly Finding[]> {
  const { model, lastStates: states, clockOffsetsMs } = snapshot;
  if (states === undefined) return [];
  const { registry } = coverageAnalyserForZones(model, zones);
  const { devices } = registry;
  const offline = findZonesWithOfflineDevices({
    devices,
    zones,
    states: withDevicesOnline(states, cutOff),
    hasZones: model.registry.zones.size > 0,
    nameOfZone: (zone) => model.registry.zones.get(zone)?.name ?? zone,
    // Stations of all zones count towards detection, but none is named in the finding.
    quorums: model.alerting.flatMap((rule) =>
      rule.kind === 'quorum' ? [{ rule, stations: model.networkOf(rule).stations }] : [],
    ),
  });
  const clocks = await findClockSkewProblems(redis, devices, clockOffsetsMs, states).catch(() => []);
  const drained = devices.filter(({ id }) => states.lowBatteries.has(id) && !states.isInMaintenance(id));
  const looping = devices.filter(({ id }) => states.rebootLoops?.has(id) && !states.isInMaintenance(id));
  const probes = calibratedProbes(registry);
  const paused = devices.filter(({ id }) => states.isInMaintenance(id));
  const maintenance: Finding = { code: 'devices-in-maintenance', level: 'info', facts: truncateDeviceList(paused) };
  // During a platform outage, offline devices are only a warning.
  return [
    ...(snapshot.states === undefined ? offline.map((each): Finding => ({ ...each, level: 'warning' })) : offline),
    ...clocks,
    ...warnOfDevices(
      'calibration-overdue',
      probes.filter((each) => isOverdue(each, snapshot.nowMs)),
    ),
    ...warnOfDevices(
      'calibration-large',
      probes.filter((each) => each.isLarge),
    ),
    ...warnOfDevices('reboot-loop', looping),
    ...warnOfDevices('battery-low', drained),
    ...(paused.length > 0 ? [maintenance] : []),
  ];
}
