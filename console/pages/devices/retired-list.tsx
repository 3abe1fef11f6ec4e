import type { DeviceOverview } from '../../../contracts/api/devices.ts';
import { devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { hasRole } from '../../api/permissions.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { Table } from '../../components/layout.tsx';
import { erasureTexts } from '../../i18n/erasure.ts';
import { texts } from '../../i18n/texts.ts';
import { restoreDevice } from './device-actions.ts';

interface RetiredListProps {
  readonly devices: readonly DeviceOverview[];
  readonly onRestored: () => void;
}

export function RetiredList({ devices, onRestored }: RetiredListProps) {
  const t = erasureTexts.value;
  const restore = withErrorToast((device: DeviceOverview) => restoreDevice(device).then(onRestored));
  return (
    <Table class="retired" columns={[texts.value.devices.device, texts.value.device.site, null]}>
      {devices.map((device) => {
        const { id, name, site } = device;
        return (
          <tr key={id}>
            <td>
              <a class="name" href={`/devices/${devicePathSegment(id)}`} title={id}>
                {name ?? id}
              </a>
            </td>
            <td class="soft">{site}</td>
            <td class="num">
              {hasRole('operator') && (
                <button class="btn" aria-label={t.restoreDevice(name ?? id)} onClick={() => void restore(device)}>
                  {texts.value.device.restore}
                </button>
              )}
            </td>
          </tr>
        );
      })}
    </Table>
  );
}
