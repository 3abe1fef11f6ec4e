import { isEarthquakeRule } from '../alerts/is-earthquake.ts';
import { adaptQuorumToDensity } from '../detection/quorum/adapt.ts';
import { detectionTimeS, type EligibleStation } from '../detection/quorum/detection-time.ts';
import { quorumClockToleranceS } from '../detection/engine/clock-tolerance.ts';
import { arrivalToleranceS } from '../detection/quorum/quorum-event.ts';
import { independentVoters } from '../detection/quorum/trigger.ts';
import { ruleUnitOf } from '../detection/rules/rule-unit.ts';
import type { ScopedRule } from '../detection/engine/rule-index.ts';
import type { QuorumRule } from '../detection/rules/rule.ts';
import { METRES_PER_DEGREE, type Position } from '../geo/position.ts';
import { SpatialIndex } from '../geo/spatial-index.ts';
import { gatewayOfOwner } from '../identity/gateway-owner.ts';
import type { RuleDeviceCoverage } from './coverage.ts';
import { canDeviceRaiseStatus } from './device-rule.ts';
import type { DeviceStates } from './device-states.ts';
import { truncateDeviceList, warnOfDevices, type Finding, type FleetDevice } from './finding.ts';
import { checkDroppedValues, describeLockedOut, isRefusedByIngest } from './gateway-devices.ts';
import { checkRuleActive, checkUsableReadings, isLockedOut, isMutedSingly, readingIntervalS } from './rule-input.ts';
import { metricsOfRule } from './unmonitored-devices.ts';

/** Measured offsets include network delay and up to a second of rounding, so smaller differences are noise. */
const CLOCK_RESOLUTION_MS = 600;
/** An S wave travels about 20 km in this time. */
const MAX_UPLOAD_INTERVAL_S = 5;

export interface QuorumStation extends EligibleStation {
  readonly record: FleetDevice;
  /** The quorum's trigger rules that read the device. */
  readonly triggers: readonly ScopedRule[];
}

/** A quorum rule's stations and configuration findings, derived from the registry alone. */
export interface QuorumNetwork {
  /** Devices that can vote, including those that have not sent anything yet. */
  readonly stations: readonly QuorumStation[];
  /** The enabled trigger rules. */
  readonly triggers: readonly ScopedRule[];
  readonly findings: readonly Finding[];
  readonly canReachQuorum: boolean;
}

/** @param isNewInstallation no device that could raise such an alert has sent anything yet */
export function checkQuorumNetwork(
  rule: QuorumRule,
  coverage: RuleDeviceCoverage,
  isNewInstallation: boolean,
): QuorumNetwork {
  const triggers = rule.triggers
    .flatMap((id) => coverage.rules.get(id) ?? [])
    .filter((each): each is ScopedRule => each.kind !== 'quorum' && each.enabled && each.emits === 'trigger');
  const missing = rule.triggers.filter((id) => !triggers.some((each) => each.id === id));
  const level = triggers.length === 0 ? 'problem' : 'warning';
  const findings: Finding[] =
    missing.length === 0 ? [] : [{ code: 'trigger-missing', level, facts: { triggers: missing } }];
  if (triggers.length === 0) return { stations: [], triggers, findings, canReachQuorum: false };
  const inScope = new Map<FleetDevice, readonly ScopedRule[]>();
  for (const trigger of triggers) {
    for (const device of [...coverage.devicesOf(trigger.id).usable, ...coverage.pendingDevicesOf(trigger)])
      inScope.set(device, [...(inScope.get(device) ?? []), trigger]);
  }
  const eligible = [...inScope.keys()].filter((device) => canDeviceRaiseStatus(rule.status, device));
  const stations = eligible.flatMap((record) => {
    const { id: device, site, owner, position } = record;
    return position === null ? [] : [{ device, site, owner, position, record, triggers: inScope.get(record) ?? [] }];
  });
  const obstacle =
    stations.length < rule.k
      ? explainTooFew(rule, coverage, triggers, {
          inScope: inScope.size,
          eligible: eligible.length,
          placed: stations.length,
          level: isNewInstallation ? 'setup' : 'problem',
        })
      : explainLayout(rule, stations);
  return {
    stations,
    triggers,
    findings: obstacle ? [obstacle, ...findings] : findings,
    canReachQuorum: obstacle === undefined,
  };
}

