import type { DeviceOverview } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { devicePathParam, devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { hasRole } from '../../api/permissions.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { erasureTexts } from '../../i18n/erasure.ts';
import { texts } from '../../i18n/texts.ts';

interface RetiredListProps {
  readonly devices: readonly DeviceOverview[];
  readonly onRestored: () => void;
}

export function RetiredList({ devices, onRestored }: RetiredListProps) {
  const t = erasureTexts.value;
  const restore = withErrorToast(async ({ id, name }: DeviceOverview) => {
    const body = { disabled: false, retired: false } as const;
    await callApi(devicesApi.update, { params: { id: devicePathParam(id) }, body });
    showToast(t.restored(name ?? id));
    onRestored();
  });
  return (
    <ul class="retired">
      {devices.map((device) => {
        const { id, name, site } = device;
        return (
          <li key={id}>
            <span>
              <a href={`/devices/${devicePathSegment(id)}`}>{name ?? id}</a>{' '}
              {name !== null && <span class="mono soft">{id}</span>} <span class="soft">{site}</span>
            </span>
            {hasRole('operator') && (
              <button class="btn" aria-label={t.restoreDevice(name ?? id)} onClick={() => void restore(device)}>
                {texts.value.device.restore}
              </button>
            )}
          </li>
        );
      })}
    </ul>
  );
}
