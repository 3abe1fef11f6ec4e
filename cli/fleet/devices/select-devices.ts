import { listDevices, type DeviceListEntry } from '../../../control/fleet/devices/device-directory.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';

const PAGE_SIZE = 10_000;

export interface DeviceSelector {
  readonly tag?: string;
  readonly prefix?: string;
}

export function hasSelector({ tag, prefix }: DeviceSelector): boolean {
  return tag !== undefined || prefix !== undefined;
}

export function validateSelection(ids: readonly string[], selector: DeviceSelector): void {
  if (ids.length > 0 === hasSelector(selector)) throw new UsageFailure('give either device ids, or --tag or --prefix');
  if (selector.prefix === '') throw new UsageFailure('--prefix must not be empty');
}

/** Returns the devices with these ids or matching the selector, including retired ones. Throws if an id is unknown. */
export async function selectDevices(
  stores: DatabaseStore,
  ids: readonly string[],
  { tag, prefix }: DeviceSelector,
): Promise<readonly DeviceListEntry[]> {
  const wanted = new Set(ids);
  const matches = ({ device }: DeviceListEntry): boolean =>
    wanted.size > 0 ? wanted.has(device) : device.startsWith(prefix ?? '');
  const selected: DeviceListEntry[] = [];
  for (const retired of [false, true]) {
    let after: string | undefined;
    do {
      const query = { tag, text: prefix, retired, after, limit: PAGE_SIZE };
      const { devices } = await listDevices(stores, localOperator(), query);
      selected.push(...devices.filter(matches));
      after = devices[PAGE_SIZE - 1]?.device;
    } while (after !== undefined);
  }
  for (const { device } of selected) wanted.delete(device);
  if (wanted.size > 0) throw new CommandFailure(`no such device: ${[...wanted].join(', ')}; nothing was changed`);
  if (selected.length === 0) throw new CommandFailure('no device matches; nothing was changed');
  return selected;
}
