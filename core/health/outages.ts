/**
 * Follows outages from one health check to the next. What has not changed keeps its object identity.
 *
 *              the cause is gone                 one settle time
 *     active ────────────────────▶ recovered ────────────────────▶ ended
 *        ▲                             │                             ▲
 *        └───── the cause returns ─────┘          all are back ──────┘
 */
import { trackReadingDelay } from '../detection/kinds/reading-delay.ts';
import type { IngestOutage } from '../telemetry/downtime.ts';
import { HOUR_MS, MINUTE_MS } from '../time/units.ts';
import type { GatewayFault } from './gateways.ts';
import { findCandidates, findScopes, isMajority, type Candidate } from './outage-causes.ts';
import type { WatchedDevice } from './outage-devices.ts';
import { OUTAGE_CAUSES, type FoundMember, type FoundOutage } from './outage.ts';

const KEPT_MS = 25 * HOUR_MS;
/** Any number stay for their first hour, in which their all-clears are sent. */
const MAX_ENDED = 200;
/** In multiples of `settleMs`. If some members are back and no more return for this long, the cause counts as gone. */
const STALLED_SETTLE_TIMES = 6;
const RELAPSE_SETTLE_TIMES = 6;
/** Messages about silence are held for this long, so nobody has learned the cause yet. */
const UNANNOUNCED_MS = 45_000;
/** The last message before a silence may itself have ended an earlier alert. */
const LOG_DELAY_MS = 1000;
const MIN_GAP_MS = 5 * MINUTE_MS;
const GAP_NOTICED_WITHIN_MS = HOUR_MS;

export interface OutageCheck {
  readonly devices: ReadonlyMap<string, WatchedDevice>;
  /** The gateways that have a fault; undefined while that is unknown. */
  readonly faults: ReadonlyMap<string, GatewayFault> | undefined;
  /** The periods in which ingest was down. */
  readonly gaps: readonly IngestOutage[];
  readonly settleMs: number;
  readonly nowMs: number;
  readonly createId: () => string;
}

const isAway = ({ backMs }: FoundMember): boolean => backMs === undefined;
const isAwaited = (member: FoundMember): boolean => isAway(member) && member.isUnwatched !== true;
const isOpen = ({ endedMs }: FoundOutage): boolean => endedMs === undefined;
const ownsDevices = ({ cause }: FoundOutage): boolean => cause !== 'telltale';
const isOfGateway = ({ cause }: Pick<FoundOutage, 'cause'>): boolean => cause === 'gateway' || cause === 'broker';
const scopeOf = (outage: Pick<FoundOutage, 'cause' | 'subject'>): string =>
  `${isOfGateway(outage)}|${outage.subject?.id}`;
const hadAlert = ({ device, silentSinceMs }: FoundMember, { devices }: OutageCheck): boolean =>
  (devices.get(device)?.alertedUntilMs ?? 0) > silentSinceMs + LOG_DELAY_MS;

/** Yields between its steps, so that a large fleet does not block the event loop, and last the outages after this check. */
export function* findOutages(before: readonly FoundOutage[], check: OutageCheck): Generator<readonly FoundOutage[]> {
  const { nowMs } = check;
  const heard = [...before, ...findNewGaps(before, check)].map((outage) => followMembers(outage, check));
  const devices = withoutBacklogs(heard, check);
  yield [];
  const scopes = findScopes([...devices.values()]);
  const advanced = heard.map((outage) => advance(outage, scopes.get(outage.subject?.id ?? '') ?? [], heard, check));
  yield [];
  const candidates = findPresentCauses(advanced, devices, check);
  yield [];
  const outages = adoptCandidates(advanced, candidates, check);
  const ended = outages.filter(({ endedMs, isTentative, members }) => {
    if (endedMs === undefined || isTentative === true) return false;
    return nowMs - members.reduce((last, { releaseMs = 0 }) => Math.max(last, releaseMs), endedMs) < KEPT_MS;
  });
  const kept = new Set(
    ended.filter(({ endedMs = 0 }, at) => ended.length - at <= MAX_ENDED || nowMs - endedMs < HOUR_MS),
  );
  yield outages.filter((outage) => isOpen(outage) || kept.has(outage));
}

