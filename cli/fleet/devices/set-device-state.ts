import type { RegistryWrite } from '../../../control/change-registry.ts';
import * as control from '../../../control/fleet/devices/set-device-status.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirm } from '../../options/confirm.ts';
import { countWithVerb } from '../../output/counted.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyChange, waitForProjection, withStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { hasSelector, selectDevices, validateSelection, type DeviceSelector } from './select-devices.ts';

const PREVIEW_COUNT = 5;

export interface DeviceStateOptions extends OutputOptions, DeviceSelector {
  readonly retired?: boolean;
  readonly yes?: boolean;
}

interface StateChange {
  readonly state: 'disabled' | 'enabled' | 'retired';
  /** Fields added to the `--json` output. */
  readonly result: object;
  readonly note?: string;
  readonly write: (stores: DatabaseStore, id: string) => Promise<Outcome<RegistryWrite<unknown>>>;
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
    note: ': its readings and alerts are kept, and its id and keys cannot be reused',
    write: (stores, id) => control.retireDevice(stores, localOperator(), id),
  });
}

async function setDeviceState(ids: readonly string[], options: DeviceStateOptions, change: StateChange): Promise<void> {
  validateSelection(ids, options);
  const { state, result, note = '', write } = change;
  const [device] = ids;
  if (device !== undefined && ids.length === 1) {
    await applyChange((stores) => write(stores, device));
    printConfirmation(options, { device, ...result }, `${device} is ${state}${note}`);
    return;
  }
  await withStores(async (stores) => {
    const selected = await selectDevices(stores, ids, options);
    const devices = selected.map((each) => each.device);
    const retired = selected.filter((each) => each.retired_at !== null).map((each) => each.device);
    if (state === 'enabled' && options.retired !== true && retired.length > 0) {
      throw new CommandFailure(
        `${countWithVerb(retired.length, 'device')} retired (${preview(retired)}): add --retired`,
      );
    }
    if (state === 'retired' && hasSelector(options) && options.yes !== true) {
      await confirm(`retire ${preview(devices)}?`, 'nothing was retired');
    }
    // One transaction per device. Each change is idempotent, so an interrupted command can be repeated.
    let version = '0';
    for (const id of devices) version = unwrapOutcome(await write(stores, id)).registryVersion;
    await waitForProjection(stores.redisUrl, version);
    printConfirmation(options, { devices, ...result }, `${countWithVerb(devices.length, 'device')} ${state}`);
  });
}

function preview(ids: readonly string[]): string {
  const more = ids.length > PREVIEW_COUNT ? ` and ${ids.length - PREVIEW_COUNT} more` : '';
  return `${ids.slice(0, PREVIEW_COUNT).join(', ')}${more}`;
}
