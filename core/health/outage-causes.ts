/** Finds the causes that explain the present silence. It knows nothing of earlier checks. */
import { MINUTE_MS } from '../time/units.ts';
import type { GatewayFault } from './gateways.ts';
import type { WatchedDevice } from './outage-devices.ts';
import type { Outage } from './outage.ts';

/** A fault whose start is unknown explains a silence that has just begun, but not an old one of a few devices. */
const FRESH_MS = MINUTE_MS;

/** A cause, with the devices that were on time until `beganMs` and have sent nothing since. */
export interface Candidate extends Pick<Outage, 'cause' | 'subject' | 'beganMs'> {
  readonly devices: readonly WatchedDevice[];
  readonly silent: readonly WatchedDevice[];
}

const lastSeenOf = (devices: readonly WatchedDevice[]): number =>
  devices.reduce((last, { seenMs }) => Math.max(last, seenMs), 0);

/** Whether they are at least two, and more than the devices that have been heard since they fell silent. */
export function isMajority(silent: readonly WatchedDevice[], scope: readonly WatchedDevice[], nowMs: number): boolean {
  const sinceMs = lastSeenOf(silent);
  return silent.length > Math.max(1, scope.filter(({ seenMs, dueMs }) => seenMs > sinceMs && dueMs >= nowMs).length);
}

function findCohort(scope: readonly WatchedDevice[], nowMs: number, sinceMs?: number) {
  const isSilent = ({ dueMs }: WatchedDevice): boolean => dueMs < nowMs;
  const beganMs = sinceMs ?? lastSeenOf(scope.filter(isSilent));
  const devices = scope.filter(({ seenMs, dueMs }) => seenMs <= beganMs && beganMs <= dueMs);
  return { beganMs, devices, silent: devices.filter(isSilent) };
}

/** The devices of each site by its id, and those of the network under ''. Simulated devices do not outvote real ones. */
export function findScopes(devices: readonly WatchedDevice[]): ReadonlyMap<string, readonly WatchedDevice[]> {
  const actual = devices.filter(({ record }) => record.status === 'Actual');
  return Map.groupBy(devices, ({ record }) => record.site_id ?? record.site ?? '').set(
    '',
    actual.length > 0 ? actual : [...devices],
  );
}

/** A wider cause counts unless one narrower cause holds all its silent devices. The widest come first. */
export function findCandidates(
  devices: ReadonlyMap<string, WatchedDevice>,
  { faults, nowMs }: { readonly faults: ReadonlyMap<string, GatewayFault> | undefined; readonly nowMs: number },
): readonly Candidate[] {
  const gateways = [...(faults ?? [])].flatMap(([id, { cause, sinceMs, devices: ids }]): Candidate[] => {
    const scope = ids.flatMap((device) => devices.get(device) ?? []);
    const cohort = findCohort(scope, nowMs, sinceMs);
    const isExplained = cohort.silent.some(({ dueMs }) => sinceMs !== undefined || nowMs - dueMs < FRESH_MS);
    return isExplained || isMajority(cohort.silent, scope, nowMs)
      ? [{ ...cohort, cause, subject: { id, name: id } }]
      : [];
  });
  const wider = [...findScopes([...devices.values()])].flatMap(([id, scope]): Candidate[] => {
    const cohort = findCohort(scope, nowMs);
    const subject = id === '' ? null : { id, name: scope[0]?.record.site ?? id };
    return isMajority(cohort.silent, scope, nowMs) ? [{ ...cohort, cause: subject ? 'site' : 'network', subject }] : [];
  });
  const unexplainedBy = (narrower: readonly Candidate[], cause: Candidate['cause']): Candidate[] => {
    const sets = narrower.map(({ silent }) => new Set(silent));
    return wider.filter(
      (each) => each.cause === cause && !sets.some((set) => each.silent.every((device) => set.has(device))),
    );
  };
  const local = [...unexplainedBy(gateways, 'site'), ...gateways];
  const network = unexplainedBy(local, 'network');
  const held = new Set(network[0]?.silent);
  return [...network, ...local.filter(({ silent }) => !silent.every((device) => held.has(device)))];
}
