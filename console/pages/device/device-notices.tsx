import type { ComponentChildren } from 'preact';
import type { Device } from '../../../contracts/api/devices.ts';
import { now } from '../../api/clock.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { Icon, type IconName } from '../../components/icon.tsx';
import { formatDateTime } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { applyDeviceAction } from '../devices/device-actions.ts';
import { formatRejectionDetail } from '../../format/rejection-detail.ts';
import { rejectionCodeOf } from '../devices/device-status.tsx';
import { hasValidKey } from './replace-dialog.tsx';

interface DeviceNoticesProps {
  readonly device: Device;
  readonly mayChange: boolean;
  readonly open: (dialog: 'maintenance' | 'replace') => void;
  readonly reload: () => void;
}

/** Why the device raises no alerts at the moment: maintenance, a missing key or rejected messages. */
export function DeviceNotices({ device, mayChange, open, reload }: DeviceNoticesProps) {
  const { lifeCycle: t, rejections } = texts.value;
  const { id, name, maintenance } = device;
  if (device.retired_at !== null) return null;
  const code = rejectionCodeOf(device);
  const [reason = code, fix] = rejections[code ?? ''] ?? [];
  const end = withErrorToast(async () => {
    await applyDeviceAction([id], { action: 'end-maintenance' });
    showToast(t.maintenanceEnded(name ?? id));
    reload();
  });
  return (
    <>
      {maintenance !== undefined && (
        <Notice
          icon="clock"
          title={t.inMaintenance(formatDateTime(Date.parse(maintenance.ends_at), userLocale.value, now.value))}
          lines={[maintenance.note, t.noAlerts]}
        >
          {mayChange && (
            <>
              <button class="btn" onClick={() => open('maintenance')}>
                {t.changeMaintenance}
              </button>
              <button class="btn" onClick={() => void end()}>
                {t.endMaintenance}
              </button>
            </>
          )}
        </Notice>
      )}
      {!hasValidKey(device) ? (
        <Notice icon="key" title={t.notEnrolled} lines={[t.notEnrolledHint]}>
          {mayChange && device.gateway === undefined && (
            <button class="btn" onClick={() => open('replace')}>
              {t.newToken}
            </button>
          )}
        </Notice>
      ) : (
        reason !== undefined && (
          <Notice
            icon="cross"
            title={t.rejectedTitle(reason)}
            lines={[
              formatRejectionDetail(device.refused_detail ?? '', texts.value),
              code === 'schema-invalid' ? null : fix,
            ]}
          />
        )
      )}
    </>
  );
}

interface NoticeProps {
  readonly icon: IconName;
  readonly title: string;
  readonly lines: readonly (string | null | undefined)[];
  readonly children?: ComponentChildren;
}

function Notice({ icon, title, lines, children }: NoticeProps) {
  return (
    <div class="panel row device-notice">
      <Icon name={icon} />
      <div role="status">
        <b>{title}</b>
        {lines.filter(Boolean).map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
      {Boolean(children) && <div class="toolbar act">{children}</div>}
    </div>
  );
}
