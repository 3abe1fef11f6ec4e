/** What refused and discarded readings mean for the rules of their devices. */
import { UNKNOWN_METRICS, type ContentRejection, type DeviceStates } from './device-states.ts';
import {
  truncateDeviceList,
  type Finding,
  type FleetDevice,
  type LockedOutDevices,
  type OfflineCauses,
} from './finding.ts';

export const isRefusedByIngest = ({ id }: FleetDevice, states: DeviceStates): boolean =>
  states.adopted?.get(id)?.refusal !== undefined;

export function describeLockedOut(devices: readonly FleetDevice[], states: DeviceStates): LockedOutDevices {
  const adoptions = devices.flatMap(({ id }) => states.adopted?.get(id) ?? []);
  if (adoptions.length === 0) return truncateDeviceList(devices);
  return { ...truncateDeviceList(devices), adoption: adoptions[0], hasOwnKeys: adoptions.length < devices.length };
}

export function findOfflineCauses(offline: readonly FleetDevice[], states: DeviceStates): OfflineCauses {
  const reasonOf = ({ id }: FleetDevice): string | undefined => states.adopted?.get(id)?.discardReason;
  const heard = offline.filter((device) => reasonOf(device) !== undefined);
  const reason = heard[0] && reasonOf(heard[0]);
  if (reason === undefined) return {};
  const silent = truncateDeviceList(offline.filter((device) => reasonOf(device) === undefined));
  return { discarded: { ...truncateDeviceList(heard), reason: reason.replace(/\.$/, ''), silent } };
}

/** The loss of any of `metrics` in packs that were rejected after `sinceMs`. An unreadable pack may have had them. */
function findRejectedLoss(rejections: readonly ContentRejection[], metrics: readonly string[], sinceMs: number) {
  for (const { detail, at_ms: atMs, metrics: times = {} } of rejections) {
    if (atMs <= sinceMs) continue;
    const sent = Object.entries(times).flatMap(([metric, time]) => (time > sinceMs ? [metric] : []));
    const lost = metrics.filter((metric) => sent.includes(metric));
    if (lost.length === 0 && sent.length > 0 && !sent.includes(UNKNOWN_METRICS)) continue;
    const reason = detail.replace(/^\/(\d+)\S*/, (_, index: string) => `record ${Number(index) + 1}:`);
    return { reason, ongoing: true, lost: [...new Set(lost)] };
  }
  return undefined;
}

export function checkDroppedValues(
  metrics: readonly string[],
  devices: readonly FleetDevice[],
  states: DeviceStates,
): readonly Finding[] {
  const { adopted, rejected } = states;
  if (!adopted?.size && !rejected?.size) return [];
  const dropOf = ({ id }: FleetDevice) => {
    if (adopted?.has(id)) return adopted.get(id)?.dropped.find(({ metric }) => metrics.includes(metric));
    return findRejectedLoss(rejected?.get(id) ?? [], metrics, states.lastSeenMs(id) ?? 0);
  };
  const ongoing = devices.filter((device) => dropOf(device)?.ongoing);
  const affected = ongoing.length > 0 ? ongoing : devices.filter(dropOf);
  const drop = affected[0] && dropOf(affected[0]);
  if (drop === undefined) return [];
  const facts = {
    ...truncateDeviceList(affected),
    reason: drop.reason.replace(/\.$/, ''),
    ...('lost' in drop && { lost: drop.lost }),
  };
  return [{ code: 'value-dropped', level: drop.ongoing ? 'problem' : 'warning', isTotal: false, facts }];
}