interface Counts {
  readonly inScope: number;
  readonly eligible: number;
  readonly placed: number;
  readonly level: 'setup' | 'problem';
}

function explainTooFew(
  { k }: QuorumRule,
  coverage: RuleDeviceCoverage,
  triggers: readonly ScopedRule[],
  { inScope, eligible, placed, level }: Counts,
): Finding {
  for (const trigger of triggers) {
    const { wrongUnit } = coverage.devicesOf(trigger.id);
    if (wrongUnit.length === 0) continue;
    return {
      code: 'unit-mismatch',
      level: 'problem',
      facts: { ...truncateDeviceList(wrongUnit), unit: ruleUnitOf(trigger) ?? '' },
    };
  }
  if (eligible > 0)
    return { code: 'too-few-sensors', level, facts: { votes: placed, needed: k, unplaced: eligible - placed } };
  if (inScope > 0) return { code: 'only-simulated', level, facts: {} };
  const metrics = triggers.flatMap(metricsOfRule);
  return { code: 'no-devices', level, facts: { metrics: [...new Set(metrics)] } };
}

function explainLayout(rule: QuorumRule, stations: readonly QuorumStation[]): Finding | undefined {
  const needed = rule.k;
  const independent = independentVoters(stations).length;
  if (independent < needed) {
    const behindGateways = stations.flatMap(({ owner }) => gatewayOfOwner(owner) ?? []);
    const ifTrusted = stations.map((each) =>
      gatewayOfOwner(each.owner) === undefined ? each : { ...each, owner: null },
    );
    if (behindGateways.length > 0 && independentVoters(ifTrusted).length >= needed) {
      const facts = {
        votes: independent,
        needed,
        devices: behindGateways.length,
        gateways: [...new Set(behindGateways)],
      };
      return { code: 'gateway-votes', level: 'problem', facts };
    }
    const isEnoughWithout = (field: 'owner' | 'site'): boolean =>
      independentVoters(stations.map((station) => ({ ...station, [field]: null }))).length >= needed;
    const shared = (['owner', 'site'] as const).find(isEnoughWithout) ?? 'both';
    return {
      code: 'shared-votes',
      level: 'problem',
      facts: { votes: independent, needed, devices: stations.length, shared },
    };
  }
  const votes = maxVotes(rule, stations);
  if (votes >= needed) return undefined;
  return { code: 'too-far-apart', level: 'problem', facts: { votes, needed, withinKm: rule.within_m / 1000 } };
}

const recordsOf = (stations: readonly QuorumStation[]): FleetDevice[] => stations.map(({ record }) => record);

type StationTest = (station: QuorumStation, live: { rule: QuorumRule; states: DeviceStates; nowMs: number }) => boolean;

const isSkipped: StationTest = ({ device }, { rule, states }) =>
  rule.triggers.some((id) => states.skipped.get(id)?.has(device));

const OUTAGES = [
  ['voters-in-maintenance', ({ device }, { states }) => states.isInMaintenance(device)],
  ['keys-invalid', ({ record }, { states, nowMs }) => isLockedOut(record, states, nowMs)],
  ['readings-refused', ({ record }, { states }) => isRefusedByIngest(record, states)],
  ['voters-offline', ({ device }, { states }) => states.connection(device) !== 'online'],
  ['voters-faulty', (station, live) => live.states.isFaulty(station.device) || isSkipped(station, live)],
  ['voters-quarantined', ({ device }, { rule, states }) => states.isQuarantined(rule, device)],
] as const satisfies readonly (readonly [string, StationTest])[];

const canTrigger = (trigger: ScopedRule, { record }: QuorumStation, states: DeviceStates, nowMs: number): boolean =>
  !isMutedSingly(trigger, record, nowMs) &&
  !checkUsableReadings(trigger, [record], states).some(({ isTotal }) => isTotal);

export const canVote = (rule: QuorumRule, station: QuorumStation, states: DeviceStates, nowMs: number): boolean =>
  !OUTAGES.some(([, isLost]) => isLost(station, { rule, states, nowMs })) &&
  station.triggers.some((trigger) => canTrigger(trigger, station, states, nowMs));

