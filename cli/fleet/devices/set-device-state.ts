import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import { listDevices, type DeviceListEntry } from '../../../control/fleet/devices/device-directory.ts';
import * as control from '../../../control/fleet/devices/change-device.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { formatCountWithVerb } from '../../output/counted.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange, waitForProjection, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { findVisibleZone } from '../../../control/fleet/zones/visible-zones.ts';

const PAGE_SIZE = 10_000;

export interface DeviceSelector {
  readonly tag?: string;
  readonly prefix?: string;
  /** Only `devices maintenance` has this option. */
  readonly zone?: string;
}

function hasSelector({ tag, prefix, zone }: DeviceSelector): boolean {
  return tag !== undefined || prefix !== undefined || zone !== undefined;
}

export function validateSelection(ids: readonly string[], selector: DeviceSelector, flags = '--tag or --prefix'): void {
  if (ids.length > 0 === hasSelector(selector)) throw new UsageFailure(`give either device ids, or ${flags}`);
  if (selector.prefix === '') throw new UsageFailure('--prefix must not be empty');
}

/** Returns the devices with these ids or matching the selector, including retired ones. Throws if an id is unknown. */
export async function selectDevices(
  stores: DatabaseStore,
  ids: readonly string[],
  { tag, prefix, zone }: DeviceSelector,
): Promise<readonly DeviceListEntry[]> {
  if (zone !== undefined && !(await findVisibleZone(stores, localOperator(), zone)).ok)
    throw new UsageFailure(
      `--zone must be the id of a site or zone, and there is no ${zone}: see "telltale zones list"`,
    );
  const wanted = new Set(ids);
  const matches = ({ device }: DeviceListEntry): boolean =>
    wanted.size > 0 ? wanted.has(device) : device.startsWith(prefix ?? '');
  const selected: DeviceListEntry[] = [];
  for (const retired of [false, true]) {
    let after: string | undefined;
    do {
      const query = { tag, zone, text: prefix, retired, after, limit: PAGE_SIZE };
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

const PREVIEW_COUNT = 5;

export interface DeviceStateOptions extends OutputOptions, DeviceSelector {
  readonly retired?: boolean;
  readonly yes?: boolean;
}

interface StateChange {
  readonly state: 'disabled' | 'enabled' | 'retired';
  readonly result: object;
  readonly note?: string;
  readonly write: (stores: DatabaseStore, id: string) => Promise<Outcome<RegistryWriteResult<unknown>>>;
}

export function disableDevices(ids: readonly string[], options: DeviceStateOptions): Promise<void> {
  return setDeviceState(ids, options, {
    state: 'disabled',
    result: { disabled: true },
    write: (stores, id) => control.disableDevice(stores, localOperator(), id),
  });
}

export function enableDevices(ids: readonly string[], options: DeviceStateOptions): Promise<void> {
  return setDeviceState(ids, options, {
    state: 'enabled',
    result: { disabled: false },
    write: (stores, id) => control.enableDevice(stores, localOperator(), id, options.retired),
  });
}

export function retireDevices(ids: readonly string[], options: DeviceStateOptions): Promise<void> {
  return setDeviceState(ids, options, {
    state: 'retired',
    result: { retired: true },
    note: ': its readings and alerts are kept, and only erasing it frees its id',
    write: (stores, id) => control.retireDevice(stores, localOperator(), id),
  });
}

async function setDeviceState(ids: readonly string[], options: DeviceStateOptions, change: StateChange): Promise<void> {
  validateSelection(ids, options);
  const { state, result, note = '', write } = change;
  const [device] = ids;
  if (device !== undefined && ids.length === 1) {
    await applyRegistryChange((stores) => write(stores, device));
    printConfirmation(options, { device, ...result }, `${device} is ${state}${note}`);
    return;
  }
  await withCommandStores(async (stores) => {
    const selected = await selectDevices(stores, ids, options);
    const devices = selected.map((each) => each.device);
    const retired = selected.filter((each) => each.retired_at !== null).map((each) => each.device);
    if (state === 'enabled' && options.retired !== true && retired.length > 0) {
      throw new CommandFailure(
        `${formatCountWithVerb(retired.length, 'device')} retired (${preview(retired)}): add --retired`,
      );
    }
    if (state === 'retired' && hasSelector(options) && options.yes !== true) {
      await confirmOrThrow(`retire ${preview(devices)}?`, 'nothing was retired');
    }
    // One transaction per device. Each change is idempotent, so an interrupted command can be repeated.
    let version = '0';
    for (const id of devices) version = unwrapOutcome(await write(stores, id)).registryVersion;
    await waitForProjection(stores.redisUrl, version);
    printConfirmation(options, { devices, ...result }, `${formatCountWithVerb(devices.length, 'device')} ${state}`);
  });
}

function preview(ids: readonly string[]): string {
  const more = ids.length > PREVIEW_COUNT ? ` and ${ids.length - PREVIEW_COUNT} more` : '';
  return `${ids.slice(0, PREVIEW_COUNT).join(', ')}${more}`;
}
