import { useState } from 'preact/hooks';
import { deviceSchema } from '../../../contracts/api/devices.ts';
import { callApi, callApiWithEtag } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { useResource, type Resource } from '../../api/use-resource.ts';
import { showToast } from '../../app/toast.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { formatDay, roundDuration } from '../../format/times.ts';
import { Dialog } from '../../components/dialog.tsx';
import { DeviceStateBadge } from '../../components/badges.tsx';
import { LoadingPage } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { DeviceDetailsPanel } from './details-panel.tsx';
import { ApiKeysPanel } from './api-keys-panel.tsx';
import { updateDevice, type DeviceResponse } from './update-device.ts';
import { ClockPanel } from './clock-panel.tsx';
import { EditDeviceDialog } from './edit-dialog.tsx';
import { SensorHealthPanel } from './health-panel.tsx';
import { SigningKeysPanel } from './signing-keys-panel.tsx';
import { ReadingsPanel } from './readings-panel.tsx';
import { RejectionsPanel } from './rejections-panel.tsx';
import './device.css';

const REFRESH_INTERVAL_MS = 5000;

/** Device details: readings, sensor health, rejected messages, clock and keys. */
export function DevicePage({ id }: { readonly id: string }) {
  const t = texts.value.device;
  const loaded = useResource(
    id,
    (signal) => callApiWithEtag(deviceSchema, `/v1/devices/${encodeURIComponent(id)}`, { signal }),
    REFRESH_INTERVAL_MS,
  );
  const current = loaded.data.value;
  const name = current?.data.name ?? id;
  useDocumentTitle(name);
  if (current === undefined) return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
  const device = current.data;
  const mayChange = currentUser.value?.role !== 'viewer' && device.retired_at === null;
  const lastSeenMs = device.heard_at === null ? undefined : Date.parse(device.heard_at);
  return (
    <main id="main" class="page device" tabIndex={-1}>
      <header class="page-head">
        <h1>
          {name} {device.name !== null && <span class="mono">{id}</span>}
        </h1>
        <DeviceStateBadge state={device.state} />
        <span class="soft">
          {device.retired_at !== null
            ? t.retired(formatDay(Date.parse(device.retired_at), userLocale.value, now.value))
            : lastSeenMs === undefined
              ? t.neverSeen
              : t.lastSeen(texts.value.ago(roundDuration((now.value - lastSeenMs) / 1000)))}
        </span>
        {currentUser.value?.role !== 'viewer' && <Actions current={current} loaded={loaded} />}
      </header>
      <ReadingsPanel device={device} />
      <div class="cols">
        <div class="stack">
          <SensorHealthPanel device={device} />
          <RejectionsPanel id={id} />
        </div>
        <div class="stack">
          <ClockPanel id={id} />
          <SigningKeysPanel device={device} mayChange={mayChange} reload={loaded.reload} />
          <ApiKeysPanel device={device} mayChange={mayChange} reload={loaded.reload} />
        </div>
        <DeviceDetailsPanel device={device} />
      </div>
    </main>
  );
}

interface ActionsProps {
  readonly current: DeviceResponse;
  readonly loaded: Resource<DeviceResponse>;
}

function Actions({ current, loaded }: ActionsProps) {
  const t = texts.value.device;
  const [dialog, open] = useState<'edit' | 'disable' | 'retire'>();
  const close = (): void => open(undefined);
  const { id, name: given, state, retired_at: retiredAt } = current.data;
  const name = given ?? id;
  const retire = async (): Promise<void> => {
    await callApi(deviceSchema, `/v1/devices/${encodeURIComponent(id)}`, { method: 'DELETE' });
    showToast(t.isRetired(name));
    loaded.reload();
  };
  if (retiredAt !== null) {
    return (
      <div class="end">
        <button class="btn" onClick={() => void updateDevice(current, { disabled: false, retired: false }, loaded)}>
          {t.restore}
        </button>
      </div>
    );
  }
  return (
    <div class="end">
      <button class="btn" onClick={() => open('edit')}>
        {t.edit}
      </button>
      {state === 'disabled' ? (
        <button class="btn" onClick={() => void updateDevice(current, { disabled: false }, loaded)}>
          {t.enable}
        </button>
      ) : (
        <button class="btn" onClick={() => open('disable')}>
          {t.disable}
        </button>
      )}
      <button class="btn" onClick={() => open('retire')}>
        {t.retire}
      </button>
      {dialog === 'edit' && <EditDeviceDialog current={current} loaded={loaded} onClose={close} />}
      {dialog === 'disable' && (
        <Dialog
          title={t.disableTitle(name)}
          hint={t.disableHint}
          submitLabel={t.disableConfirm}
          onSubmit={() => void updateDevice(current, { disabled: true }, loaded)}
          onClose={close}
        />
      )}
      {dialog === 'retire' && (
        <Dialog
          title={t.retireTitle(name)}
          hint={t.retireHint}
          submitLabel={t.retireConfirm}
          onSubmit={retire}
          onClose={close}
        />
      )}
    </div>
  );
}