function findNewGaps(
  known: readonly FoundOutage[],
  { gaps, devices, settleMs, nowMs, createId }: OutageCheck,
): FoundOutage[] {
  return gaps.flatMap(([fromUs, toUs]) => {
    const beganMs = fromUs / 1000;
    const recoveredMs = toUs / 1000;
    if (recoveredMs - beganMs < MIN_GAP_MS || nowMs - recoveredMs > GAP_NOTICED_WITHIN_MS) return [];
    if (known.some((outage) => outage.cause === 'telltale' && outage.beganMs === beganMs)) return [];
    const members = [...devices.values()]
      .filter(({ record, dueMs }) => record.status === 'Actual' && dueMs >= beganMs)
      .map((device) => toMember(device, device.seenMs < recoveredMs ? device.seenMs : beganMs));
    const outage = { id: createId(), cause: 'telltale', subject: null, beganMs, members } as const;
    return members.length === 0 ? [] : [recover(outage, recoveredMs, settleMs)];
  });
}

function toMember({ record, seenMs, newestMs, allowedMs }: WatchedDevice, silentSinceMs = seenMs): FoundMember {
  const { id, name = id, zones } = record;
  const delay = { usualUs: Math.max(0, seenMs - newestMs) * 1000 };
  return { device: id, name, zones, silentSinceMs, allowedMs, delay };
}

function withMembers(outage: FoundOutage, members: readonly FoundMember[]): FoundOutage {
  const isSame = members.length === outage.members.length && members.every((each, at) => each === outage.members[at]);
  return isSame ? outage : { ...outage, members };
}

/** Notes who has come back or is no longer watched, also after the end. */
function followMembers(outage: FoundOutage, { devices, settleMs, nowMs }: OutageCheck): FoundOutage {
  const follow = (member: FoundMember): FoundMember => {
    if (!isAway(member)) return member;
    const device = devices.get(member.device);
    const { releaseMs = Infinity } = member;
    if (device === undefined)
      return isAwaited(member)
        ? { ...member, isUnwatched: true, releaseMs: Math.min(releaseMs, nowMs + settleMs) }
        : member;
    const { seenMs, newestMs } = device;
    if (seenMs <= (member.heardMs ?? member.silentSinceMs)) return member;
    const delay = trackReadingDelay(
      member.delay,
      { newestUs: newestMs * 1000, arrivedUs: seenMs * 1000 },
      member.allowedMs * 1000,
    );
    if (delay.backlog !== undefined) return delay === member.delay ? member : { ...member, delay };
    return {
      ...member,
      isUnwatched: undefined,
      backMs: seenMs,
      releaseMs: releaseMs <= seenMs ? releaseMs : seenMs + settleMs,
    };
  };
  return withMembers(outage, outage.members.map(follow));
}

/** The watched devices, with the members that have sent only a backlog as they were before it. */
function withoutBacklogs(outages: readonly FoundOutage[], check: OutageCheck): Map<string, WatchedDevice> {
  const devices = new Map(check.devices);
  for (const { device: id, silentSinceMs, heardMs = silentSinceMs, allowedMs } of outages.flatMap(({ members }) =>
    members.filter(isAway),
  )) {
    const device = devices.get(id);
    if (device && device.seenMs > heardMs) devices.set(id, { ...device, seenMs: heardMs, dueMs: heardMs + allowedMs });
  }
  return devices;
}

function recover(outage: FoundOutage, recoveredMs: number, settleMs: number): FoundOutage {
  const members = outage.members.map((member) =>
    isAwaited(member) ? { ...member, releaseMs: recoveredMs + Math.max(member.allowedMs, settleMs) } : member,
  );
  return { ...outage, recoveredMs, members };
}