/**
 * The zones in which an alert can lie that estimates no shaking: those of its votes. Tries all stations, those of each
 * zone, and those outside it. Empty if no quorum is possible now.
 */
export function findAlertZones(
  rule: QuorumRule,
  stations: readonly QuorumStation[],
  states: DeviceStates,
  nowMs: number,
): string[][] {
  const voters = stations.filter((station) => canVote(rule, station, states, nowMs));
  const zonesOf = (some: readonly QuorumStation[]): string[] =>
    [...new Set(some.flatMap(({ record }) => record.zones))].sort();
  const groups = [
    voters,
    voters.filter(({ record }) => record.zones.length === 0),
    ...zonesOf(voters).flatMap((zone) =>
      [true, false].map((isInside) => voters.filter(({ record }) => record.zones.includes(zone) === isInside)),
    ),
  ];
  return groups.filter((group) => maxVotes(rule, group) >= rule.k).map(zonesOf);
}

/** Explains why a valid network cannot reach its quorum now: the first filter that leaves too few stations. */
export function checkStationAvailability(
  rule: QuorumRule,
  { stations, triggers }: QuorumNetwork,
  states: DeviceStates,
  nowMs: number,
): readonly Finding[] {
  const live = { rule, states, nowMs };
  let left = stations;
  const warnings: Finding[] = [];
  for (const [code, isLost] of OUTAGES) {
    const lost = left.filter((station) => isLost(station, live));
    if (lost.length === 0) continue;
    left = left.filter((station) => !isLost(station, live));
    const votes = maxVotes(rule, left);
    const facts = { ...sampleOfStations(lost), votes, needed: rule.k };
    const finding: Finding =
      code === 'keys-invalid' || code === 'readings-refused'
        ? { code, level: 'warning', facts: describeLockedOut(recordsOf(lost), states) }
        : { code, level: 'problem', facts };
    if (votes < rule.k) return [{ ...finding, level: 'problem' }];
    if (finding.level === 'warning') warnings.push(finding);
  }
  return [
    ...(areClocksAlike(left, states) ? [] : checkClocks(adaptTo(rule, left), left, states)),
    ...checkFaultyStations(rule, stations, left, states),
    ...checkSilencedStations(rule, triggers, left, states, nowMs),
    ...checkUploadIntervals(rule, left, states),
    ...checkCoincidenceWindow(rule, left, states),
    ...checkDroppedValues(triggers.flatMap(metricsOfRule), recordsOf(left), states),
    ...warnings,
  ];
}

/** Finds online stations that no trigger rule can act on. They have no vote, but still count against `fraction`. */
function checkSilencedStations(
  rule: QuorumRule,
  triggers: readonly ScopedRule[],
  online: readonly QuorumStation[],
  states: DeviceStates,
  nowMs: number,
): readonly Finding[] {
  const active = triggers.filter((trigger) => checkRuleActive(trigger, nowMs) === undefined);
  // That is reported for the rule as a whole.
  if (active.length === 0) return [];
  const unmutedOf = ({ triggers: own, record }: QuorumStation): readonly ScopedRule[] =>
    own.filter((trigger) => active.includes(trigger) && !isMutedSingly(trigger, record, nowMs));
  const silenced = new Set(
    online.filter((station) => !unmutedOf(station).some((trigger) => canTrigger(trigger, station, states, nowMs))),
  );
  if (silenced.size === 0) return [];
  const isTotal = !canAgree(
    adaptTo(rule, online),
    online.filter((station) => !silenced.has(station)),
    online,
  );
  const muted = [...silenced].filter((station) => unmutedOf(station).length === 0);
  const findings = active.flatMap((trigger) => {
    const devices = recordsOf([...silenced].filter((station) => unmutedOf(station).includes(trigger)));
    return checkUsableReadings(trigger, devices, states);
  });
  findings.push(...warnOfDevices('devices-muted', recordsOf(muted)));
  return findings.map((finding) => ({ ...finding, level: isTotal ? finding.level : 'warning', isTotal }));
}

