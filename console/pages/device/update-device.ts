import { deviceSchema, type ChangeDevice, type Device } from '../../../contracts/api/devices.ts';
import { askTagged } from '../../api/api.ts';
import { ApiError } from '../../api/api-error.ts';
import type { Answer } from '../../api/request.ts';
import type { Resource } from '../../api/use-resource.ts';
import { tell, tellFailure } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';

export type DeviceResponse = Answer<Device>;

/** Updates a device optimistically, and reverts the display if the request fails or conflicts with another edit. */
export async function updateDevice(
  known: DeviceResponse,
  change: ChangeDevice,
  loaded: Resource<DeviceResponse>,
): Promise<void> {
  const t = texts.value.device;
  const { data, etag } = known;
  const { disabled, ...described } = change;
  const state = disabled === undefined ? data.state : disabled ? 'disabled' : 'silent';
  loaded.change((shown) => ({ ...shown, data: { ...shown.data, ...described, state } as Device }));
  try {
    const path = `/v1/devices/${encodeURIComponent(data.id)}`;
    const headers = etag === null ? {} : { 'if-match': etag };
    const changed = await askTagged(deviceSchema, path, { method: 'PATCH', body: change, headers });
    loaded.change(() => changed);
    const name = changed.data.name ?? data.id;
    tell(disabled === undefined ? t.saved : disabled ? t.disabled(name) : t.enabled(name));
  } catch (error) {
    loaded.change(() => known);
    if (error instanceof ApiError && error.status === 412) tell(t.changedMeanwhile);
    else tellFailure(error);
  }
  loaded.reload();
}