function confirm(outage: FoundOutage, check: OutageCheck): FoundOutage {
  const isConfirmed = outage.isTentative === true && outage.members.some((member) => hadAlert(member, check));
  return isConfirmed ? { ...outage, isTentative: undefined } : outage;
}

/** @param scope the devices of its site or of the network */
function advance(
  before: FoundOutage,
  scope: readonly WatchedDevice[],
  all: readonly FoundOutage[],
  check: OutageCheck,
): FoundOutage {
  const { faults, settleMs, nowMs } = check;
  if (!isOpen(before)) return before;
  let outage = confirm(before, check);
  const { recoveredMs = nowMs, members } = outage;
  if (nowMs >= recoveredMs + settleMs) return { ...outage, endedMs: recoveredMs + settleMs };
  if (!members.some(isAwaited) && !isRelapse(outage, all, settleMs)) return { ...outage, recoveredMs, endedMs: nowMs };
  const fault = isOfGateway(outage) ? faults?.get(outage.subject?.id ?? '') : undefined;
  if (fault !== undefined) outage = reopen(fault.cause === outage.cause ? outage : { ...outage, cause: fault.cause });
  if (outage.recoveredMs !== undefined) return outage;
  // One that reported on time has shown that the cause does not affect it.
  const affected = outage.members.filter(
    (each) => (each.backMs ?? Infinity) - each.silentSinceMs > each.allowedMs || hadAlert(each, check),
  );
  const lasting = withMembers(outage, affected);
  return hasRecovered(lasting, scope, check) ? recover(outage, nowMs, settleMs) : lasting;
}

/** A cause that has come back once may do so again, so its all-clear waits even if all are back. */
function isRelapse(outage: FoundOutage, all: readonly FoundOutage[], settleMs: number): boolean {
  const isRecent = ({ endedMs = -Infinity }: FoundOutage): boolean =>
    outage.beganMs - endedMs < RELAPSE_SETTLE_TIMES * settleMs;
  const earlier = all.filter((each) => ownsDevices(each) && isRecent(each));
  return ownsDevices(outage) && earlier.some((each) => scopeOf(each) === scopeOf(outage));
}

function hasRecovered(outage: FoundOutage, scope: readonly WatchedDevice[], check: OutageCheck): boolean {
  const { faults, settleMs, nowMs } = check;
  const { members, subject } = outage;
  const isAnyBack = !members.every(isAway);
  if (isOfGateway(outage)) return faults === undefined ? isAnyBack : !faults.has(subject?.id ?? '');
  const lastMs = members.reduce((last, { backMs, heardMs = 0 }) => Math.max(last, backMs ?? heardMs), 0);
  if (isAnyBack && nowMs - lastMs >= STALLED_SETTLE_TIMES * settleMs) return true;
  const awaited = new Set(members.filter(isAwaited).map(({ device }) => device));
  const silent = scope.filter(({ record, dueMs }) => dueMs < nowMs && awaited.has(record.id));
  return !isMajority(silent, scope, nowMs);
}

/** Removes the recovery of an outage whose cause has returned. */
function reopen(outage: FoundOutage): FoundOutage {
  if (outage.recoveredMs === undefined) return outage;
  const members = outage.members.map((member) => (isAwaited(member) ? { ...member, releaseMs: undefined } : member));
  return { ...outage, recoveredMs: undefined, members };
}

/** A member that is waiting for its release is not silent yet, and a released one is left out until it has reported. */
function findPresentCauses(
  outages: readonly FoundOutage[],
  heard: ReadonlyMap<string, WatchedDevice>,
  check: OutageCheck,
) {
  const devices = new Map(heard);
  for (const { device: id, releaseMs } of outages
    .filter(ownsDevices)
    .flatMap(({ members }) => members.filter(isAway))) {
    const device = devices.get(id);
    if (device === undefined || releaseMs === undefined) continue;
    if (releaseMs <= check.nowMs) devices.delete(id);
    else devices.set(id, { ...device, dueMs: releaseMs });
  }
  // An older silence may be that of members whose outage is forgotten.
  return findCandidates(devices, check).filter(({ silent }) =>
    silent.some(({ dueMs }) => check.nowMs - dueMs < KEPT_MS),
  );
}

