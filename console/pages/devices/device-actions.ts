import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import type { DeviceAction } from '../../../contracts/operations/device-action.ts';
import { callApi } from '../../api/api.ts';

/** Returns the number of devices that changed. */
export async function applyDeviceAction(devices: readonly string[], action: DeviceAction): Promise<number> {
  const body = { ...action, devices };
  return (await callApi(devicesApi.applyAction, { body })).changed.length;
}
