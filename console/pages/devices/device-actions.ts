import type { DeviceListItem } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import type { DeviceAction } from '../../../contracts/operations/device-action.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { erasureTexts } from '../../i18n/erasure.ts';

/** Returns the number of devices that changed. */
export async function applyDeviceAction(devices: readonly string[], action: DeviceAction): Promise<number> {
  const body = { ...action, devices };
  return (await callApi(devicesApi.applyAction, { body })).changed.length;
}

/** Puts a retired device back into service. */
export async function restoreDevice({ id, name }: Pick<DeviceListItem, 'id' | 'name'>): Promise<void> {
  await callApi(devicesApi.update, { params: { id: devicePathParam(id) }, body: { disabled: false, retired: false } });
  showToast(erasureTexts.value.restored(name ?? id));
}