/** Gives each candidate to the oldest outage that shares its scope or members, or else to a new one. */
function adoptCandidates(
  before: readonly FoundOutage[],
  candidates: readonly Candidate[],
  check: OutageCheck,
): FoundOutage[] {
  const open = new Map(before.filter(isOpen).map((outage) => [outage.id, outage]));
  const scopes = new Map([...open.values()].filter(ownsDevices).map((outage) => [scopeOf(outage), outage.id]));
  const owners = new Map<string, string>();
  for (const { id, members } of [...open.values()].filter(ownsDevices))
    for (const { device } of members.filter(isAway)) owners.set(device, id);
  for (const candidate of candidates) {
    const { cause, subject, beganMs, devices } = candidate;
    const ids = new Set([scopes.get(scopeOf(candidate)), ...devices.map(({ record }) => owners.get(record.id))]);
    const related = [...ids].flatMap((id) => open.get(id ?? '') ?? []);
    related.sort((a, b) => Number(a.isTentative ?? false) - Number(b.isTentative ?? false) || a.beganMs - b.beganMs);
    const [oldest, ...others] = related;
    for (const { id, isTentative } of others) if (isTentative === true) open.delete(id);
    const outage = oldest ?? { id: check.createId(), cause, subject, beganMs, members: [], isTentative: true };
    const joining = devices.filter(({ record }) => !open.has(owners.get(record.id) ?? ''));
    for (const { record } of joining) owners.set(record.id, outage.id);
    open.set(outage.id, join(blame(outage, candidate, joining, check), joining));
  }
  // A device that was not due yet at the end of one outage has moved on to the next.
  const ended = before
    .filter((outage) => !isOpen(outage))
    .map((outage) =>
      withMembers(
        outage,
        outage.members.filter((each) => !(ownsDevices(outage) && isAway(each) && owners.has(each.device))),
      ),
    );
  return [...ended, ...[...open.values()].map((outage) => confirm(outage, check))];
}

/** Widens the cause to explain further silence, or narrows it while nobody knows of it. */
function blame(
  outage: FoundOutage,
  candidate: Candidate,
  joining: readonly WatchedDevice[],
  check: OutageCheck,
): FoundOutage {
  const { cause, subject, devices } = candidate;
  const { nowMs } = check;
  if (scopeOf(outage) === scopeOf(candidate)) return outage;
  if (OUTAGE_CAUSES.indexOf(cause) > OUTAGE_CAUSES.indexOf(outage.cause))
    return joining.some(({ dueMs }) => dueMs < nowMs) ? { ...outage, cause, subject } : outage;
  if (outage.isTentative !== true && nowMs - outage.beganMs >= UNANNOUNCED_MS) return outage;
  const held = new Set(devices.map(({ record }) => record.id));
  const isOutside = (member: FoundMember): boolean => isAway(member) && !held.has(member.device);
  if (outage.members.some((each) => isOutside(each) && (check.devices.get(each.device)?.dueMs ?? nowMs) < nowMs))
    return outage;
  return { ...outage, cause, subject, members: outage.members.filter((member) => !isOutside(member)) };
}

function join(outage: FoundOutage, joining: readonly WatchedDevice[]): FoundOutage {
  if (joining.length === 0) return outage;
  const members = new Map(outage.members.map((member) => [member.device, member]));
  for (const member of joining.map((device) => toMember(device))) {
    const { silentSinceMs } = members.get(member.device) ?? member;
    members.set(member.device, { ...member, silentSinceMs, heardMs: member.silentSinceMs });
  }
  return reopen({ ...outage, members: [...members.values()] });
}