/** Whether `voters` are enough votes, and a large enough share of the stations that are expected to trigger. */
const canAgree = (rule: QuorumRule, voters: readonly QuorumStation[], expected: readonly QuorumStation[]): boolean =>
  independentVoters(voters).length / independentVoters(expected).length >= rule.fraction &&
  maxVotes(rule, voters) >= rule.k;

/** An earthquake is still detected, but too late for a warning, if the quorum depends on stations that upload rarely. */
function checkUploadIntervals(rule: QuorumRule, online: readonly QuorumStation[], states: DeviceStates): Finding[] {
  const intervalOf = ({ device }: QuorumStation): number => states.reportIntervalS(device) ?? 0;
  const slow = isEarthquakeRule(rule) ? online.filter((each) => intervalOf(each) > MAX_UPLOAD_INTERVAL_S) : [];
  if (slow.length === 0) return [];
  const prompt = online.filter((each) => intervalOf(each) <= MAX_UPLOAD_INTERVAL_S);
  if (maxVotes(rule, prompt) >= rule.k) return [];
  const intervalS = slow.reduce((shortest, each) => Math.min(shortest, intervalOf(each)), Infinity);
  return [{ code: 'voters-slow', level: 'warning', facts: { ...sampleOfStations(slow), intervalS } }];
}

/** Devices report out of step, so their votes for one event lie up to one interval apart. On/off sensors report at once. */
function checkCoincidenceWindow(rule: QuorumRule, online: readonly QuorumStation[], states: DeviceStates): Finding[] {
  if (rule.wave !== undefined) return [];
  const intervalOf = ({ record }: QuorumStation): number => readingIntervalS(record, states);
  const isGauge = ({ record: { metrics, numbers }, triggers }: QuorumStation): boolean =>
    triggers.flatMap(metricsOfRule).some((name) => typeof metrics.get(name) === 'string' || numbers?.includes(name));
  const slow = new Set(online.filter((each) => intervalOf(each) > arrivalToleranceS(rule) && isGauge(each)));
  if (slow.size === 0) return [];
  const prompt = online.filter((each) => !slow.has(each));
  if (canAgree(rule, prompt, online)) return [];
  const intervalS = [...slow].reduce((longest, each) => Math.max(longest, intervalOf(each)), 0);
  const facts = { ...sampleOfStations([...slow]), intervalS, windowS: rule.window_s };
  return [{ code: 'window-too-short', level: 'warning', facts }];
}

/** A faulty station is online, so no other finding shows that the network has lost it. */
function checkFaultyStations(
  rule: QuorumRule,
  stations: readonly QuorumStation[],
  usable: readonly QuorumStation[],
  states: DeviceStates,
): readonly Finding[] {
  const faulty = stations.filter(
    ({ device }) =>
      states.isFaulty(device) && !states.isInMaintenance(device) && states.connection(device) === 'online',
  );
  if (faulty.length === 0) return [];
  const facts = { ...sampleOfStations(faulty), votes: independentVoters(usable).length, needed: rule.k };
  return [{ code: 'voters-faulty', level: 'warning', facts }];
}

/** Fast path: every clock is measured, and none differs measurably. */
function areClocksAlike(stations: readonly QuorumStation[], states: DeviceStates): boolean {
  let [lowestMs, highestMs] = [Infinity, -Infinity];
  for (const { device } of stations) {
    const offsetMs = states.clockOffsetMs(device);
    if (offsetMs === undefined) return false;
    lowestMs = Math.min(lowestMs, offsetMs);
    highestMs = Math.max(highestMs, offsetMs);
  }
  return highestMs - lowestMs <= 2 * CLOCK_RESOLUTION_MS;
}

/** An adaptive quorum adds a vote only where it has spare stations, so only its time window can cause a fault. */
function adaptTo(rule: QuorumRule, stations: readonly QuorumStation[]): QuorumRule {
  const around = stations[0]?.position;
  if (rule.adaptive !== true || around === undefined) return rule;
  return adaptQuorumToDensity(rule, around, stations);
}

const sampleOfStations = (stations: readonly QuorumStation[]) => truncateDeviceList(recordsOf(stations));

/** Checks relative clock offsets. A station that is out of sync cannot vote, and counts against `fraction`. */
function checkClocks(rule: QuorumRule, stations: readonly QuorumStation[], states: DeviceStates): readonly Finding[] {
  const toleranceMs = Math.max(CLOCK_RESOLUTION_MS, arrivalToleranceS(rule) * 1000);
  const measured = stations.flatMap((station) => {
    const offsetMs = states.clockOffsetMs(station.device);
    return offsetMs === undefined ? [] : [{ station, offsetMs }];
  });
  const referenceMs = densestCentre(
    measured.map(({ offsetMs }) => offsetMs),
    2 * toleranceMs,
  );
  const isInSync = ({ offsetMs }: { readonly offsetMs: number }): boolean =>
    Math.abs(offsetMs - referenceMs) <= toleranceMs;
  const good = measured.filter(isInSync).map(({ station }) => station);
  const bad = new Set(measured.filter((each) => !isInSync(each)).map(({ station }) => station));
  // The majority can be wrong, so the clocks to correct are those that differ from the platform's.
  const wrong = measured.filter(({ offsetMs }) => Math.abs(offsetMs) > toleranceMs).map(({ station }) => station);
  const corrected = wrong.filter(({ device }) => states.isClockCorrected(device)).length;
  const facts = { ...sampleOfStations(wrong), toleranceS: quorumClockToleranceS(rule), corrected };
  if (bad.size > 0) {
    const others = stations.filter((station) => !bad.has(station));
    if (!canAgree(rule, others, stations)) return [{ code: 'voter-clocks', level: 'problem', facts }];
  }
  if (measured.length < stations.length && maxVotes(rule, good) < rule.k) {
    return [{ code: 'clocks-unknown', level: 'unknown', facts: {} }];
  }
  return bad.size === 0 ? [] : [{ code: 'voter-clocks', level: 'warning', facts }];
}

/** Centre of the interval of the given width that contains the most values. */
function densestCentre(values: readonly number[], width: number): number {
  const sorted = Float64Array.from(values).sort();
  let best = { count: 0, centre: 0 };
  let from = 0;
  for (const [to, highest] of sorted.entries()) {
    while (highest - (sorted[from] ?? 0) > width) from += 1;
    if (to - from + 1 > best.count) best = { count: to - from + 1, centre: (highest + (sorted[from] ?? 0)) / 2 };
  }
  return best.centre;
}

/** The maximum number of independent votes that an event can get anywhere, capped at `k`. */
function maxVotes(rule: QuorumRule, stations: readonly QuorumStation[]): number {
  const [first] = stations;
  if (first === undefined) return 0;
  // Fast path for large networks, where a few stations usually suffice.
  if (detectionTimeS(rule, first.position, stations.slice(0, 50 * rule.k)) !== undefined) return rule.k;
  const limit = Math.min(rule.k, independentVoters(stations).length);
  const index = new SpatialIndex(
    stations.map((station) => [station.position, station] as const),
    rule.within_m,
  );
  const votesAt = (place: Position): number => independentVoters([...index.within(place, rule.within_m)]).length;
  const cellDegrees = rule.within_m / 4 / METRES_PER_DEGREE;
  const tried = new Set<string>();
  let most = 0;
  for (const { position } of stations) {
    const cell = `${Math.round(position.lat / cellDegrees)}|${Math.round(position.lon / cellDegrees)}`;
    if (tried.has(cell)) continue;
    tried.add(cell);
    most = Math.max(most, votesAt(position));
    // With a wave, distances count from the epicentre, which may lie between the stations.
    if (most < limit && rule.wave)
      most = Math.max(most, votesAt(centroidOf([...index.within(position, 2 * rule.within_m)])));
    if (most >= limit) return limit;
  }
  return most;
}

export function centroidOf(placed: readonly { readonly position: Position }[]): Position {
  const origin = placed[0]?.position ?? { lat: 0, lon: 0 };
  let [lat, east] = [0, 0];
  for (const { position } of placed) {
    lat += position.lat;
    // Average longitudes relative to the first position, so that networks across the antimeridian work.
    east += ((position.lon - origin.lon + 540) % 360) - 180;
  }
  return { lat: lat / placed.length, lon: ((origin.lon + east / placed.length + 540) % 360) - 180 };
}
